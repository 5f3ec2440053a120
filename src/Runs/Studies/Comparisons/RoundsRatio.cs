namespace Starling.Runs.Studies.Comparisons;

/// <summary>How many times the baseline's rounds an arm needs to reach the target.</summary>
internal static class RoundsRatio
{
    /// <summary>Returns the accuracy at which all arms stop, if there is one and it is the compared metric.</summary>
    public static double? FindCommonStop(IEnumerable<Arm> arms, Measure measure, ComparisonOptions options)
    {
        if (!measure.IsPlainAccuracy)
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
        var ratios = logarithms.Select(values => values is null ? null : Ratio.FromLogarithms(tests.Dequeue()));
        return [.. pairs.Zip(ratios, (pair, ratio) => pair.Row with { RoundsRatio = ratio })];
    }

    // Leaving out the seeds that missed the target would favour an unreliable arm.
    private static double[]? ListLogRatios(ArmRow row, ArmRow? baseline)
    {
        if (baseline is null || row.Reached < row.Seeds || baseline.Reached < baseline.Seeds || row.Diverged + baseline.Diverged > 0)
            return null;
        if (row.Obstacle is { Reason: not Comparability.DifferentRounds })
            return null;
        return [.. row.RoundsBySeed.Zip(baseline.RoundsBySeed, (own, other) => PortableMath.Log(own / other))];
    }
}
