namespace Starling.Experiments.Setup.Device;

/// <summary>The first stage of the set-up, which decides where an experiment is computed.</summary>
/// <param name="Experiment">The experiment with its device and number of threads.</param>
/// <param name="Notes">Why a GPU of this machine is not used.</param>
internal sealed record DeviceStage(Experiment Experiment, ComputeTarget Target, IReadOnlyList<string> Notes)
{
    public static DeviceStage Run(Experiment experiment, ComputeTarget? requested)
    {
        var target = DeviceSetup.TargetOf(experiment, requested);
        var note = DeviceNote.Create(experiment, target, GpuChoice.HasDriver);
        var threads = experiment.Parallelism ?? DeviceSetup.ThreadsOf(experiment, target);
        var placed = experiment with { Device = target.Device, Parallelism = threads };

        // The workers of a built-in model have findings too.
        if (target.UsesWorkers)
            placed = placed with { PlugInRun = new() };
        return new(PlugInChecks.StartRun(placed), target, note is null ? [] : [note]);
    }
}
