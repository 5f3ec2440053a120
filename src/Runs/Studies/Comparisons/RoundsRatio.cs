namespace Starling.Runs.Studies.Comparisons;

/// <summary>How many times the baseline's rounds an arm needs to reach the target.</summary>
/// <param name="Mean">The geometric mean of the seeds' ratios, so that swapping the arms gives its inverse.</param>
/// <param name="Low">The lower end of its t interval; null for one seed or equal ratios.</param>
/// <param name="High">The upper end.</param>
internal sealed record RoundsRatio(double Mean, double? Low, double? High)
{
    /// <summary>Returns the accuracy at which all arms stop, if there is one and it is the compared metric.</summary>
    public static double? FindCommonStop(IEnumerable<Arm> arms, Measure measure, ComparisonOptions options)
    {
        if (options.Format <= StudyFile.FormatWithoutObjectives || measure != Measure.Accuracy)
            return null;
        var stops = arms.Select(arm => Setting.NumberOf(Configuration.ValueOf("evaluation.stop_at_accuracy", arm.Keys)));
        return stops.Distinct().ToArray() is [var only] ? only : null;
    }

    /// <summary>Returns the rows with their ratios, whose intervals are Holm-adjusted like those of the differences.</summary>
    /// <param name="pairs">Each row with its baseline, or with null if it has none.</param>
    /// <param name="level">The probability of any false claim.</param>
    public static ArmRow[] AddRatios(IReadOnlyList<(ArmRow Row, ArmRow? Baseline)> pairs, double level)
    {
        var logarithms = pairs.Select(pair => ListLogRatios(pair.Row, pair.Baseline)).ToArray();
        var family = pairs.Count(pair => pair.Baseline is not null);
        var tests = new Queue<PairedDifference>(PairedDifference.HolmTest([.. logarithms.OfType<double[]>()], family, level));
        return [.. pairs.Select((pair, i) => pair.Row with { RoundsRatio = logarithms[i] is null ? null : Exponentiate(tests.Dequeue()) })];
    }

    public override string ToString() => Low is null ? Format(Mean) : $"{Format(Mean)} ({Format(Low)} to {Format(High)})";

    private static string Format(double? ratio) => NumberFormat.Number(ratio, 3);

    // Leaving out the seeds that missed the target would favour an unreliable arm.
    private static double[]? ListLogRatios(ArmRow row, ArmRow? baseline)
    {
        if (baseline is null || row.Reached < row.Seeds || baseline.Reached < baseline.Seeds || row.Diverged + baseline.Diverged > 0)
            return null;
        if (row.Obstacle is { Reason: not Comparability.DifferentRounds })
            return null;
        return [.. row.RoundsBySeed.Zip(baseline.RoundsBySeed, (own, other) => PortableMath.Log(own / other))];
    }

    private static RoundsRatio Exponentiate(PairedDifference test) => test is { Low: { } low, High: { } high }
        ? new(PortableMath.Exp(test.Mean), PortableMath.Exp(low), PortableMath.Exp(high))
        : new(PortableMath.Exp(test.Mean), null, null);
}
