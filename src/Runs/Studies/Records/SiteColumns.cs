using Starling.Training.Evaluation;

namespace Starling.Runs.Studies.Records;

/// <summary>The columns of metrics.csv that external clients have reported.</summary>
internal static class SiteColumns
{
    public const string CountColumn = "evaluated_clients";

    public const string Personal = "test_personal_";

    /// <summary>Replaces each test metric with that of the sites' own models, and returns whether there are any.</summary>
    public static bool UsePersonalColumns(Dictionary<string, double?[]> values)
    {
        string[] columns = [.. values.Keys.Where(column => column.StartsWith(Personal, StringComparison.Ordinal))];
        foreach (var column in columns)
        {
            var name = column[Personal.Length..];
            var isRequested = PooledMetrics.Supported.SelectMany(metric => metric.Columns).Any(one => one.Name == name);
            values[isRequested ? name : $"test_{name}"] = values[column];
        }

        return columns.Length > 0;
    }
}
