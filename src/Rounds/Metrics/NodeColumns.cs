namespace Starling.Rounds.Metrics;

/// <summary>
/// The columns of <c>evaluation.per_node</c>, and those that score the nodes where their plain accuracy cannot. A plug-in may log values
/// with the names of those that a run lacks.
/// </summary>
internal static class NodeColumns
{
    public const string MeanLoss = "mean_node_loss", MinAccuracy = "min_node_accuracy", MaxAccuracy = "max_node_accuracy";
    public const string MeanBalanced = "mean_node_balanced_accuracy";

    public static IReadOnlyList<RoundColumn> All { get; } =
    [
        new(MeanLoss, Unit.Number, "Mean test loss of the nodes' own models", IsEvaluated: true)
        {
            Model = ScoredModel.Nodes,
            GlobalName = "test_loss",
            IsLoss = true,
            IsIn = setup => setup.Experiment.Task is not { HasLoss: false }
                && (setup.Experiment.Evaluation.PerNode || !setup.Experiment.HasAccuracy || setup.Data.IsText),
        },
        new(MinAccuracy, Unit.Share, "Lowest test accuracy of a node's own model", IsEvaluated: true)
        {
            Model = ScoredModel.Nodes,
            GlobalName = "test_accuracy",
            IsIn = setup => setup.Experiment is { HasAccuracy: true, Evaluation.PerNode: true },
        },
        new(MaxAccuracy, Unit.Share, "Highest test accuracy of a node's own model", IsEvaluated: true)
        {
            Model = ScoredModel.Nodes,
            GlobalName = "test_accuracy",
            IsIn = setup => setup.Experiment is { HasAccuracy: true, Evaluation.PerNode: true },
        },
        new(MeanBalanced, Unit.Share, "Mean balanced accuracy of the nodes' own models, if one class dominates", IsEvaluated: true)
        {
            Model = ScoredModel.Nodes,
            GlobalName = ClassBalance.Column,
            IsIn = setup => setup.Experiment.HasAccuracy && ClassBalance.IsDominated(setup.Data),
        },
    ];

    /// <summary>Returns those that a run has, and then the nodes' mean of each requested test metric.</summary>
    public static RoundColumn[] ListFor(RunSetup setup)
    {
        if (!NodeSampling.AreNodesEvaluated(setup))
            return [];
        var requested = ListRequested(setup).Select(RequestedMetrics.DeclareOnTestSet).Select(MetricColumns.CreateNodeMean);
        return [.. All.Where(column => column.IsIn(setup)).UnionBy(requested, column => column.Name)];
    }

    /// <summary>Returns the columns of <c>evaluation.metrics</c> that are computed for each node too.</summary>
    public static IEnumerable<MetricColumn<TestResults>> ListRequested(RunSetup setup) =>
        setup.Experiment.KeepsAveragedMetrics ? [] : setup.Experiment.Metrics.SelectMany(metric => metric.Columns);
}
