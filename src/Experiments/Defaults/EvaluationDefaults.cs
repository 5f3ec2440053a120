namespace Starling.Experiments.Defaults;

/// <summary>
/// The defaults with which a large run evaluates less often, and estimates two columns before its last round. A column that decides
/// anything stays exact. The resolved file lists the estimates under <c>corrections</c>, so a run without those marks has none.
/// </summary>
internal static class EvaluationDefaults
{
    public const string Every = "evaluation.every", LossSamples = "data.loss_samples", NodeSamples = "evaluation.node_samples";
    public const string LossMark = "estimated-loss", NodesMark = "estimated-nodes";

    /// <summary>The value of the keyword <c>all</c>.</summary>
    public const int All = int.MaxValue;

    /// <summary>Samples times parameters. A smaller evaluation takes a few milliseconds.</summary>
    public const double MinWork = 1e9;

    private const int Evaluations = 100;

    /// <summary>Whether the default of <see cref="Every"/> is above 1 if the run is large.</summary>
    public static bool MaySkipRounds(Experiment experiment) => experiment is
    {
        Rounds: >= 2 * Evaluations, Output.Best: null, Evaluation: { StopAtAccuracy: null, StopAtSeconds: null },
    };

    /// <summary>Whether <c>train_loss</c> is estimated if the run is large.</summary>
    public static bool MayEstimateLoss(Experiment experiment) => MayEstimate(experiment) && HasDefaultLossSamples(experiment)
        && experiment.Data.Options["loss_samples"] is null && !BestReads(experiment, "train_loss");

    /// <summary>Whether the results of the nodes are estimated if the run is large.</summary>
    public static bool MayEstimateNodes(Experiment experiment) => MayEstimate(experiment) && !BestReads(experiment, "node")
        && experiment is { Topology: not null, Evaluation: { NodeSamples: null, StopAtAccuracy: null } };

    /// <summary>Fills in <see cref="Every"/>, once the size of the run is known.</summary>
    public static Experiment FillEvery(Experiment experiment, FederatedData data, Architecture model)
    {
        if (!experiment.Evaluation.HasDefaultEvery)
            return experiment;
        var isLarge = (double)(data.Test?.Count ?? 0) * model.Parameters.Dim > MinWork;
        return experiment.With(Every, isLarge && MaySkipRounds(experiment) ? experiment.Rounds / Evaluations : 1);
    }

    /// <summary>Removes the keyword <c>all</c> where the absence of a mark says the same, so that equal runs have one hash.</summary>
    public static Experiment RemoveAll(Experiment experiment)
    {
        if (experiment.Data.Options["loss_samples"] is All && HasDefaultLossSamples(experiment))
            experiment = experiment.With(LossSamples, null);
        return experiment.Evaluation.NodeSamples == All ? experiment.With(NodeSamples, null) : experiment;
    }

    // The other results would describe the samples of the estimate. External clients can change which round is the last.
    private static bool MayEstimate(Experiment experiment) =>
        experiment is { HasExternalClients: false, SimulatesTestBed: false, Bilevel: null }
        && experiment.Evaluation is { PerClient: false, PerNode: false }
        && experiment.BuiltIn.Model != "linear" && experiment.ListLandscapeMetrics().Length == 0;

    // Tasks and text always have a limit.
    private static bool HasDefaultLossSamples(Experiment experiment) => experiment.Catalogue.Sources.Named(experiment.Data.Source).Options
        .All(key => key is not { Name: "loss_samples", Default: not null });

    private static bool BestReads(Experiment experiment, string column) =>
        experiment.Output.Best?.Contains(column, StringComparison.Ordinal) == true;
}
