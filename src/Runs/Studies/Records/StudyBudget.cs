namespace Starling.Runs.Studies.Records;

/// <summary>Decides how many runs of a study are trained or verified at once.</summary>
internal static class StudyBudget
{
    /// <summary>Returns the cores and the memory for a total of <paramref name="runs"/> runs of some experiments.</summary>
    /// <param name="gpuPlaces">The number of entries of <c>--gpus</c>.</param>
    public static RunBudget Create(IReadOnlyList<Experiment> experiments, int runs, bool isLocal, int gpuPlaces = 1)
    {
        var limit = isLocal ? experiments.Min(experiment => experiment.Parallelism) : null;
        var cores = limit ?? Environment.ProcessorCount;
        var places = cores;

        // Each run holds its own activations and states in a GPU's memory, so the user decides how many fit.
        if (isLocal && experiments.Any(experiment => DeviceSetup.UsesGpu(experiment)))
            places = gpuPlaces;
        if (HaveExternalClients(experiments))
            places = 1;
        return new(Math.Max(cores, places), Math.Min(places, runs), MemoryEstimate.MaxWorkingBytes);
    }

    // An external client serves one experiment at a time, and would miss the deadlines of the others.
    public static bool HaveExternalClients(IEnumerable<Experiment> experiments) =>
        experiments.Any(experiment => experiment.HasExternalClients);
}
