namespace Starling.Runs.Studies.Tables;

/// <summary>The cells that say what an arm has spent, and what it reaches with the baseline's means.</summary>
internal static class CostCells
{
    /// <summary>The costs that tables show, with their headings.</summary>
    public static (string Title, Budget Budget)[] List(ComparisonOptions options) =>
        [options.At == Budget.BytesUp ? ("bytes up", Budget.BytesUp) : ("bytes", Budget.Bytes), ("grads", Budget.Gradients)];

    /// <summary>Returns the cost of whole runs as a multiple of the baseline's, or null if it is unknown.</summary>
    public static double? FindRatio(ArmResult result, ArmResult? baseline, Budget budget) =>
        baseline?.Scores.Spent(baseline.Arm, budget) is > 0 and var spent ? result.Scores.Spent(result.Arm, budget) / spent : null;

    public static string FormatRatio(double? ratio) => ratio switch
    {
        null => NumberFormat.Missing,
        > 0 and < 0.2 => $"×{NumberFormat.Number(ratio, 2)}",
        _ => $"×{NumberFormat.Fixed(ratio.Value, 1)}",
    };

    /// <summary>
    /// Returns an arm's difference from the baseline within the smaller of their costs. It is null unless they are scored after different
    /// rounds, without a common time limit.
    /// </summary>
    public static string? FormatAtEqualCost(ArmPair? pair, Budget budget, StudyNumbers numbers)
    {
        if (pair is not { IsInOneSetting: true, Own.Scores: { ScoresWholeRuns: true, HasTimeLimit: false, Measure.UsesBudget: true } })
            return null;
        var (own, baseline) = pair;
        if (!ScoredSetting.AreUnequal(FindRatio(own, baseline, Budget.Rounds), 1))
            return null;
        if (FindRatio(own, baseline, budget) is not (> 0 and var ratio) || own.Row.Obstacle is not null)
            return null;
        var difference = pair.SubtractWithin(new(budget, ratio > 1 ? baseline.Arm : own.Arm));
        return difference is null ? NumberFormat.Missing : numbers.Signed(difference, withInterval: false);
    }
}
