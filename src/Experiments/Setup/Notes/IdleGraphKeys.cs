namespace Starling.Experiments.Setup.Notes;

/// <summary>Finds keys that need nodes, edges or unequal degrees, which the run lacks.</summary>
internal static class IdleGraphKeys
{
    public static IEnumerable<IdleKey> List(RunSetup setup) => [.. OfPlacement(setup), .. OfNodeResults(setup), .. OfIsolatedNodes(setup)];

    private static IEnumerable<IdleKey> OfPlacement(RunSetup setup)
    {
        var placement = ClientOrder.FindPlacement(setup.Experiment);
        if (placement is null or NodePlacement.Index)
            yield break;
        var kind = setup.Experiment.Catalogue.Topologies.Named(setup.Experiment.Topology!.Kind);
        if (kind == FixedGraphs.Complete || kind == FixedGraphs.Isolated)
            yield return new(NodePlacement.Key, $"all places in the graph {kind.Name} are alike; remove it");
        else if (placement is NodePlacement.Hubs or NodePlacement.Leaves && HasEqualDegrees(setup))
            yield return new(NodePlacement.Key, "all nodes have the same degree; use random") { Outcome = $"{placement} is random" };
    }

    private static bool HasEqualDegrees(RunSetup setup) => Enumerable.Range(0, setup.Clients)
        .DistinctBy(node => setup.Mixing?.AverageDegree(node) ?? setup.Problem.Graph!.Neighbours(node).Count).Count() == 1;

    private static IEnumerable<IdleKey> OfNodeResults(RunSetup setup)
    {
        const string Key = "evaluation.per_node";
        if (!setup.Experiment.Evaluation.PerNode || NodeSampling.AreNodesEvaluated(setup))
            yield break;
        if (setup.IsGossip)
            yield return new(Key, "there is no test loss or test accuracy") { Outcome = "saves only the graph" };
        else
            yield return new(Key, $"{setup.Experiment.Algorithm.Name} has one global model; use evaluation.per_client");
    }

    private static IEnumerable<IdleKey> OfIsolatedNodes(RunSetup setup)
    {
        if (setup.Mixing is not { IsIsolated: true })
            yield break;
        const string Cause = "isolated nodes exchange no messages; remove it";
        if (setup.Experiment.Aggregation is not null)
            yield return new("aggregation", Cause);
        if (setup.Experiment.Network is not null)
            yield return new("network", Cause);
    }
}
