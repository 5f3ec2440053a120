namespace Starling.Server.Silos;

/// <summary>The Python workers of a task, or of a model on their GPUs. Any further thread would only wait for one of them.</summary>
/// <param name="Pool">Equal for experiments that share their workers.</param>
/// <param name="Workers">The number of workers, at least 1.</param>
internal sealed record WorkerLimit(string Pool, int Workers)
{
    /// <summary>Returns the limit of a resolved experiment, or null if it can use any number of threads.</summary>
    public static WorkerLimit? For(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var model = experiment.Catalogue.Models.Named(experiment.Model.Kind);
        if (setup.Architecture.Lanes is not null || (!model.IsInPython && experiment.GpuBackend != GpuBackend.Python))
            return null;
        var pool = $"{experiment.Catalogue.Program?.CodeHash} {experiment.Device}";
        if (ComputeTarget.GpusOf(experiment.Device) is { Length: > 0 } gpus)
            return new(pool, gpus.Length);
        return model.IsTask ? new(pool, experiment.Parallelism ?? 1) : null;
    }
}
