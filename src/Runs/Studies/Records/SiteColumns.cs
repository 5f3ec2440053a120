using Starling.Training.Evaluation;

namespace Starling.Runs.Studies.Records;

/// <summary>The columns of metrics.csv that external clients have reported.</summary>
internal static class SiteColumns
{
    public const string CountColumn = SiteRounds.CountColumn;

    public const string Personal = "test_personal_";

    /// <summary>Replaces each test metric with that of the sites' own models, and returns whether there are any.</summary>
    public static bool UsePersonalColumns(Dictionary<string, double?[]> values)
    {
        string[] columns = [.. values.Keys.Where(column => column.StartsWith(Personal, StringComparison.Ordinal))];
        foreach (var column in columns)
            values[FindGlobalColumn(column)] = values[column];

        return columns.Length > 0;
    }

    /// <summary>Returns the formatted metrics of the sites' own models in a round, with accuracy first and the loss last.</summary>
    public static IEnumerable<(string Title, string Value)> ListPersonalMetrics(RoundRecord? round) =>
        from column in round?.ExtraOf(CountColumn) is null ? [] : round.Extra!.Keys
        where column.StartsWith(Personal, StringComparison.Ordinal)
        let name = FindGlobalColumn(column)
        let measure = Measure.BuiltIn.FirstOrDefault(one => one.Column == name) ?? new(name, column[Personal.Length..], IsShare: false)
        orderby measure != Measure.Accuracy, measure.IsLoss
        select (measure.Title, measure.FormatValue(round!.Extra![column]));

    private static string FindGlobalColumn(string personalColumn)
    {
        var name = personalColumn[Personal.Length..];
        var isRequested = PooledMetrics.Supported.SelectMany(metric => metric.Columns).Any(one => one.Name == name);
        return isRequested ? name : $"test_{name}";
    }
}
