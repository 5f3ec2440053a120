namespace Starling.Runs.Studies.Records;

/// <summary>
/// Decides which rounds of one run can be compared with each other. A mean over the external clients changes when one of them is missing,
/// so only the rounds that most of them evaluated count. Without such clients, all rounds do.
/// </summary>
internal static class SiteCoverage
{
    // The sites' metrics have this prefix if the server has its own test set.
    private const string Prefix = "site_";

    /// <summary>Whether a measure would come from sites, if the run has any.</summary>
    public static bool IsFromSites(Measure measure, bool hasTestSet) => hasTestSet
        ? measure.Column.StartsWith(Prefix, StringComparison.Ordinal)
        : !measure.IsOnTrainingData && measure.Column != "consensus_distance";

    /// <summary>Returns the number of sites behind a round's test accuracy and test loss. It is 0 if the server measured them.</summary>
    public static double CountTestSites(RoundRecord record) =>
        record.ExtraOf(SiteColumns.CountColumn) is { } count && !HasTestSet(record.Extra!.Keys) ? count : 0;

    /// <summary>Returns the rounds whose test accuracy and test loss can be compared.</summary>
    public static RoundRecord[] SelectComplete(IReadOnlyList<RoundRecord> records) => SelectMost(records, CountTestSites);

    /// <summary>Returns those of some evaluations that can be compared.</summary>
    public static Evaluation[] SelectComplete(StudyRun run, Measure measure, IEnumerable<Evaluation> points)
    {
        if (!run.Evaluated.Contains(SiteColumns.CountColumn) || !IsFromSites(measure, HasTestSet(run.Evaluated)))
            return [.. points];
        var counts = run.ValuesOf(SiteColumns.CountColumn);
        return SelectMost([.. points], point => counts[point.Round - 1] ?? 0);
    }

    /// <summary>Returns the values of a column that can be compared.</summary>
    /// <param name="columns">The names of the run's evaluation columns.</param>
    /// <param name="readColumn">Returns a column's value in each round.</param>
    public static double[] SelectComplete(Measure measure, IEnumerable<string> columns, Func<string, double?[]> readColumn)
    {
        var isFromSites = IsFromSites(measure, HasTestSet(columns));
        var rounds = readColumn(measure.Column).Zip(readColumn(SiteColumns.CountColumn), (value, sites) => (Value: value, Sites: sites));
        var complete = SelectMost([.. rounds.Where(round => round.Value is not null)], round => isFromSites ? round.Sites ?? 0 : 0);
        return Array.ConvertAll(complete, round => round.Value!.Value);
    }

    private static bool HasTestSet(IEnumerable<string> columns) => columns.Any(name => name.StartsWith(Prefix, StringComparison.Ordinal));

    private static T[] SelectMost<T>(IReadOnlyList<T> rounds, Func<T, double> countSites)
    {
        var most = rounds.Select(countSites).DefaultIfEmpty().Max();
        return [.. rounds.Where(round => countSites(round) == most)];
    }
}
