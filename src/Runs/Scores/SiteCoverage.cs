namespace Starling.Runs.Scores;

/// <summary>Applies the rule of <see cref="SiteRounds"/> to any measure.</summary>
internal static class SiteCoverage
{
    /// <summary>Whether a measure would come from sites, if the run has any.</summary>
    public static bool IsFromSites(Measure measure, bool hasTestSet) => hasTestSet
        ? measure.Column.StartsWith(SiteRounds.Prefix, StringComparison.Ordinal)
        : !measure.IsOnTrainingData && measure.Declaration.Samples != ScoredSamples.None;

    /// <summary>Returns those of some evaluations that can be compared.</summary>
    public static Evaluation[] SelectComplete(ScoredRun run, Measure measure, IEnumerable<Evaluation> points)
    {
        if (!run.Evaluated.Contains(SiteRounds.CountColumn) || !IsFromSites(measure, SiteRounds.HasTestSet(run.Evaluated)))
            return [.. points];
        var counts = run.ValuesOf(SiteRounds.CountColumn);
        return SiteRounds.SelectMost([.. points], point => counts[point.Round - 1] ?? 0);
    }
}
