using Starling.Algorithms.Federated;

namespace Starling.Experiments.Setup.Notes;

/// <summary>Notes on combinations that follow their published rules, but keep an algorithm from minimising its objective.</summary>
internal static class ConvergenceNotes
{
    private const double MinWeight = 0.9, MinActiveEdges = 0.5;
    private const int SampledRounds = 50;

    public static IEnumerable<RunFinding> Collect(RunSetup setup)
    {
        string?[] notes =
        [
            CheckStaleness(setup), CheckEdgeServers(setup), CheckSampledGossip(setup),
            setup.Mixing is { PreservesAverage: false } mixing ? $"topology: {TopologyReport.Of(mixing).Note}" : null,
        ];
        return RunFinding.CreateAll(Severities.Warning, "bias", notes);
    }

    /// <summary>Returns a note if sampling leaves most edges of the graph unused, or null.</summary>
    private static string? CheckSampledGossip(RunSetup setup)
    {
        if (setup is not { Mixing: { IsIsolated: false } mixing, NewExchanges: null, Experiment.BuiltIn.Participation: not "full" })
            return null;
        if (EstimateActiveEdges(setup, mixing.First) is not (> 0 and < MinActiveEdges and var share))
            return null;
        return $"participation: only about {100 * share:0.0} % of the edges are active in a round, because both ends must be sampled, so "
            + "the nodes mix more slowly than the spectral gap suggests; select more nodes";
    }

    private static double EstimateActiveEdges(RunSetup setup, MixingMatrix graph)
    {
        if (setup.Experiment.BuiltIn.Participation == "uniform")
        {
            double selected = RoundSizes.MostUpdates(setup);
            return selected / setup.Clients * (selected - 1) / (setup.Clients - 1);
        }

        return Enumerable.Range(1, Math.Min(SampledRounds, setup.Experiment.Rounds)).Average(CountMessages) / graph.Messages;

        long CountMessages(int round)
        {
            var nodes = setup.Participation.Participants(round).ToHashSet();
            return nodes.Sum(node => graph.Row(node).LongCount(edge => edge.From != node && nodes.Contains(edge.From)));
        }
    }

    private static string? CheckStaleness(RunSetup setup)
    {
        var isFedAu = setup.Experiment.BuiltIn.Algorithm == FedAu.Entry.Name;
        var fallsWithStaleness = setup.Experiment.Schedule?.Staleness.Kind is not (null or "none");
        if (!fallsWithStaleness || !RoundSizes.HasStaleUpdates(setup) || !(isFedAu || setup.NeedsProbabilities))
            return null;
        return "schedule.staleness: it scales down the updates of slow clients, which brings back the bias towards fast clients that "
            + $"{(isFedAu ? "fedau" : "inverse_probability")} corrects; remove it to weight all clients equally";
    }

    // An edge server keeps its share of the cloud's average, but moves only in the rounds in which it has a participant.
    private static string? CheckEdgeServers(RunSetup setup)
    {
        if (setup.Problem.Hierarchy is not { } hierarchy || setup.Experiment.BuiltIn.Participation == "full")
            return null;
        var groups = Enumerable.Range(0, setup.Clients).GroupBy(hierarchy.EdgeOf);
        var selected = RoundSizes.MostUpdates(setup);
        var active = groups.Select(clients => 1 - EstimateAbsence(setup, clients, selected)).ToArray();
        var (edge, least) = active.Index().MinBy(one => one.Item);
        var weight = least / active.Zip(hierarchy.Shares, (rounds, share) => rounds * share).Sum();
        if (weight is not < MinWeight)
            return null;
        return $"hierarchy.edge_servers: edge server {edge} has no participant in about {100 * (1 - least):0} % of the rounds, so its "
            + $"clients get about {weight:0.00} of their weight; select more clients, or use groups of equal size";
    }

    // The probability that none of some clients takes part, or NaN if the participation declares no probabilities.
    private static double EstimateAbsence(RunSetup setup, IEnumerable<int> clients, double selected)
    {
        var isUniform = setup.Experiment.BuiltIn.Participation == "uniform";
        var absence = 1.0;
        foreach (var (i, client) in clients.Index())
            absence *= 1 - (isUniform ? Math.Min(1, selected / (setup.Clients - i)) : setup.Participation.Probability(client));
        return absence;
    }
}
