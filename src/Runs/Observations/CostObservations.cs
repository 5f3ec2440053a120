using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Observations;

/// <summary>What time went into.</summary>
internal static class CostObservations
{
    /// <summary>An algorithm declares more passes than Starling has counted.</summary>
    public static Observation SurplusPasses { get; } = new("surplus_passes", run =>
    {
        var counted = run.Records.Sum(record => record.Gradients);
        if (run.IsRunning || run.Records.Any(record => record.Gradients is null) || !(counted < run.DeclaredGradients))
            return null;
        return $"Simulated time covers the {run.DeclaredGradients} per-sample gradients that {run.Experiment.Algorithm.Name} declares, "
            + $"but {counted} were counted. Lower its `passes`, unless the surplus is other work, such as a teacher's forward pass.";
    });

    /// <summary>The workers of the GPUs wait for more than a third of a run. That says nothing about the load of the GPUs.</summary>
    public static Observation GpusWait { get; } = new("gpus_wait", run =>
    {
        if (run.GpuIdleShare is not (> 1.0 / 3 and var idle))
            return null;
        return run.HasVectorsOnGpu
            ? $"The Python worker waited for the engine or for samples for {Percent(idle)} of the time. Make samples cheaper to read, "
                + "evaluate less often, or use larger batches."
            : $"For {Percent(idle)} of the time, the Python workers waited for each other or for the engine, which keeps the vectors on "
                + "the host. With one GPU, they stay on it for a built-in algorithm, and for a Python one with device_tensors = True.";
    });
}
