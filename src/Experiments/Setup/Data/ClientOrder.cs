namespace Starling.Experiments.Setup.Data;

/// <summary>
/// The order in which widths and groups are assigned to clients in turn. It is shuffled if a client's data also follows from its index,
/// because the two would otherwise coincide with every seed.
/// </summary>
internal static class ClientOrder
{
    /// <summary>Whether the groups need a shuffled order.</summary>
    public static bool AreGroupsConfounded(Experiment experiment) => experiment.Data.Groups is not null && IsPartitionByIndex(experiment);

    /// <summary>Whether the widths need a shuffled order.</summary>
    public static bool AreWidthsConfounded(Experiment experiment, int clients) =>
        AlgorithmFacts.RepeatsWidths(experiment, clients) && (IsPartitionByIndex(experiment) || experiment.Data.Groups is not null);

    /// <summary>Returns each client's position in the order for groups, shape (N), or null if it is the client's index.</summary>
    public static int[]? ShuffleForGroups(Experiment experiment, int clients) =>
        AreGroupsConfounded(experiment) && experiment.Rules.Has(Rule.ShuffledGroups) ? Draw(experiment, clients, Purpose.Groups) : null;

    /// <summary>Returns each client's position in the order for widths, shape (N), or null if it is the client's index.</summary>
    public static int[]? ShuffleForWidths(Experiment experiment, int clients) =>
        AreWidthsConfounded(experiment, clients) && experiment.Rules.Has(Rule.ShuffledWidths)
            ? Draw(experiment, clients, Purpose.Widths)
            : null;

    private static bool IsPartitionByIndex(Experiment experiment) =>
        experiment.Data.Partition?.Kind is { } kind && (kind == PathologicalPartition.Kind.Name || kind == FeatureNoisePartition.Kind.Name);

    private static int[] Draw(Experiment experiment, int clients, Purpose purpose) =>
        new RandomKey(experiment.Seed).Stream(purpose).NextPermutation(clients);
}
