using static Starling.Experiments.Defaults.EvaluationDefaults;

namespace Starling.Experiments.Setup;

/// <summary>Decides from the size of a run which columns it estimates before its last round, and from how many samples.</summary>
internal static class EvaluationEstimates
{
    private const int EstimateSamples = 4096;

    public static bool ChoosesLossEstimate(RunSetup setup) =>
        MayEstimateLoss(setup.Requested!) && IsLarge(setup, CountLossSamples(setup)) && ChooseSpacing(setup) > 1;

    public static bool ChoosesNodeEstimate(RunSetup setup) => MayEstimateNodes(setup.Requested!)
        && IsLarge(setup, (double)NodeSampling.CountNodes(setup) * (setup.Data.Test?.Count ?? 0))
        && NodeSampling.Create(setup, ShareTestSet(setup)) is not null;

    /// <summary>Returns the setup that evaluates the rounds before the last, or null if they are exact.</summary>
    public static RunSetup? CreateEstimates(RunSetup setup)
    {
        var marks = setup.Experiment.Corrections;
        var estimating = setup;
        if (marks?.Contains(LossMark) == true)
            estimating = estimating with { Data = setup.Data with { LossSpacing = ChooseSpacing(setup) } };
        if (marks?.Contains(NodesMark) == true)
            estimating = estimating with { Experiment = setup.Experiment.With(NodeSampling.Key, ShareTestSet(setup)) };
        return ReferenceEquals(estimating, setup) ? null : estimating;
    }

    // Convex studies plot small gaps, so one weight matrix with its bias stays exact. Without a test set, train_loss is the result.
    private static bool IsLarge(RunSetup setup, double samples) =>
        setup is { Data: { Test.Count: > 0, BeforeDrift: null }, Architecture.Layout.Slots.Count: > 2 }
        && samples * setup.Architecture.Parameters.Dim > MinWork;

    private static double CountLossSamples(RunSetup setup) =>
        setup.Data.TrainingSamples * Math.Min(1, (double)setup.Experiment.Evaluation.Clients / setup.ClientsWithData);

    private static int ChooseSpacing(RunSetup setup) => (int)Math.Ceiling(CountLossSamples(setup) / EstimateSamples);

    // Together, the nodes read the test set once.
    private static int ShareTestSet(RunSetup setup) => ((setup.Data.Test!.Count - 1) / NodeSampling.CountNodes(setup)) + 1;
}
