namespace Starling.Rounds.Metrics;

/// <summary>What the columns of a round are computed from.</summary>
internal sealed record FinishedRound(RunSetup Setup, int Number, RoundOutcome Outcome, Func<string, int, double?> StateNumber);

/// <summary>The registry of the columns of metrics.csv that not every run has.</summary>
internal static class ExtraColumns
{
    /// <summary>The columns that do not need an evaluation.</summary>
    public static IReadOnlyList<RoundColumn> OfEveryRound { get; } =
    [
        .. TrainingColumns.All, NetworkColumns.MinPushWeight, NetworkColumns.BytesBetweenNodes, NetworkColumns.Cut, NetworkColumns.Silent,
        .. NetworkColumns.Cloud,
        .. RoundTiming.Columns.Select(column => column with { IsIn = run => run.Time is not null || run.HasRealTime }),
        GradientColumns.Used, GradientColumns.Discarded,
    ];

    /// <summary>Returns the columns of an experiment. Checkpoints store rows without a header, so new ones go last.</summary>
    public static IReadOnlyList<RoundColumn> For(RunSetup setup) =>
    [
        .. new RequestedMetrics(setup.Experiment).Columns,
        .. OfEveryRound.Where(column => column.IsIn(setup)),
        .. RequestedMetrics.AddsBalanced(setup) ? [RequestedMetrics.Balanced] : Array.Empty<RoundColumn>(),
        .. setup.Experiment.ListUploadMetrics().Select(name => new RoundColumn(name, Unit.Number, "Mean over the simulated participants")),
        .. NodeColumns.ListFor(setup),
    ];

    /// <summary>Returns a round's record with the values of <see cref="OfEveryRound"/>.</summary>
    public static RoundRecord AddValues(RoundRecord record, FinishedRound round)
    {
        var values = new Dictionary<string, double>();
        foreach (var column in OfEveryRound)
        {
            if ((column.Measure?.Invoke(round) ?? round.Outcome.FindValue(column.Name)) is { } value)
                values.Add(column.Name, value);
        }

        long? gradients = values.Remove(GradientColumns.Used.Name, out var count) ? (long)count : null;
        return record with { Extra = values.Count > 0 ? values : null, Gradients = gradients };
    }
}
