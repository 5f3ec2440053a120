namespace Starling.Experiments.Setup.Algorithm;

/// <summary>The key <c>local.groups</c>. Its patterns can be matched only after the model has been created.</summary>
internal static class ParameterGroupSetup
{
    // These support rate_factor, as do all that take local.optimizer. Others divide updates by η, or apply η outside of the local solver.
    private static readonly string[] _withRateFactors =
    [
        "fedsam", "fedspeed", "feddyn", "fedsmoo", "fedacg", "fedasync", "fednova", "fedntd", "moon", "ditto", "dfedsam", "dfedavgm",
        "sgp", "adam", "onebit_adam",
    ];

    /// <summary>Returns the options with the groups of the shared and the personal tensors.</summary>
    /// <exception cref="InputException">A group has no tensor, or the algorithm would not follow it.</exception>
    public static LocalOptions WithGroups(this LocalOptions local, Experiment experiment, Problem problem)
    {
        if (local.Groups is not { } groups)
            return local;
        CheckAlgorithm(experiment, problem, groups);
        var personal = problem.Parts?.Layout.Personal.Layout ?? new();
        var byTensor = AssignTensors(groups, ListTrainedTensors(problem, personal));
        var decay = GetDecay(local);
        return local with
        {
            SharedGroups = ParameterGroups.Create(problem.Layout, byTensor, decay),
            PersonalGroups = ParameterGroups.Create(personal, byTensor, decay),
        };
    }

    /// <summary>Returns the weight decay that training adds to the gradient of the shared tensors, or null if it adds none.</summary>
    public static ParameterGroups? FindGradientDecay(Experiment experiment, LocalOptions local, ParameterLayout layout)
    {
        var isDecoupled = local.Optimizer is { } section
            ? new Optimizer(section, layout).DecouplesDecay
            : AlgorithmFacts.EntryOf(experiment).DecouplesDecay;
        var groups = local.SharedGroups ?? ParameterGroups.Create(layout, new Dictionary<string, OptionValues>(), GetDecay(local));
        return groups.HasDecay && !isDecoupled ? groups : null;
    }

    private static double GetDecay(LocalOptions local) => local.Optimizer?.Number("weight_decay") ?? local.WeightDecay;

    private static void CheckAlgorithm(Experiment experiment, Problem problem, IReadOnlyList<OptionValues> groups)
    {
        var algorithm = AlgorithmFacts.EntryOf(experiment);
        var usesSolver = algorithm.TakesOptimizer || Catalogue.BuiltIn.Algorithms.Contains(algorithm);
        if (algorithm.HasOwnSteps || !usesSolver || problem.SubModels is not null)
            throw new InputException($"local.groups: {algorithm.Name} has its own update rule, which does not use this key; remove it.");
        if (experiment.Bilevel is not null)
            throw new InputException("local.groups: bilevel has its own rates for its variables; remove one of the two.");
        var takesFactors = algorithm.TakesOptimizer || _withRateFactors.Contains(algorithm.Name);
        if (!takesFactors && groups.Any(group => group.Number("rate_factor") != 1))
            throw new InputException($"local.groups: {algorithm.Name} needs one learning rate for all parameters; remove rate_factor.");
    }

    // In the model's order, because `on` may count its last layers.
    private static ParameterLayout ListTrainedTensors(Problem problem, ParameterLayout personal)
    {
        var names = (problem.Parts?.Layout.Model ?? problem.Layout).Slots.Select(tensor => tensor.Name).ToList();
        return new Part(problem.Layout.Slots.Concat(personal.Slots).OrderBy(tensor => names.IndexOf(tensor.Name))).Layout;
    }

    private static Dictionary<string, OptionValues> AssignTensors(IReadOnlyList<OptionValues> groups, ParameterLayout trained)
    {
        var byTensor = new Dictionary<string, OptionValues>();
        foreach (var (i, group) in groups.Index())
        {
            var key = $"local.groups[{i}].on";
            var before = byTensor.Count;
            foreach (var tensor in TensorChoice.Select(key, group["on"], trained, trained.Slots))
                byTensor.TryAdd(tensor.Name, group);
            if (byTensor.Count == before)
                throw new InputException($"{key}: all of these tensors belong to earlier groups; move this group before them.");
        }

        return byTensor;
    }
}
