namespace Starling.Runs.Studies.Notes;

/// <summary>Finds the arms whose order more rounds may change.</summary>
internal static class LateGains
{
    private const string Text =
        "still improving. Every seed gained over a point from the third quarter to the fourth, so more rounds may change the order.";

    // One percentage point.
    private const double NotableGain = 0.01;

    /// <summary>Returns a note for each improving arm of a pair whose late gains differ by more than its results do.</summary>
    public static IEnumerable<ArmNote> Collect(ArmComparison comparison)
    {
        var improving = from pair in comparison.Results.Select(comparison.FindPair).OfType<ArmPair>()
                        where comparison.Measure.IsShare && !pair.Own.Scores.HasEarlyStops && pair.Differences is not null
                        let gap = Math.Max(Math.Abs(pair.Differences!.Average()), NotableGain)
                        where Math.Abs(MeasureGain(pair.Own) - MeasureGain(pair.Baseline)) > gap
                        from result in new[] { pair.Baseline, pair.Own }
                        where Improves(result)
                        select new ArmNote(result.Arm, Text);
        return improving.Distinct();
    }

    private static double MeasureGain(ArmResult result) => result.Runs.Average(result.Scores.MeasureLateGain) ?? double.NaN;

    // More rounds would not be scored for an arm that already outlasts the budget.
    private static bool Improves(ArmResult result) =>
        !result.Scores.OutlastsBudget(result.Arm) && result.Runs.All(run => result.Scores.MeasureLateGain(run) > NotableGain);
}
