namespace Starling.Experiments.Setup;

/// <summary>Section <c>topology</c>, and what goes by who is linked.</summary>
internal static class GraphSetup
{
    /// <summary>The mixing matrices.</summary>
    /// <param name="mixings">Mixings per round.</param>
    /// <exception cref="InputException">There is no such graph, or the algorithm or the random walk cannot use it.</exception>
    public static MixingSchedule MixingOf(Experiment experiment, int clients, int mixings)
    {
        var (entry, (kind, options)) = (AlgorithmSetup.EntryOf(experiment), experiment.Topology!);
        var nodes = new Nodes(clients, new(experiment.Seed), mixings)
        {
            RedrawsUntilConnected = !experiment.Uses(Corrections.EdgeProbability),
            IgnoresHeader = !experiment.Uses(Corrections.GraphHeader),
        };
        var topology = experiment.Catalogue.Topologies.Named(kind);
        var mixing = topology.Create(options, nodes);
        var place = topology.Place ?? "topology";
        var (isWalk, count) = (entry.Kind != AlgorithmKind.Gossip, mixing.Period.Count);
        var user = isWalk ? "a random walk" : entry.Name;
        if (count > 1 && (isWalk || entry.NeedsFixedTopology))
        {
            throw new InputException(
                $"{place}: {user} needs the same graph in every round, but this is a cycle of {count} graphs; "
                + "use a single graph, or an algorithm such as dfedavg or sgp.");
        }

        // Built-in topologies declare their direction as a trait.
        if (topology.Place is not null && (isWalk || entry.IsAsynchronous) && !mixing.First.IsSymmetric())
            throw new InputException($"{place}: {user} needs edges that go both ways; return an undirected graph.");

        foreach (var (index, w) in entry.IsPushSum ? [] : mixing.Period.Index())
        {
            if (w.FirstUnbalancedRow() is var (row, sum))
            {
                throw new InputException(
                    $"{place}: {user} needs weights that sum to 1 at every receiver, but row {row} of {(count > 1 ? $"W[{index}]" : "W")} "
                    + $"sums to {sum:G8}; use the algorithm sgp, which corrects for that, or a doubly stochastic matrix.");
            }
        }

        return mixing;
    }

    /// <summary>Requires that every node receives enough models for its aggregation rule, in each graph that is used.</summary>
    /// <exception cref="InputException">A node has too few neighbours.</exception>
    public static void CheckNeighbours(RunSetup setup)
    {
        if (setup is not
            { Mixing.Period: var period, Runtime: { Gossip.Phases: var phases, Settings.Aggregation.Least: > 1 and var least } })
            return;
        foreach (var (index, w) in period.Index().TakeWhile(graph => graph.Index < (long)setup.Experiment.Rounds * phases))
        {
            var node = Enumerable.Range(0, w.Nodes).MinBy(w.InDegree);
            if (w.Row(node).Count >= least)
                continue;
            setup.Experiment.LaterRules.Reject(
                $"aggregation: this rule needs at least {least} models at every node, but node {node} has {w.Row(node).Count}, including "
                + $"its own{(period.Count > 1 ? $", in W[{index}]" : "")}; use a denser topology, or a rule such as median.");
            return;
        }
    }

    /// <summary>Who is linked, where a model walks along the links or nodes exchange in pairs; else null.</summary>
    public static Graph? LinksOf(Experiment experiment, int clients)
    {
        if (experiment.Topology is null || (experiment.IsDecentralised && !AlgorithmSetup.EntryOf(experiment).IsAsynchronous))
            return null;
        var mixing = MixingOf(experiment, clients, mixings: 1);
        var graph = Graph.From(mixing.First);
        graph.Conversions = mixing.Conversions;
        return graph;
    }

    /// <summary>The setup with the schedule of nodes that do not wait for each other, where the algorithm has such nodes.</summary>
    public static RunSetup WithExchanges(RunSetup setup)
    {
        var (entry, graph) = (AlgorithmSetup.EntryOf(setup.Experiment), setup.Problem.Graph);
        if (!entry.IsAsynchronous || graph is null)
            return setup;
        int[][] neighbours = [.. Enumerable.Range(0, graph.Nodes).Select(node => graph.Neighbours(node).ToArray())];
        var events = setup.Experiment.Algorithm.Options.IntegerOrNull("events_per_round") ?? graph.Nodes;
        var rate = entry.ExchangeRate?.Invoke(graph);
        return setup with { NewExchanges = New, Participation = new ExchangeParticipation(New()) };

        ExchangeSchedule New() => new(neighbours, new(setup.Seed), events)
        {
            Times = setup.Time?.Times,
            MessageBytes = setup.Problem.ModelBytes,
            ExchangeRate = rate,
        };
    }
}
