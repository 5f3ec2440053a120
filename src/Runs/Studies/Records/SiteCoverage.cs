namespace Starling.Runs.Studies.Records;

/// <summary>Applies the rule of <see cref="SiteRounds"/> to any measure.</summary>
internal static class SiteCoverage
{
    /// <summary>Whether a measure would come from sites, if the run has any.</summary>
    public static bool IsFromSites(Measure measure, bool hasTestSet) => hasTestSet
        ? measure.Column.StartsWith(SiteRounds.Prefix, StringComparison.Ordinal)
        : !measure.IsOnTrainingData && measure.Column != "consensus_distance";

    /// <summary>Returns those of some evaluations that can be compared.</summary>
    public static Evaluation[] SelectComplete(StudyRun run, Measure measure, IEnumerable<Evaluation> points)
    {
        if (!run.Evaluated.Contains(SiteRounds.CountColumn) || !IsFromSites(measure, SiteRounds.HasTestSet(run.Evaluated)))
            return [.. points];
        var counts = run.ValuesOf(SiteRounds.CountColumn);
        return SiteRounds.SelectMost([.. points], point => counts[point.Round - 1] ?? 0);
    }

    /// <summary>Returns the values of a column that can be compared.</summary>
    /// <param name="columns">The names of the run's evaluation columns.</param>
    /// <param name="readColumn">Returns a column's value in each round.</param>
    public static double[] SelectComplete(Measure measure, IEnumerable<string> columns, Func<string, double?[]> readColumn)
    {
        var isFromSites = IsFromSites(measure, SiteRounds.HasTestSet(columns));
        var rounds = readColumn(measure.Column).Zip(readColumn(SiteRounds.CountColumn), (value, sites) => (Value: value, Sites: sites));
        var evaluated = rounds.Where(round => round.Value is not null).ToArray();
        return [.. SiteRounds.SelectMost(evaluated, round => isFromSites ? round.Sites ?? 0 : 0).Select(round => round.Value!.Value)];
    }
}
