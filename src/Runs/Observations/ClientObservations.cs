using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Observations;

/// <summary>Who took part, and whether nodes agree.</summary>
internal static class ClientObservations
{
    private const int Listed = 5;

    // Below it, chance alone makes some clients come much more often than others.
    private const int RoundsEach = 5;

    // Distances scatter by less than a tenth from one part of a run to another.
    private const double Shrunk = 0.9;

    // Two percentage points: less is within the error of small test sets.
    private const double Behind = 0.02;

    private const double LeastPushWeight = 0.001;

    // With these, updates of clients that come rarely count as much.
    private static readonly string[] _madeForIt = ["fedau", "mifa"];

    /// <summary>The data of some clients were never used.</summary>
    public static Observation NeverTookPart { get; } = new("never_took_part", run =>
    {
        // Where there were fewer places than clients, it follows from the file; and the rounds that are left may still reach all.
        if (run.IsRunning || Places(run) < run.Clients || AlgorithmFacts.UsesCoding(run.Experiment))
            return null;

        // The server has its own finding on sites that were selected.
        var sites = run.SiteUpdates.Select(site => site.Client).ToHashSet();
        int[] absent = [.. Enumerable.Range(0, run.Clients).Where(client => run.Totals.Of(client).Rounds == 0 && !sites.Contains(client))];
        return absent.All(run.IsSampledAtRandom) ? null
            : $"{Names(absent, run.Clients)} never participated, so the model learned nothing from "
                + $"{(absent.Length == 1 ? "its" : "their")} data."
                + ToReachAll(run.Experiment);
    });

    /// <summary>Rounds in which nothing was learned.</summary>
    public static Observation EmptyRounds { get; } = new("empty_rounds", run =>
    {
        // One in twenty: fewer cost less than a longer run does.
        var empty = run.Records.Count(r => r.Participants == 0 && !SecureObservations.IsVoid(r));
        return empty == 0 || 20 * empty < run.Records.Count ? null
            : $"{empty} of {run.Records.Count} rounds had no participants and left the model unchanged."
                + (run.Experiment.Schedule is { Kind: "periodic" } ? " Increase schedule.every to give clients more time." : "");
    });

    /// <summary>A fifth of the clients, or fewer, sent half of all updates.</summary>
    public static Observation FewDidMost { get; } = new("few_did_most", run =>
    {
        var places = Places(run);
        if (places < (long)RoundsEach * run.Clients || _madeForIt.Contains(run.Experiment.Algorithm.Name)
            || run.Experiment.Algorithm.Options["weighting"] is "inverse_probability")
            return null;

        // A selection policy prefers some clients on purpose, and a code recovers the gradients of the others.
        if (run.SelectsByReports || AlgorithmFacts.UsesCoding(run.Experiment))
            return null;
        var (few, sent) = (0, 0L);
        foreach (var rounds in run.Totals.Participants.Select(client => run.Totals.Of(client).Rounds).OrderDescending())
        {
            if (2 * sent >= places)
                break;
            (few, sent) = (few + 1, sent + rounds);
        }

        return 5 * few > run.Clients ? null
            : $"At least half of all updates came from {few} of the {run.Clients} clients, so the model may fit the other clients' data "
                + "less well. Algorithms such as fedau correct this bias.";
    });

    /// <summary>The models of nodes do not come closer, and are worse for it.</summary>
    public static Observation NodesStayApart { get; } = new("nodes_stay_apart", run =>
        run.Mixing is { IsIsolated: false } && Trend.FromRecords(run.Records, r => r.ConsensusDistance) is { } distance
        && distance.Last >= Shrunk * distance.Middle
        && run.Records[^1] is { MeanNodeAccuracy: { } own, TestAccuracy: { } common } && own <= common - Behind
            ? $"The nodes are not reaching consensus: their mean test accuracy is {Percent(own)}, but their averaged model reaches "
                + $"{Percent(common)}.{AdviseOnConsensus(run)}"
            : null);

    /// <summary>A push-sum weight became so small that its node's steps were more than a thousand times the learning rate.</summary>
    public static Observation DrainedWeights { get; } = new("drained_weights", run =>
        run.Records.MinBy(r => r.ExtraOf(NetworkColumns.MinPushWeight.Name)) is { } worst
        && worst.ExtraOf(NetworkColumns.MinPushWeight.Name) is < LeastPushWeight and var weight
            ? $"A node's push-sum weight fell to {Number(weight, 2)} in round {worst.Round}. Its learning rate is divided by that weight, "
                + "so the result may be unreliable. Use a graph in which every node receives more, or shorten the nodes' absences."
            : null);

    private static string ToReachAll(Experiment experiment) => experiment switch
    {
        { Devices: not null, Schedule: not null } => " See the columns late and lost in clients.csv.",
        { Schedule: not null } or { HasExternalClients: true } => "",
        { BuiltIn.Participation: "trace" } => " This is determined by the trace in the participation section.",
        _ => " Use more rounds, or more participants per round, to reach every client.",
    };

    private static string Closer(TopologyReport graph) => graph switch
    {
        { Fixed: false } or { IsDoublyStochastic: false } => " A denser graph improves consensus.",
        { SpectralGap: > 0.99 } => "",
        _ => $" A denser graph improves consensus: the spectral gap is {Number(graph.SpectralGap, 2)}, compared with 1 "
            + "for a complete graph.",
    };

    private static long Places(ObservedRun run) => run.Records.Sum(r => (long)r.Participants);

    private static string Names(int[] clients, int of) => clients.Length switch
    {
        1 => $"Client {clients[0]}",
        <= Listed => $"Clients {string.Join(", ", clients[..^1])} and {clients[^1]}",
        _ => $"{clients.Length} of {of} clients ({string.Join(", ", clients[..Listed])}, …)",
    };

    private static string AdviseOnConsensus(ObservedRun run) =>
        run.HasFewActiveEdges ? " Let more nodes participate in each round." : Closer(TopologyReport.Of(run.Mixing!));
}
