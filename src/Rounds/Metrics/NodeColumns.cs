namespace Starling.Rounds.Metrics;

/// <summary>The columns of <c>evaluation.per_node</c>. Without that key, a plug-in may log values with their names.</summary>
internal static class NodeColumns
{
    public const string MeanLoss = "mean_node_loss", MinAccuracy = "min_node_accuracy", MaxAccuracy = "max_node_accuracy";

    public static IReadOnlyList<RoundColumn> All { get; } =
    [
        new(MeanLoss, Unit.Number, "Mean test loss of the nodes' own models", IsEvaluated: true)
        {
            IsIn = setup => setup.Experiment.Task is not { HasLoss: false },
        },
        new(MinAccuracy, Unit.Share, "Lowest test accuracy of a node's own model", IsEvaluated: true)
        {
            IsIn = setup => setup.Experiment.HasAccuracy,
        },
        new(MaxAccuracy, Unit.Share, "Highest test accuracy of a node's own model", IsEvaluated: true)
        {
            IsIn = setup => setup.Experiment.HasAccuracy,
        },
    ];

    /// <summary>Returns those that a run has.</summary>
    public static RoundColumn[] ListFor(RunSetup setup) =>
        setup.Experiment.Evaluation.PerNode && NodeSampling.AreNodesEvaluated(setup) ? [.. All.Where(column => column.IsIn(setup))] : [];
}
