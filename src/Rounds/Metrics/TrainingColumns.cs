namespace Starling.Rounds.Metrics;

/// <summary>The columns that report on privacy, attacks and the algorithm's state.</summary>
internal static class TrainingColumns
{
    public static RoundColumn Epsilon { get; } = new(
        "Epsilon", Unit.Number, "ε of the (ε, δ) differential privacy guarantee after the round")
    {
        IsIn = run => run.Privacy is not null,
        Measure = round => round.Setup.Privacy?.After(round.Number)?.Epsilon,
    };

    public static RoundColumn ErrorNorm { get; } = new("ErrorNorm", Unit.Number, "Mean norm of the participants' error feedback buffers")
    {
        IsIn = run => run.Local.Privacy?["error_clip"] is not null,
        Measure = round => round.Outcome.Reports?.Average(reports => reports?.GetValueOrDefault("error_norm")?.Numbers[0]),
    };

    public static RoundColumn[] All { get; } =
    [
        Epsilon,
        new("Attackers", Unit.Number, "Number of Byzantine participants")
        {
            IsIn = run => run.Attack is not null,
            Measure = round => round.Setup.Attack is { } attack ? round.Outcome.Participants.Count(attack.Clients.Contains) : null,
        },
        new("Alpha", Unit.Number, "Server learning rate chosen by the algorithm")
        {
            IsIn = run => FindRate(run) is not null,
            Measure = round => FindRate(round.Setup) is { } rate ? round.StateNumber(rate, round.Number) : null,
        },
        ErrorNorm,
    ];

    private static string? FindRate(RunSetup setup) => AlgorithmFacts.EntryOf(setup.Experiment).RateColumn;
}
