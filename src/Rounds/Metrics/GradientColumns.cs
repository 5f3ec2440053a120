namespace Starling.Rounds.Metrics;

/// <summary>The columns that count per-sample gradients.</summary>
internal static class GradientColumns
{
    public static RoundColumn Used { get; } = new("Gradients", Unit.Count, "Per-sample gradients computed by the participants")
    {
        IsIn = run => new LocalWork(run.Experiment).IsPredictable,
        Measure = round => CountUsed(round.Setup, round.Outcome),
    };

    public static RoundColumn Discarded { get; } = new("WastedGradients", Unit.Count, "Per-sample gradients of work that was discarded")
    {
        IsIn = CanDiscard,
        Measure = round => CanDiscard(round.Setup) ? CountDiscarded(round.Setup, round.Outcome) : null,
    };

    /// <summary>Returns the gradients that the components declare for a round's participants.</summary>
    public static long CountDeclared(RunSetup setup, RoundOutcome outcome) =>
        outcome.Participants.Select(setup.Data.Partition.Count).Sum(new LocalWork(setup.Experiment).PredictGradients);

    // Nobody knows how far a real device got before it was dropped.
    private static bool CanDiscard(RunSetup setup) =>
        setup is { Time.TakesAll: false } or { Secure.DropOut: > 0 } && !setup.HasExternalClients && Used.IsIn(setup);

    private static long? CountUsed(RunSetup setup, RoundOutcome outcome) => new LocalWork(setup.Experiment) is { IsPredictable: true } work
        ? outcome.Participants.Select(setup.Data.Partition.Count).Zip(outcome.Gradients, work.CheckGradients).Sum()
        : null;

    // Without a clock, only secure aggregation discards work, and its clients drop out after they have trained.
    private static double CountDiscarded(RunSetup setup, RoundOutcome outcome)
    {
        var discarded = outcome.Timing?.Discarded ?? outcome.Secure!.Unsummed.Select(one => (one.Client, Progress: 1.0));
        var work = new LocalWork(setup.Experiment);
        return discarded.Sum(one => Math.Round(one.Progress * work.PredictGradients(setup.Data.Partition.Count(one.Client))));
    }
}
