namespace Starling.Experiments.Setup.Notes;

/// <summary>
/// Warns if training minimises another function than <c>train_loss</c>, because <c>gradient_norm</c> then stops short of 0. An algorithm's
/// own noise and bias get no note, because the metric is meant to show them.
/// </summary>
internal static class GradientNormNotes
{
    public const string Topic = LandscapeMetrics.GradientNorm;

    private const string Decay = "weight_decay";

    /// <summary>Returns one note for each key that is such a cause, if the metric is requested.</summary>
    public static IEnumerable<RunFinding> Collect(RunSetup setup)
    {
        if (!setup.Experiment.ListLandscapeMetrics().Contains(LandscapeMetrics.GradientNorm))
            return [];
        IEnumerable<Cause> causes =
        [
            .. ListPenalties(setup.Experiment), .. ListWeights(setup), .. ListUnevaluatedSamples(setup), .. ListChangedSamples(setup),
        ];
        var texts = causes.Select(cause =>
            $"{cause.Key}: gradient_norm will not approach 0 even if training converges, because {cause.Reason}. {cause.Remedy}.");
        return RunFinding.CreateAll(Severities.Misleading, Topic, texts);
    }

    private static IEnumerable<Cause> ListPenalties(Experiment experiment)
    {
        var (local, algorithm) = (experiment.Local, experiment.Algorithm.Options);
        (string Key, object? Value)[] decays =
        [
            ($"local.{Decay}", local.WeightDecay),
            ($"local.optimizer.{Decay}", local.Optimizer?[Decay]),
            ($"local.groups.{Decay}", local.Groups?.Max(group => group.NumberOrNull(Decay))),
            ($"algorithm.optimizer.{Decay}", (algorithm["optimizer"] as OptionValues)?[Decay]),
            ($"algorithm.inner_{Decay}", algorithm[$"inner_{Decay}"]),
        ];
        foreach (var (key, _) in decays.Where(decay => decay.Value is > 0.0))
            yield return new(key, "train_loss lacks this penalty", "Set it to 0, and use model.regulariser with kind: l2");

        const string Kink = "an L1 penalty has no gradient at 0";
        if (algorithm["l1"] is > 0.0)
            yield return new("algorithm.l1", $"train_loss lacks this penalty, and {Kink}", "Compare by a test metric");
        if (experiment.Model.Regulariser is { Kind: "l1" } regulariser && regulariser.Options["lambda"] is > 0.0)
            yield return new("model.regulariser", Kink, "Compare by train_loss");
        if (local.Groups?.Any(group => group["rate_factor"] is 0.0) == true)
            yield return new("local.groups.rate_factor", "it includes tensors that are not trained", "List them in model.parts.frozen");
    }

    private static IEnumerable<Cause> ListWeights(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var evaluated = experiment.Evaluation.Objective;
        if (TrainedObjective.Find(experiment) is not { } trained || trained == evaluated)
            yield break;
        if (!TrainedObjective.AreUnequal([.. Enumerable.Range(0, setup.ClientsWithData).Select(client => (double?)setup.Samples(client))]))
            yield break;

        // In a study, only the algorithm's key can differ between arms.
        var canWeighEqually = trained == GlobalObjectives.Samples && experiment.Algorithm.Options["weighting"] is not null;
        yield return new(
            "evaluation.objective",
            $"clients of unequal size count {TrainedObjective.DescribeWeights(trained)} in training, but "
                + $"{TrainedObjective.DescribeWeights(evaluated)} in train_loss",
            $"Set evaluation.objective: {trained}{(canWeighEqually ? ", or algorithm.weighting: uniform" : "")}");
    }

    private static IEnumerable<Cause> ListUnevaluatedSamples(RunSetup setup)
    {
        if (setup.Data.OmitsLossSamples)
            yield return new("data.loss_samples", "it covers only some training samples", "Raise this key to the number of samples");
        if (setup.Experiment.Evaluation.Clients < setup.ClientsWithData - (setup.Attack?.Clients.Count ?? 0))
            yield return new("evaluation.clients", "it covers only some clients", "Raise this key to the number of clients");
        if (setup.Experiment.Data.ExternalClients > 0)
            yield return new("data.external_clients", "it covers only the simulated clients", "Compare by a test metric");
    }

    private static IEnumerable<Cause> ListChangedSamples(RunSetup setup)
    {
        const string Reason = "it uses the original samples, but training uses changed ones";
        const string Remedy = "Remove this key, or compare by a test metric";
        var augment = setup.Experiment.Data.Augment;
        if (augment?["flip"] is true || (augment?["crop"] is > 0 && augment["crop_share"] is > 0.0))
            yield return new("data.augment", Reason, Remedy);
        if (setup.Local.Adversarial?["radius"] is > 0.0)
            yield return new("local.adversarial", Reason, Remedy);
        if (setup.Local.SampleWeights is not null)
            yield return new("model.kind", "train_loss lacks the weights by which the task draws its samples", "Weight the loss instead");
        if (SkipsSamples(setup))
            yield return new("local.shuffle", "every round leaves out the same samples", "Set it to true");
    }

    private static bool SkipsSamples(RunSetup setup)
    {
        var local = setup.Local;
        return !local.Shuffle && Enumerable.Range(0, setup.ClientsWithData).Select(setup.Data.Partition.Count)
            .Any(count => Math.Min(local.SamplesFor(count), local.EpochLength(count)) < count);
    }

    private sealed record Cause(string Key, string Reason, string Remedy);
}
