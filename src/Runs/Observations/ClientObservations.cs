using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Observations;

/// <summary>Who took part.</summary>
internal static class ClientObservations
{
    private const int Listed = 5;

    private const double LeastPushWeight = 0.001;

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

    private static long Places(ObservedRun run) => run.Records.Sum(r => (long)r.Participants);

    private static string Names(int[] clients, int of) => clients.Length switch
    {
        1 => $"Client {clients[0]}",
        <= Listed => $"Clients {string.Join(", ", clients[..^1])} and {clients[^1]}",
        _ => $"{clients.Length} of {of} clients ({string.Join(", ", clients[..Listed])}, …)",
    };
}
