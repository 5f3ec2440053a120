using Starling.Algorithms.Gossip;

namespace Starling.Experiments.Setup.Checks;

/// <summary>Rejects experiments that could run, but whose result would not be what they ask for.</summary>
internal static class MisleadingRuns
{
    /// <exception cref="InputException">The experiment is new, and could only mislead.</exception>
    public static void Check(RunSetup setup)
    {
        string?[] faults =
        [
            CheckClasses(setup), CheckModel(setup), CheckOptimizer(setup), CheckAttack(setup), CheckAggregation(setup),
            CheckParticipants(setup), CheckNodeNames(setup), CheckGradientNorm(setup), CheckTestSet(setup),
        ];
        setup.Experiment.Origin.Reject([.. faults.OfType<string>().Select(fault => $"{fault}.")]);
    }

    private static string? CheckClasses(RunSetup setup) =>
        setup is { Data.Inspection.OnlyClass: { } name, Experiment: { HasAccuracy: true, Data.ExternalClients: 0 } }
        && setup.Architecture.Module is not { HasOwnLoss: true }
            ? $"data: there is only one class, {name}, in the training samples, so there is nothing to learn; check the labels"
            : null;

    private static string? CheckTestSet(RunSetup setup) =>
        setup.Data.Inspection is { TrainsOnTestSet: true } && setup.Experiment.Data.Options["test_path"] is not null
            ? "data.test_path: all its samples are also training samples, so the test metrics would be too good; remove them from "
                + "data.path, or remove this key to hold samples out"
            : null;

    private static string? CheckModel(RunSetup setup)
    {
        var (model, kind) = (setup.Experiment.Model, setup.Experiment.BuiltIn.Model);
        if (!model.Bias && kind is "cnn" or "lenet5")
            return $"model.bias: the layers of {kind} always have a bias; remove this key";
        var hasHiddenLayer = kind is not (null or "linear" or "game" or "torchscript" or "external")
            && setup.Architecture.Parameters.Slots.Count(slot => slot.Shape.Count > 1) > 1;
        return model.Init.Word == "zeros" && (hasHiddenLayer || kind == "subspace")
            ? $"model.init: with zeros, the weights of {kind} get no gradient, so they would never train; remove this key"
            : null;
    }

    private static string? CheckOptimizer(RunSetup setup)
    {
        const string Reset = "is reset in every round, and no client takes more than one step";
        var (experiment, local) = (setup.Experiment, setup.Local);
        if (local.Momentum > 0 && TakesOneStep(setup))
        {
            var remedy = AlgorithmFacts.EntryOf(experiment).TakesOptimizer
                ? $"replace it with local.optimizer: {{ kind: momentum, momentum: {YamlText.Number(local.Momentum)}, keep_state: true }}"
                : "take more local steps, or remove this key";
            return $"local.momentum: has no effect, because the momentum {Reset}; {remedy}";
        }

        if (experiment.BuiltIn.Algorithm == DFedAvgM.Entry.Name && experiment.Algorithm.Options.Number("theta") > 0 && TakesOneStep(setup))
            return $"algorithm.theta: has no effect, because the momentum {Reset}; take more local steps";
        if (local.Optimizer?["kind"] is not (null or "sgd") && DerivedDefaults.LacksKeepState(setup.Requested!) && TakesOneStep(setup))
            return $"local.optimizer: its state {Reset}; add keep_state: true, or false if you intend the reset";
        if (experiment.Task is { HasOptimizerState: true } && TakesOneStep(setup))
        {
            return $"{experiment.Model.Kind}.optimizer: its state {Reset}; take more local steps, or replace the method with "
                + "local.optimizer and keep_state: true";
        }

        return null;
    }

