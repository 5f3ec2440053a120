namespace Starling.Runs.Keys;

/// <summary>Tells which columns of a run are exact only in its last round.</summary>
internal static class Estimates
{
    private const string TrainLoss = "train_loss", NodeAccuracy = "mean_node_accuracy";

    /// <summary>Returns those columns of metrics.csv.</summary>
    /// <param name="resolved">The text of the run's resolved file.</param>
    public static string[] ListColumns(string resolved)
    {
        var marks = Configuration.Of(resolved).FirstOrDefault(key => key.Name == Configuration.Corrections).Value ?? "";
        List<string> columns = [];
        if (marks.Contains(EvaluationDefaults.LossMark, StringComparison.Ordinal))
            columns.Add(TrainLoss);
        if (marks.Contains(EvaluationDefaults.NodesMark, StringComparison.Ordinal))
            columns.AddRange([NodeAccuracy, NodeColumns.MeanBalanced, NodeColumns.MeanLoss, .. ListNodeMeans(resolved)]);
        return [.. columns.Distinct()];
    }

    /// <summary>Whether the result of <see cref="ListColumns"/> covers a column. It cannot name the metrics of a plug-in.</summary>
    public static bool Cover(IReadOnlyCollection<string> estimated, string column) =>
        estimated.Contains(column) || (estimated.Contains(NodeAccuracy) && MetricColumns.Find(column).Model == ScoredModel.Nodes);

    /// <summary>Returns <c>corrections</c> without the marks of estimates, which change no training, or null if it is empty.</summary>
    public static string? RemoveMarks(string corrections)
    {
        var names = corrections.Trim('[', ']').Split(", ").Except([EvaluationDefaults.LossMark, EvaluationDefaults.NodesMark]).ToArray();
        return names.Length == 0 ? null : $"[{string.Join(", ", names)}]";
    }

    /// <summary>Says that a column has estimates, and how to avoid them.</summary>
    public static string Explain(string column)
    {
        var key = column == TrainLoss ? EvaluationDefaults.LossSamples : NodeSampling.Key;
        return $"{column} was estimated before the last round; for exact values in every round, run again with --set {key}=all.";
    }

    private static IEnumerable<string> ListNodeMeans(string resolved)
    {
        var requested = Configuration.ListMetrics(Configuration.ReadKeys(resolved));
        return Catalogue.BuiltIn.Metrics.Where(metric => requested.Contains(metric.Name)).SelectMany(metric => metric.Columns)
            .Select(column => ColumnNames.NameNodeMean(column.Name));
    }
}
