namespace Starling.Runs.Studies.Records;

/// <summary>Chooses the measure of a table or of tuning, as far as the user has left it open.</summary>
internal static class ScoredMeasure
{
    /// <summary>Returns null if nothing is selected, and the runs have no measure in common.</summary>
    /// <param name="selected">The value of <c>--measure</c>, the rounds to a common stop, or null.</param>
    public static Measure? Choose(IReadOnlyList<StudyRun> runs, Measure? selected = null)
    {
        if (selected is { Goal: { NamesColumn: false } goal } && runs.Any(run => run.Has(Measure.NodeAccuracy)))
            return (goal with { Metric = Measure.NodeAccuracy }).ToMeasure();
        if (selected is not null)
            return selected;
        if (runs.All(run => run.IsDiverged && !Measure.All.Any(run.Has)))
            return Measure.TrainLoss;
        var first = Measure.All.FirstOrDefault(IsCommon);
        var isDominated = first == Measure.Accuracy && runs.Any(run => run.Manifest.HasDominantClass) && IsCommon(Measure.BalancedAccuracy);
        var global = isDominated ? Measure.BalancedAccuracy : first;

        // No node holds the averaged model, and on a sparse graph it can be far better than theirs.
        return new[] { global?.OfNodes, first?.OfNodes }.OfType<Measure>().FirstOrDefault(IsCommon) ?? global;

        // A run that diverged before its first evaluation has no measure.
        bool IsCommon(Measure measure) =>
            runs.Any(run => run.Has(measure)) && runs.All(run => run.IsDiverged || run.Has(measure) || HasSubstitute(run, measure));

        static bool HasSubstitute(StudyRun run, Measure measure) => measure.IsOfNodes && measure.IsScoredBy(run.Evaluated);
    }

    /// <summary>Returns the rounds to an accuracy if all experiments stop there, and otherwise null.</summary>
    /// <param name="stops">Their values of <c>evaluation.stop_at_accuracy</c>.</param>
    public static Measure? CountRounds(IEnumerable<double?> stops) =>
        stops.Distinct().ToArray() is [{ } stop] ? new Goal(Budget.Rounds, Measure.Accuracy, stop).ToMeasure() : null;

    /// <inheritdoc cref="CountRounds(IEnumerable{double?})"/>
    public static Measure? CountRounds(IEnumerable<StudyRun> runs) => CountRounds(runs.Where(run => !run.IsDiverged).Select(FindStop));

    // The nodes of a stored run may not have reached the accuracy at which their average stopped it.
    private static double? FindStop(StudyRun run) => run.Has(Measure.NodeAccuracy) && !run.Lists(Correction.NodeStop)
        ? null
        : Setting.NumberOf(Configuration.ValueOf("evaluation.stop_at_accuracy", run.Keys));
}