    // Steps on a personal model, and the code of a plug-in, may use the solver more often or keep a state of their own.
    private static bool TakesOneStep(RunSetup setup)
    {
        var (experiment, local) = (setup.Experiment, setup.Local);
        var entry = AlgorithmFacts.EntryOf(experiment);
        var usesSolver = AlgorithmFacts.IsPlugIn(entry) ? entry.TakesOptimizer : entry.MoreStepsOption is null;
        var hasOwnLoop = setup.Architecture.HasOwnTraining && experiment.Task is not { HasOptimizerState: true };
        if (!usesSolver || PlugInChecks.UsesInPython(experiment, "f.momentum") || hasOwnLoop)
            return false;
        if (local is { Steps: null, BatchSize: not null } && setup.ClientsWithData < setup.Clients)
            return false;
        return local.StepsFor(Math.Max(1, setup.LargestClient)) + AlgorithmFacts.PersonalSteps(experiment) == 1;
    }

    private static string? CheckAttack(RunSetup setup)
    {
        const string Remedy = "use sign_flip, or aggregate more updates at a time with a larger buffer or more participants";
        if (setup.Attack is not { Rule.Together: not null })
            return null;
        var attack = setup.Experiment.Attack!;
        return RoundSizes.Predict(setup).Most switch
        {
            <= 1 => $"attack: each update is aggregated on its own, so the attackers of {attack.Kind} see no honest one and would send "
                + $"zeros; {Remedy}",
            2 when attack.Kind == "alie" && attack.Options.Number("z") > 0 =>
                $"attack.z: has no effect, because attackers see at most one honest update, whose standard deviation is 0; {Remedy}",
            _ => null,
        };
    }

    private static string? CheckAggregation(RunSetup setup)
    {
        if (setup.Runtime.Settings.Aggregation is not { LeastToFilter: { } needed } aggregation || setup.Mixing is { IsIsolated: true })
            return null;
        var sizes = RoundSizes.Predict(setup);
        if (sizes.Most >= needed || sizes.Least < aggregation.Least)
            return null;
        var (inputs, receiver) = RoundSizes.NameParts(setup);
        var remedy = setup.IsGossip ? "use a denser topology" : "aggregate more updates at a time";
        return $"aggregation: {setup.Experiment.Aggregation!.Kind} would be the plain mean, because it discards nothing of fewer than "
            + $"{needed} {inputs}, and no {receiver} has more than {sizes.Most}; {remedy}, or change the rule";
    }

    private static string? CheckParticipants(RunSetup setup) =>
        setup is { Mixing.IsIsolated: false, NewExchanges: null, Experiment.BuiltIn.Participation: "uniform" }
        && RoundSizes.MostUpdates(setup) == 1
            ? "participation: one node per round has nobody to communicate with; select more nodes"
            : null;

    private static string? CheckNodeNames(RunSetup setup)
    {
        if (setup is not { Experiment: { Topology: { } topology, Catalogue: var catalogue }, Data.ClientNames: { } clients })
            return null;
        var isMatchable = catalogue.Topologies.Named(topology.Kind).Options.Contains(NodeMatching.Option);
        if (!isMatchable || TopologyKeys.FindPlacement(topology, catalogue) is not null)
            return null;
        return NodeMatching.DescribeMismatch(setup.NodeNames, clients) is { } fault
            ? $"{fault}, or {NodePlacement.Key}: index if you intend this"
            : null;
    }

    private static string? CheckGradientNorm(RunSetup setup)
    {
        const string Metric = LandscapeMetrics.GradientNorm;
        var experiment = setup.Experiment;
        if (!experiment.ListLandscapeMetrics().Contains(Metric))
            return null;
        if (experiment.Data.ExternalClients > 0)
            return $"evaluation.metrics: {Metric} would cover only the simulated clients; remove this metric";
        if (experiment.Evaluation.Clients < setup.ClientsWithData - (setup.Attack?.Clients.Count ?? 0))
            return $"evaluation.clients: {Metric} would cover only some clients; set this key to {setup.ClientsWithData}";
        return setup.Data.OmitsLossSamples
            ? $"data.loss_samples: {Metric} would cover only some training samples; set this key to {setup.Data.Train.Count}"
            : null;
    }
}
