namespace Starling.Rounds.Metrics;

/// <summary>The rules for the names of columns that are not known in advance.</summary>
internal static class ColumnNames
{
    /// <summary>The prefix of the metrics of tasks and external clients.</summary>
    public const string TestPrefix = "test_";

    /// <summary>The prefix of the metrics of the external clients' own models.</summary>
    public const string SiteModelPrefix = "test_personal_";

    private const string NodePrefix = "mean_node_";

    /// <summary>Describes a metric of a task, a site or a plug-in. Its direction is unknown.</summary>
    public static RoundColumn Infer(string name)
    {
        var words = name.Split('_');
        var column = new RoundColumn(name, Unit.Number, "", IsEvaluated: true)
        {
            Model = words.Contains("personal") ? ScoredModel.Personal : ScoredModel.Global,
            Samples = name.StartsWith(TestPrefix, StringComparison.Ordinal) ? ScoredSamples.Test : ScoredSamples.Unknown,
            IsLoss = words.Contains("loss"),
        };
        return name.StartsWith(NodePrefix, StringComparison.Ordinal)
            ? column with { Model = ScoredModel.Nodes, GlobalName = name[NodePrefix.Length..] }
            : column;
    }

    /// <summary>Returns the name under which the mean of the nodes' values of a metric is recorded.</summary>
    public static string NameNodeMean(string global) =>
        NodePrefix + (global is "test_accuracy" or "test_loss" ? NameMetric(global) : global);

    /// <summary>Returns the name of a test metric without its prefix.</summary>
    public static string NameMetric(string column) =>
        column.StartsWith(TestPrefix, StringComparison.Ordinal) ? column[TestPrefix.Length..] : column;
}
