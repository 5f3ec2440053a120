namespace Starling.Experiments.Setup;

/// <summary>Checks that what the server must hold at once fits in <c>max_memory</c>.</summary>
internal static class MemoryCheck
{
    /// <exception cref="InputException">The model versions in use, or the updates of a round, need more.</exception>
    public static void Check(RunSetup setup)
    {
        CheckVersions(setup);
        CheckUpdates(setup);
    }

    // Of every version of the model on which somebody works, the server keeps the message.
    private static void CheckVersions(RunSetup setup)
    {
        if (setup.Time is null or { TakesAll: true } || setup.Experiment.Schedule is not { } schedule || schedule.Kind == "trace"
            || schedule.Options["late"] is "discard")
            return;
        var (versions, bytes) = (schedule.Options.IntegerOrNull("concurrency") ?? setup.Clients, 4L * setup.Problem.Layout.Dim);
        if (versions * bytes > setup.MaxMemory)
        {
            throw new InputException(
                $"schedule: up to {versions} model versions of {bytes / 1e6:0.#} MB each can be in use at once, but max_memory is "
                + $"{setup.MaxMemory / 1e6:0.#} MB; lower schedule.concurrency or raise max_memory.");
        }
    }

    // Aggregators and codes see all updates of a round at once.
    private static void CheckUpdates(RunSetup setup)
    {
        // Where a client's probability is unknown, it may always be there.
        var updates = Enumerable.Range(0, setup.Clients).Select(setup.Participation.Probability).Sum(p => double.IsNaN(p) ? 1 : p);
        var (key, vectors, most) = setup.Runtime.Federated switch
        {
            { Settings.Aggregation: not null } => ("aggregation", 1, setup.MaxMemory),
            { } runtime => ("algorithm.name", runtime.KeptVectors, Math.Max(setup.MaxMemory, 1_000_000)),
            _ => ("", 0, long.MaxValue),
        };
        var bytes = 4.0 * vectors * setup.Problem.Layout.Dim * Math.Ceiling(updates);
        if (bytes > most)
        {
            throw new InputException(
                $"{key}: the updates of a round need {bytes / 1e6:0.#} MB in total, but max_memory is {setup.MaxMemory / 1e6:0.#} MB; "
                + "sample fewer clients, or raise max_memory.");
        }
    }
}
