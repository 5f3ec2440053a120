namespace Starling.Rounds.Journal;

/// <summary>The columns that count per-sample gradients.</summary>
internal static class GradientColumns
{
    public static RoundColumn Used { get; } = new("Gradients", Unit.Count, "Per-sample gradients computed by the participants")
    {
        IsIn = HasGradients,
        Measure = round => HasGradients(round.Setup) ? CountUsed(round.Setup, round.Outcome) : null,
    };

    public static RoundColumn Discarded { get; } = new("WastedGradients", Unit.Count, "Per-sample gradients of work that was discarded")
    {
        IsIn = CanDiscard,
        Measure = round => CanDiscard(round.Setup) ? CountDiscarded(round.Setup, round.Outcome) : null,
    };

    // External clients may have any number of samples, and clients with a curriculum begin with few.
    private static bool HasGradients(RunSetup setup) =>
        !setup.HasExternalClients && setup.Experiment.Local.Curriculum is null && setup.NewExchanges is null
        && !AlgorithmSetup.EntryOf(setup.Experiment).HasUnevenWork;

    private static bool CanDiscard(RunSetup setup) => setup is { Time.TakesAll: false } or { Secure.DropOut: > 0 } && HasGradients(setup);

    private static long CountUsed(RunSetup setup, RoundOutcome outcome) =>
        TimeSetup.GradientsOf(setup.Experiment, Array.ConvertAll(outcome.Participants, setup.Data.Partition.Count));

    // Without a clock, only secure aggregation discards work, and its clients drop out after they have trained.
    private static double CountDiscarded(RunSetup setup, RoundOutcome outcome)
    {
        var discarded = outcome.Timing?.Discarded ?? outcome.Secure!.Unsummed.Select(one => (one.Client, Progress: 1.0));
        return discarded.Sum(work => Math.Round(work.Progress * TimeSetup.GradientsOf(setup.Experiment, setup.Samples(work.Client)!.Value)));
    }
}
