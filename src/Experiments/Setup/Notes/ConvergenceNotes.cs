using Starling.Algorithms.Distributed;
using Starling.Algorithms.Federated;
using Starling.Algorithms.Numerics;

namespace Starling.Experiments.Setup.Notes;

/// <summary>Notes on combinations that follow their published rules, but keep an algorithm from minimising its objective.</summary>
internal static class ConvergenceNotes
{
    private const double MinWeight = 0.9, MinActiveEdges = 0.5, MinEpsilon = 1e-6, MinStep = 0.5;
    private const int SampledRounds = 50;

    public static IEnumerable<RunFinding> Collect(RunSetup setup) =>
    [
        .. RunFinding.CreateNotes(Instabilities.DescribeStrongDecay(setup.Experiment, setup.Local)),
        .. RunFinding.CreateNotes(Instabilities.DescribeZeroRate(setup.Experiment, setup.Local)),
        .. RunFinding.CreateAll(Severities.Warning, "bias", ListBiases(setup)),
        .. RunFinding.CreateNotes(CheckFrozenMoment(setup)),
    ];

    /// <summary>Returns the notes that also hold for a run that looks healthy.</summary>
    private static IEnumerable<string> ListBiases(RunSetup setup)
    {
        string?[] notes =
        [
            CheckStaleness(setup), CheckEdgeServers(setup), CheckSampledGossip(setup), CheckActiveDuals(setup), CheckRareClients(setup),
            setup.Mixing is { PreservesAverage: false } mixing ? $"topology: {TopologyReport.Of(mixing).Note}" : null,
        ];
        return notes.OfType<string>();
    }

    /// <summary>Returns a note if sampling leaves most edges of the graph unused, or null.</summary>
    public static string? CheckSampledGossip(RunSetup setup)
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
        if (!new RunFacts(setup).WeighsStaleUpdates || !(isFedAu || setup.NeedsProbabilities))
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

    // An interval that ends after at most K rounds has the mean (1 − (1 − p)^K)/p, so a client counts with 1 − (1 − p)^K of its weight.
    private static string? CheckRareClients(RunSetup setup)
    {
        var algorithm = setup.Experiment.Algorithm;
        if (setup.Experiment.BuiltIn.Algorithm != FedAu.Entry.Name || setup.DeclaredShare(0) is null)
            return null;
        var cutoff = algorithm.Options.IntegerOrNull("interval_cutoff");
        var longest = cutoff ?? setup.Experiment.Rounds;
        var probabilities = Enumerable.Range(0, setup.Clients).CountBy(setup.Participation.Probability);
        var share = probabilities.Sum(same => same.Value * (1 - PortableMath.Pow(1 - same.Key, longest))) / setup.Clients;
        if (share is not (> 0 and < MinStep) || share * algorithm.Options.Number("server_learning_rate") >= MinStep)
            return null;
        var steps = string.Create(CultureInfo.InvariantCulture, $"fedau's updates count with only {100 * share:G2} % of their weight");
        if (cutoff is null)
        {
            return $"algorithm.interval_cutoff: most clients are absent in all {longest} rounds, so {steps} even without a cut-off; "
                + "select more clients per round, or raise rounds";
        }

        return $"algorithm.interval_cutoff: most absences last longer than {cutoff} rounds, so {steps}, and it corrects little bias; "
            + $"select more clients per round, or set algorithm.server_learning_rate to about {1 / share:0}";
    }

    private static string? CheckActiveDuals(RunSetup setup)
    {
        var algorithm = setup.Experiment.Algorithm;
        if (setup.Experiment.BuiltIn.Algorithm != FedSpeed.Entry.Name || algorithm.Options["dual_average"] is not "active")
            return null;
        if (setup.Local.RateAt(setup.Experiment.Rounds) < setup.Local.LearningRate || RoundSizes.Predict(setup).Least >= setup.Clients)
            return null;
        return "algorithm.dual_average: with active, partial participation and a constant learning rate, fedspeed does not converge; "
            + "use all, as the authors' code does";
    }

    // The activations of a plug-in's model are not known, so any model with more than one layer counts.
    private static string? CheckFrozenMoment(RunSetup setup)
    {
        var experiment = setup.Experiment;
        if (experiment.BuiltIn.Algorithm != OneBitAdam.Entry.Name || AlgorithmFacts.WarmUp(experiment) >= experiment.Rounds)
            return null;
        var hasHiddenLayer = setup.Problem.Layout.Slots.Count(slot => slot.Shape.Count > 1) > 1 && !setup.Data.Train.IsText;
        if (!hasHiddenLayer || experiment.Algorithm.Options.Number("epsilon") >= MinEpsilon)
            return null;
        return "algorithm.epsilon: in a ReLU network, units that are inactive during the warm-up take very large steps after it, so "
            + "training may diverge; use 0.001";
    }
}
