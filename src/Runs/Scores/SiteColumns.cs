using Starling.Training.Evaluation;

namespace Starling.Runs.Scores;

/// <summary>The columns of metrics.csv that external clients have reported.</summary>
internal static class SiteColumns
{
    public const string CountColumn = SiteRounds.CountColumn;


    private const string Personal = ColumnNames.SiteModelPrefix;

    /// <summary>Replaces each test metric with that of the sites' own models, and returns whether there are any.</summary>
    public static bool UsePersonalColumns(Dictionary<string, double?[]> values)
    {
        string[] columns = [.. values.Keys.Where(column => column.StartsWith(Personal, StringComparison.Ordinal))];
        foreach (var column in columns)
            values[FindGlobalColumn(column)] = values[column];

        return columns.Length > 0;
    }

    /// <summary>Returns the metrics of the sites' own models in a round, with accuracy first and the loss last.</summary>
    public static IEnumerable<(Measure Measure, double Value)> ListPersonalMetrics(RoundRecord? round) =>
        from column in round?.ExtraOf(CountColumn) is null ? [] : round.Extra!.Keys
        where column.StartsWith(Personal, StringComparison.Ordinal)
        let name = FindGlobalColumn(column)
        let measure = Measure.BuiltIn.FirstOrDefault(one => one.Column == name) ?? new(name, column[Personal.Length..], IsShare: false)
        orderby !measure.IsPlainAccuracy, measure.IsLoss
        select (measure, round!.Extra![column]);

    /// <summary>Returns the column that has a test metric for the sites' own models.</summary>
    public static string NamePersonalColumn(string global) => Personal + ColumnNames.NameMetric(global);

    private static string FindGlobalColumn(string personalColumn)
    {
        var name = personalColumn[Personal.Length..];
        var isRequested = PooledMetrics.Supported.SelectMany(metric => metric.Columns).Any(one => one.Name == name);
        return isRequested ? name : ColumnNames.TestPrefix + name;
    }
}
