namespace Starling.Experiments.PlugIns;

/// <summary>What a model that runs its own training loop can be combined with: a task's fit or optimizer, or a starling.Client.</summary>
internal static class OwnTraining
{
    /// <summary>The algorithms whose clients only take plain local steps, and do not count them.</summary>
    public static IReadOnlyList<string> ClientAlgorithms { get; } =
    [
        "fedavg", "fedavgm", "fedopt", "fedadam", "fedyogi", "fedadagrad", "fedau", "mifa", "fedvarp", "dp_fedavg", "noloco",
        "diloco", "fedasync", "fedhyper", "dfedavg", "dpsgd", "choco_sgd", "sgp",
    ];

    // The others also need step counts, the names of tensors, or losses.
    private static IReadOnlyList<string> TaskAlgorithms => [.. ClientAlgorithms, "fednova", "flexlora", "ifca"];

    /// <summary>Returns the option with which one of these algorithms acts between two local steps, or null.</summary>
    /// <param name="algorithm">Its name.</param>
    /// <param name="valueOf">Returns the value of one of its options.</param>
    public static string? FindStepwiseOption(string algorithm, Func<string, object?> valueOf) => algorithm switch
    {
        "diloco" when Convert.ToDouble(valueOf("delay")) > 0 => "delay",
        "fedasync" when Convert.ToDouble(valueOf("mu")) > 0 => "mu",
        "fedhyper" when valueOf("variant") is "client_local" or "full" => "variant",
        _ => null,
    };

    /// <summary>Returns an error for each key that a task's own loop would ignore.</summary>
    /// <param name="experiment">The resolved experiment.</param>
    /// <param name="method"><c>fit</c> or <c>optimizer</c>.</param>
    public static IEnumerable<string> FindFaults(Experiment experiment, string method)
    {
        var cause = $"{experiment.Model.Kind} trains with its own {method}";
        var algorithm = experiment.Algorithm.Name;
        var entry = AlgorithmFacts.EntryOf(experiment);
        if (!entry.TakesOwnTraining && (!TaskAlgorithms.Contains(algorithm) || !Catalogue.BuiltIn.Algorithms.Contains(entry)))
        {
            // With more than one cluster, ifca rejects every task.
            var choices = string.Join(", ", TaskAlgorithms.Except(["ifca"]));
            yield return $"algorithm.name: {algorithm} needs gradients, but {cause}; use one of {choices}. "
                + $"For all other algorithms, define loss and remove {method}.";
        }
        else if (FindStepwiseOption(algorithm, name => experiment.Algorithm.Options[name]) is { } option)
        {
            yield return $"algorithm.{option}: this value acts between local steps, but {cause}; remove this key.";
        }

        foreach (var (key, _) in ListSolverKeys(experiment.Local, method).Where(key => key.IsSet))
            yield return $"local.{key}: {cause}, which would ignore this key; remove it, and do the same in {method}.";
        foreach (var (key, _) in ListGradientKeys(experiment).Where(key => key.IsSet))
            yield return $"{key}: this needs Starling's local steps, but {cause}; remove this key, or define loss in place of {method}.";
    }

    private static (string Key, bool IsSet)[] ListSolverKeys(LocalOptions local, string method) =>
    [
        ("momentum", local.Momentum != 0),
        ("weight_decay", local.WeightDecay != 0),
        ("optimizer", local.Optimizer is not null),
        ("groups", local.Groups is not null),
        ("clip_norm", local.ClipNorm is not null && method == "fit"),
        ("schedule.clock", local.CountsSteps && method == "fit"),
    ];

    private static (string Key, bool IsSet)[] ListGradientKeys(Experiment experiment) =>
    [
        ("local.privacy", experiment.Local.Privacy is not null),
        ("local.curriculum", experiment.Local.Curriculum is not null),
        ("model.regulariser", experiment.Model.Regulariser is { Kind: not "none" }),
        ("model.parts.adapters", experiment.Model.Parts?["adapters"] is not null),
        ("model.parts.personal_steps", AlgorithmFacts.PersonalSteps(experiment) > 0),
        ("bilevel", experiment.Bilevel is not null),
        ("evaluation.fine_tune", experiment.Evaluation.FineTune is not null && !experiment.Task!.HasGradient),
    ];
}
