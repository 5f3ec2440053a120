namespace Starling.Rounds.Metrics;

/// <summary>The columns that count per-sample gradients.</summary>
internal static class GradientColumns
{
    public static RoundColumn Used { get; } = new("Gradients", Unit.Count, "Per-sample gradients computed by the participants")
    {
        IsIn = run => new LocalWork(run.Experiment).IsPredictable,
        Measure = round => CountUsed(round.Setup, round.Outcome, round.Number),
    };

    public static RoundColumn Discarded { get; } = new("WastedGradients", Unit.Count, "Per-sample gradients of work that was discarded")
    {
        IsIn = CanDiscard,
        Measure = round => CanDiscard(round.Setup) ? CountDiscarded(round.Setup, round.Outcome, round.Number) : null,
    };

    /// <summary>Returns the gradients that the components declare for a round's participants.</summary>
    public static long CountDeclared(RunSetup setup, RoundOutcome outcome, int round) =>
        ListDeclared(new(setup.Experiment), setup, outcome, round).Sum();

    // A stale update has the work of the round in which it was dispatched.
    private static IEnumerable<long> ListDeclared(LocalWork work, RunSetup setup, RoundOutcome outcome, int round) =>
        outcome.Participants.Select((client, i) => work.PredictInRound(
            setup.Data.Partition.Count(client), round - (outcome.Timing?.Staleness.ElementAtOrDefault(i) ?? 0), client));

    // Nobody knows how far a real device got before it was dropped.
    private static bool CanDiscard(RunSetup setup) =>
        setup is { Time.TakesAll: false } or { Secure.DropOut: > 0 } && !setup.HasExternalClients && Used.IsIn(setup);

    private static long? CountUsed(RunSetup setup, RoundOutcome outcome, int round) =>
        new LocalWork(setup.Experiment) is { IsPredictable: true } work
            ? ListDeclared(work, setup, outcome, round).Zip(outcome.Gradients, work.CheckGradients).Sum()
            : null;

    // Without a clock, only secure aggregation discards work, and its clients drop out after they have trained.
    private static double CountDiscarded(RunSetup setup, RoundOutcome outcome, int round)
    {
        var discarded = outcome.Timing?.Discarded ?? outcome.Secure!.Unsummed.Select(one => (one.Client, Round: round, Progress: 1.0));
        var work = new LocalWork(setup.Experiment);
        return discarded.Sum(one =>
            Math.Round(one.Progress * work.PredictInRound(setup.Data.Partition.Count(one.Client), one.Round, one.Client)));
    }
}
