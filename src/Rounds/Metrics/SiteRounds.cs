namespace Starling.Rounds.Metrics;

/// <summary>
/// Decides which rounds of one run can be compared with each other. A mean over the external clients changes when one of them is missing,
/// so only the rounds that most of them evaluated count. Without such clients, all rounds do.
/// </summary>
internal static class SiteRounds
{
    /// <summary>The column with the number of sites that evaluated a round.</summary>
    public const string CountColumn = "evaluated_clients";

    /// <summary>The prefix of the sites' metrics if the server has its own test set.</summary>
    public const string Prefix = "site_";

    /// <summary>Returns the rounds whose test accuracy and test loss can be compared.</summary>
    public static RoundRecord[] SelectComplete(IReadOnlyList<RoundRecord> records) => SelectMost(records, CountTestSites);

    /// <summary>Whether the columns of a run with sites show that the server has its own test set.</summary>
    public static bool HasTestSet(IEnumerable<string> columns) => columns.Any(name => name.StartsWith(Prefix, StringComparison.Ordinal));

    /// <summary>Returns the rounds with the largest number of sites.</summary>
    public static T[] SelectMost<T>(IReadOnlyList<T> rounds, Func<T, double> countSites)
    {
        var most = rounds.Select(countSites).DefaultIfEmpty().Max();
        return [.. rounds.Where(round => countSites(round) == most)];
    }

    // It is 0 if the server has measured the test metrics.
    private static double CountTestSites(RoundRecord record) =>
        record.ExtraOf(CountColumn) is { } count && !HasTestSet(record.Extra!.Keys) ? count : 0;
}
