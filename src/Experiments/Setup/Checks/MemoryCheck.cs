using Starling.Algorithms.Vectors;

namespace Starling.Experiments.Setup.Checks;

/// <summary>Checks that what the server must hold at once fits in <c>max_memory</c>.</summary>
internal static class MemoryCheck
{
    /// <exception cref="InputException">The model versions in use, or the updates of a round, need more.</exception>
    public static void Check(RunSetup setup)
    {
        if (setup.Runtime.Federated?.OwnMessageBytes is { } bytes)
        {
            var known = Enumerable.Range(0, setup.Clients).Select(setup.Participation.Probability).Where(double.IsFinite);
            Broadcast.CheckSize((long)Math.Round(known.Sum()), bytes);
        }

        CheckVersions(setup);
        CheckUpdates(setup);
    }

    /// <summary>Returns the bytes of model versions and updates that the server must hold at once.</summary>
    public static long CountHeldBytes(RunSetup setup) => (CountVersions(setup) + CountUpdates(setup)) * 4L * setup.Problem.Layout.Dim;

    /// <summary>Rejects an experiment that cannot train even one client in this process.</summary>
    /// <exception cref="InputException">It cannot.</exception>
    public static void CheckMinimum(RunSetup setup)
    {
        var needed = MemoryEstimate.FindLowerBound(setup).Minimum;
        if (needed > MemoryBudget.Limit)
            throw new InputException($"model: its vectors and the data take at least {needed / 1e9:0.##} GB. {MemoryBudget.Exhausted}");
    }

    /// <summary>Returns the limit and the remedy if a failure is due to a lack of memory, and null otherwise.</summary>
    public static string? ExplainFailure(Exception failure)
    {
        if (GpuMemory.IsExhausted(failure))
            return GpuMemory.Advice;
        return MemoryBudget.IsExhausted(failure) ? MemoryBudget.Exhausted : null;
    }

    // Of every version of the model on which somebody works, the server keeps the message.
    private static int CountVersions(RunSetup setup)
    {
        if (setup.Time is null or { TakesAll: true } || setup.Experiment.Schedule is not { } schedule || schedule.Kind == "trace"
            || schedule.Options["late"] is "discard")
            return 0;
        return schedule.Options.IntegerOrNull("concurrency") ?? setup.Clients;
    }

    private static void CheckVersions(RunSetup setup)
    {
        var versions = CountVersions(setup);
        var bytes = 4L * setup.Problem.Layout.Dim;
        if (versions * bytes > setup.MaxMemory)
        {
            throw new InputException(
                $"schedule: up to {versions} model versions of {bytes / 1e6:0.#} MB each can be in use at once, but max_memory is "
                + $"{setup.MaxMemory / 1e6:0.#} MB; lower schedule.concurrency or raise max_memory.");
        }
    }

    // Aggregators and codes see all updates of a round at once.
    private static long CountUpdates(RunSetup setup)
    {
        if (setup.Runtime.Federated is not { } runtime)
            return 0;
        var vectors = runtime.Settings.Aggregation is null ? runtime.KeptVectors : 1;
        return vectors * (long)Math.Ceiling(MemoryEstimate.Of(setup).Participants);
    }

    private static void CheckUpdates(RunSetup setup)
    {
        var hasAggregator = setup.Runtime.Federated?.Settings.Aggregation is not null;
        var key = hasAggregator ? "aggregation" : "algorithm.name";
        var most = hasAggregator ? setup.MaxMemory : Math.Max(setup.MaxMemory, 1_000_000);
        var bytes = 4.0 * setup.Problem.Layout.Dim * CountUpdates(setup);
        if (bytes > most)
        {
            throw new InputException(
                $"{key}: the updates of a round need {bytes / 1e6:0.#} MB in total, but max_memory is {setup.MaxMemory / 1e6:0.#} MB; "
                + "sample fewer clients, or raise max_memory.");
        }
    }
}
