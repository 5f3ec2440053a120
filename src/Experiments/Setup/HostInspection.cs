namespace Starling.Experiments.Setup;

/// <summary>The keys that <see cref="ExperimentSetup.Inspect"/> replaces while it builds a model, and restores afterwards.</summary>
internal static class HostInspection
{
    /// <summary>Returns an experiment that the CPU can load in place of the given one.</summary>
    public static Experiment MoveToHost(Experiment requested)
    {
        var onHost = requested with { Device = "cpu" };
        var gpus = ComputeTarget.GpusOf(requested.Device).Length;
        if (gpus == 0)
            return onHost;

        // The supported precisions depend on the server's backend, so the server checks that key. Several GPUs have no lanes.
        var origin = requested.Origin with { IsForGpu = true, KeepsPython = requested.Origin.KeepsPython || gpus > 1 };
        return onHost with { Precision = null, Origin = origin };
    }

    /// <summary>Returns a loaded experiment with the device and precision that it has on a server with the requested GPUs.</summary>
    public static Experiment Restore(Experiment loaded, Experiment requested)
    {
        var target = DeviceSetup.TargetOf(requested, ComputeTarget.OfWorkers(requested.Device));
        return loaded with { Device = target.Device, Precision = requested.Precision };
    }
}
