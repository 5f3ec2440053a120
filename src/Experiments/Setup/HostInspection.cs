namespace Starling.Experiments.Setup;

/// <summary>The keys that <see cref="ExperimentSetup.Inspect"/> replaces while it builds a model, and restores afterwards.</summary>
internal static class HostInspection
{
    /// <summary>Returns an experiment that the CPU can load in place of the given one.</summary>
    /// <exception cref="InputException">A Python model asks for both a GPU and the native CPU kernels.</exception>
    public static Experiment MoveToHost(Experiment requested)
    {
        var onHost = requested with { Device = "cpu" };
        if (ComputeTarget.GpusOf(requested.Device).Length == 0)
            return onHost;

        // The CPU would accept this key, and the submission would then contain a translation. On a server, a task with it may still
        // train on a GPU.
        var name = requested.Model.Kind;
        var asksForNative = BackendSetup.FindModuleBackend(requested) == ModuleKeys.Native;
        if (asksForNative && requested.Catalogue.Models.Named(name).IsInPython && !requested.Origin.IsSubmitted)
        {
            throw new InputException(
                $"model.cpu_backend: {name} cannot run natively, because it is on a GPU; remove this key to train it in Python.");
        }

        // The supported precisions depend on the server's backend, so the server checks that key.
        return onHost with { Precision = null, Origin = requested.Origin with { KeepsPython = true } };
    }

    /// <summary>Returns a loaded experiment with the device and precision that it has on a server with the requested GPUs.</summary>
    public static Experiment Restore(Experiment loaded, Experiment requested)
    {
        var target = DeviceSetup.TargetOf(requested, ComputeTarget.OfWorkers(requested.Device));
        return loaded with { Device = target.Device, Precision = requested.Precision };
    }
}
