namespace Starling.Runs.Planning;

/// <summary>The cost of a run that mostly evaluates. It counts samples, so that its note is the same on every machine.</summary>
internal sealed class EvaluationCost
{
    private const int LossSamples = 4096, NodeSamples = 500;

    // A gradient costs about three forward passes.
    private const int PassesPerGradient = 3;

    // Evaluated samples times parameters. Below this, all evaluations of an MLP take only seconds.
    private const double MinWork = 1e11;

    private readonly Experiment _experiment;
    private readonly long _samples;
    private readonly long _lossSaving;
    private readonly long _nodeSaving;
    private readonly long _gradients;
    private readonly bool _knowsParticipation;

    private EvaluationCost(RunSetup setup, EvaluatedSamples samples, LocalWork work)
    {
        _experiment = setup.Experiment;
        _samples = samples.CountAll();
        _lossSaving = _experiment.Evaluation.PerClient ? 0 : samples.CountForLoss() - Math.Max(LossSamples, samples.Clients.Length);
        _nodeSaving = samples.CountForNodes(samples.NodeSampling) - samples.CountForNodes(NodeSampling.Create(setup, NodeSamples));
        _knowsParticipation = setup.DeclaredShare(0) is not null;
        var largestShare = _knowsParticipation ? 1 : (double)CountMostUpdates(setup) / setup.Clients;
        var gradients = Enumerable.Range(0, setup.Clients)
            .Sum(client => (setup.DeclaredShare(client) ?? largestShare) * work.PredictGradients(setup.Data.Partition.Count(client)));
        _gradients = Math.Max(1, (long)Math.Round(gradients));
    }

    /// <summary>The evaluated samples of the whole run.</summary>
    public double TotalSamples => _samples * CountEvaluations(_experiment);

    /// <summary>Returns the cost, or null if evaluation is cheap or the gradients cannot be predicted.</summary>
    public static EvaluationCost? Find(RunSetup setup)
    {
        var samples = new EvaluatedSamples(setup);
        if (samples.CountAll() * CountEvaluations(setup.Experiment) * setup.Architecture.Parameters.Dim <= MinWork)
            return null;
        var work = new LocalWork(setup.Experiment);
        if (!work.IsPredictable)
            return null;
        var cost = new EvaluationCost(setup, samples, work);
        return cost.TotalSamples > (double)PassesPerGradient * cost._gradients * setup.Experiment.Rounds ? cost : null;
    }

    /// <summary>Returns the note, or null if no key would help.</summary>
    /// <param name="keepsLoss">Whether the samples of <c>train_loss</c> must stay, because a study reports results on them.</param>
    public string? Describe(bool keepsLoss = false)
    {
        if (ChooseRemedy(keepsLoss ? 0 : _lossSaving) is not { } remedy)
            return null;
        var bound = _knowsParticipation ? "about" : "at most";
        return $"evaluation may take longer than training: it reads {_samples:N0} samples each time, and a round computes {bound} "
            + $"{_gradients:N0} per-sample gradients. {remedy}";
    }

    private string? ChooseRemedy(long lossSaving)
    {
        const string unaffected = "Training is unaffected";
        if (Math.Max(lossSaving, _nodeSaving) >= _samples / 3.0)
        {
            return lossSaving >= _nodeSaving
                ? $"To estimate train_loss from fewer samples, add `--set data.loss_samples={LossSamples}`. {unaffected}."
                : $"To estimate mean_node_accuracy from fewer samples, add `--set {NodeSampling.Key}={NodeSamples}`. {unaffected}.";
        }

        if (CountEvaluations(_experiment) == 1)
            return null;
        var every = Math.Min(_experiment.Rounds, Math.Ceiling((double)_samples / _gradients));
        var caveat = _experiment.Evaluation.StopAtAccuracy is null ? "" : ", but stop_at_accuracy may end the run later";
        return $"To evaluate less often, add `--set evaluation.every={every}`. {unaffected}{caveat}.";
    }

    private static double CountEvaluations(Experiment experiment) => RoundEvaluation.CountEvaluations(experiment, experiment.Rounds);

    // For synchronous rounds, Predict would run the participation policy, which may be the user's code.
    private static int CountMostUpdates(RunSetup setup) =>
        setup.Experiment.Schedule is null or { Kind: "rounds" } ? RoundSizes.MostUpdates(setup) : RoundSizes.Predict(setup).Most;
}
