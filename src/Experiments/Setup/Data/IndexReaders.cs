namespace Starling.Experiments.Setup.Data;

/// <summary>The rules behind <see cref="ClientOrder.ListReaders"/>. <c>IndexReaderTests</c> fails if a feature is missing here.</summary>
internal static class IndexReaders
{
    /// <summary>Whether the place of a client in the graph follows from its index.</summary>
    public static bool IsGraphByIndex(Experiment experiment, string placement) => experiment.BuiltIn.Topology switch
    {
        _ when experiment.Topology is null => false,
        "complete" or "random-regular" or "isolated" => false,
        _ when placement is NodePlacement.Hubs or NodePlacement.Leaves => true,
        _ when placement != NodePlacement.Index => false,
        "erdos-renyi" => false,
        "pairs" => experiment.Topology.Options["order"] is not "random",
        _ => experiment.Topology.Options[NodeMatching.Option.Name] is not NodeMatching.ByNames,
    };

    /// <summary>Whether Starling numbers the nodes of a graph in a pattern, which no user has chosen.</summary>
    public static bool HasRegularNumbering(Experiment experiment) => experiment.BuiltIn.Topology switch
    {
        "ring" or "grid" or "torus" or "exponential" or "one-peer-exponential" or "star" or "small-world" => true,
        "pairs" => experiment.Topology!.Options["order"] is "circle",
        _ => false,
    };

    public static bool HasSeveralEdgeServers(Experiment experiment) => experiment.Hierarchy is { } section && section["edge_servers"] switch
    {
        int count => count > 1,
        IReadOnlyList<int> sizes => sizes.Count > 1,
        _ => experiment.Network?.Sites?.Count > 1,
    };

    /// <summary>Returns the keys of the lists with unequal values, and of the files, that have entries for single clients.</summary>
    public static IEnumerable<string> ListTables(Experiment experiment)
    {
        var participation = experiment.Participation.Options;
        var devices = experiment.Devices;
        (string Key, bool Applies)[] tables =
        [
            ("participation.probabilities", HasUnequalValues<double>(participation, "probabilities")),
            ("participation.then.probabilities", HasUnequalValues<double>(participation["then"] as OptionValues, "probabilities")),
            ("participation.target", HasUnequalValues<double>(participation, "target")),
            ("participation.path", experiment.BuiltIn.Participation == "trace"),
            ("local.partial_work.per_client", HasUnequalValues<int>(experiment.Local.PartialWork, "per_client")),
            ("devices.seconds", HasUnequalValues<double>(devices?.Options, "seconds")),
            ("devices.path", devices is { Kind: "durations" or "trace" } && HasClientFile(devices.Options)),
            ("network.path", experiment.Network is { Kind: "edges" or "trace" } network && HasClientFile(network.Options)),
            ("availability.path", experiment.Availability is { Kind: "trace" } availability && HasClientFile(availability.Options)),
            ("schedule.path", experiment.Schedule?.Kind == "trace"),
        ];
        return tables.Where(table => table.Applies).Select(table => table.Key);
    }

    /// <summary>Returns the key that ends a round early, if the updates of the lowest indices arrive first; otherwise null.</summary>
    public static string? FindArrivalKey(Experiment experiment)
    {
        if (experiment.Schedule is not { Kind: "rounds", Options: var options })
            return null;
        var isQueued = experiment.Network?.Server is { Sharing: "fifo" } link && (link.Up ?? link.Down) is not null;

        // A grace period admits all updates that arrive at one instant.
        var splitsTies = HasSimultaneousArrivals(experiment) && options.Nanoseconds("grace") == 0;
        (string Key, bool Applies)[] keys =
        [
            ("schedule.wait_for", options["wait_for"] is not null && (isQueued || splitsTies)),
            ("schedule.tolerate", options["tolerate"] is not null && isQueued),
            ("schedule.over_selection", options.Number("over_selection") > 1 && (isQueued || splitsTies)),
            ("schedule.deadline", options["deadline"] is not null && isQueued),
        ];
        return Array.Find(keys, key => key.Applies).Key;
    }

    /// <summary>Whether all clients finish together, so that each buffer is filled by consecutive clients.</summary>
    public static bool FillsBuffersByIndex(Experiment experiment) =>
        experiment.Schedule is { Kind: "buffered", Options: var options } && options.Integer("size") > 1 && options["concurrency"] is null
        && HasSimultaneousArrivals(experiment);

    private static bool HasSimultaneousArrivals(Experiment experiment) =>
        experiment.Devices is { Kind: "constant" or "profiles" or "durations", Jitter: 0 } devices && devices.Options["path"] is null
        && !HasUnequalValues<double>(devices.Options, "seconds")
        && experiment.Network is null or { Kind: "constant" or "profiles", Jitter: 0 };

    private static bool HasUnequalValues<T>(OptionValues? options, string name) => options?.List<T>(name)?.Distinct().Count() > 1;

    // The entries of a FedScale trace are drawn by the seed.
    private static bool HasClientFile(OptionValues options) => options["path"] is not null && options["format"] is not "fedscale";
}
