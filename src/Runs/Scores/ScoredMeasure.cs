namespace Starling.Runs.Scores;

/// <summary>Chooses the measure of a run, a table or tuning, as far as the user has left it open.</summary>
internal static class ScoredMeasure
{
    /// <summary>Returns null if nothing is selected, and the runs have no measure in common.</summary>
    /// <param name="selected">The value of <c>--measure</c>, the rounds to a common stop, or null.</param>
    public static Measure? Choose(IReadOnlyList<RunMetrics> runs, Measure? selected = null)
    {
        if (selected is null)
            return ChooseDefault(runs);
        if (selected.Goal is not { } goal)
            return PreferNodes(runs, selected);
        if (!goal.NamesColumn && runs.Any(run => run.Has(Measure.NodeAccuracy)))
            return (goal with { Metric = Measure.NodeAccuracy }).ToMeasure();
        return (goal with { Metric = PreferNodes(runs, goal.Metric) }).ToMeasure();
    }

    /// <inheritdoc cref="Choose(IReadOnlyList{RunMetrics}, Measure?)"/>
    public static Measure? Choose(IEnumerable<ScoredRun> runs, Measure? selected = null) =>
        Choose([.. runs.Select(run => run.Metrics)], selected);

    /// <summary>Returns the default measure of a planned run, or null.</summary>
    public static Measure? Choose(RunSetup setup) => Choose([RunMetrics.Plan(setup)]);

    /// <summary>Returns the rounds to an accuracy if all experiments stop there, and otherwise null.</summary>
    /// <param name="stops">Their values of <c>evaluation.stop_at_accuracy</c>.</param>
    public static Measure? CountRounds(IEnumerable<double?> stops) =>
        stops.Distinct().ToArray() is [{ } stop] ? Goal.ForAccuracy(Budget.Rounds, stop).ToMeasure() : null;

    /// <inheritdoc cref="CountRounds(IEnumerable{double?})"/>
    public static Measure? CountRounds(IEnumerable<ScoredRun> runs) => CountRounds(runs.Where(run => !run.IsDiverged).Select(FindStop));

    private static Measure? ChooseDefault(IReadOnlyList<RunMetrics> runs)
    {
        if (runs.All(run => run.IsDiverged && !Measure.All.Any(run.Has)))
            return Measure.TrainLoss;
        var first = Measure.All.FirstOrDefault(IsCommon);
        var isDominated = first is { IsPlainAccuracy: true } && runs.Any(run => run.HasDominantClass) && IsCommon(Measure.BalancedAccuracy);
        var global = isDominated ? Measure.BalancedAccuracy : first;

        // No node holds the averaged model, and on a sparse graph it can be far better than theirs.
        return new[] { global?.OfNodes, first?.OfNodes }.OfType<Measure>().FirstOrDefault(IsCommon) ?? global;

        // A run that diverged before its first evaluation has no measure.
        bool IsCommon(Measure measure) =>
            runs.Any(run => run.Has(measure)) && runs.All(run => run.IsDiverged || run.Has(measure) || HasSubstitute(run, measure));

        static bool HasSubstitute(RunMetrics run, Measure measure) => measure.IsOfNodes && measure.IsScoredBy(run.Columns);
    }

    // With test_accuracy and test_loss, the user asks for the averaged model.
    private static Measure PreferNodes(IReadOnlyList<RunMetrics> runs, Measure selected)
    {
        RunMetrics[] decentralised = [.. runs.Where(run => run is { HasNodes: true, IsDiverged: false })];
        if (decentralised.Length == 0 || Measure.All.Contains(selected) || selected.OfNodes is not { } ofNodes)
            return selected;
        if (decentralised.All(run => !run.HasAveragedMetrics && run.Columns.Contains(ofNodes.Column)))
            return ofNodes;
        return selected.Declaration.Samples is ScoredSamples.Test or ScoredSamples.Adversarial ? selected.LabelAsAveraged() : selected;
    }

    // The nodes of a stored run may not have reached the accuracy at which their average stopped it.
    private static double? FindStop(ScoredRun run) => run.Has(Measure.NodeAccuracy) && !run.Lists(Correction.NodeStop)
        ? null
        : Configuration.ParseNumber(Configuration.ValueOf("evaluation.stop_at_accuracy", run.Keys));
}
