namespace Starling.Algorithms.Topology;

/// <summary>Decides which client sits on which node. Clients keep their data and their numbers, and the graph is renumbered.</summary>
internal static class NodePlacement
{
    public const string Key = "topology.placement";
    public const string Index = "index", Random = "random", Clustered = "clustered", Mixed = "mixed", Hubs = "hubs", Leaves = "leaves";

    public static Option Option { get; } = new(
        "placement", OptionKind.Word,
        "Which client sits on which node: client i on node i (index), at random, with similar or different labels on neighbours "
            + "(clustered, mixed), or in the order of falling or rising degree (hubs, leaves).")
    {
        Words = [Index, Random, Clustered, Mixed, Hubs, Leaves],
        DefaultText = Index,
        IsLater = true,
        Validate = Validate,
    };

    /// <summary>Whether a plug-in's topology has its own option of this name, which then keeps its meaning.</summary>
    public static bool IsShadowedBy(Kind kind) => kind.Options.Any(option => option.Name == Option.Name);

    /// <summary>Returns the graph with the numbers of the clients in place of those of the nodes.</summary>
    /// <exception cref="InputException">The placement is not defined for this graph or this data.</exception>
    public static MixingSchedule Apply(string placement, MixingSchedule graph, Nodes nodes)
    {
        if (placement == Index)
            return graph;
        if (placement != Random && graph.IsResampled)
            throw new InputException($"{Key}: {placement} needs a fixed graph or a cycle, but this graph is resampled; use random.");

        var random = nodes.Key.Stream(Purpose.Placement);
        var clientAt = random.NextPermutation(nodes.Count);
        if (placement is Hubs or Leaves)
            clientAt = RankByDegree(graph, clientAt, isDescending: placement == Hubs);
        if (placement is Clustered or Mixed)
            CreateSearch(placement, graph, nodes, clientAt).SwapClients(isMaximised: placement == Clustered, random);
        return graph.Renumber(clientAt);
    }

    private static void Validate(Validation v)
    {
        var placement = v.Get<string>(Key);
        if (v.IsSet("topology.match"))
            v.Reject(Key, "topology.match: names already assigns the clients to the nodes; remove one of the two keys");
        if (placement != Index && v.Get<string>("network.kind") == "edges")
            v.Reject(Key, "this renumbers the graph, so that it no longer fits the links of network.kind: edges; use index");
        if (placement is Clustered or Mixed)
            v.Declare(Trait.ClientData.Needed.WithRemedy("use random"), Trait.ClassLabels.Needed.WithRemedy("use random"));
    }

    private static int[] RankByDegree(MixingSchedule graph, int[] tieOrder, bool isDescending)
    {
        var sign = isDescending ? -1 : 1;
        var ranks = new int[tieOrder.Length];
        foreach (var (rank, node) in tieOrder.OrderBy(node => sign * graph.AverageDegree(node)).Index())
            ranks[node] = rank;
        return ranks;
    }

    private static PlacementSearch CreateSearch(string placement, MixingSchedule graph, Nodes nodes, int[] clientAt)
    {
        if (nodes.ClassCounts is not { } countClasses)
            throw new InputException($"{Key}: {placement} needs the clients' class labels, but there are none here; use random.");
        var entries = graph.Period.Sum(w => w.Entries);
        var classes = countClasses(0).Count;
        if (entries * classes > PlacementSearch.MaxSize)
        {
            throw new InputException(
                $"{Key}: the search for {placement} would take minutes with {entries} mixing weights and {classes} classes; "
                + "use random, or a graph with fewer edges.");
        }

        return new(graph.Period, LabelMixing.ListDeviations(nodes.Count, countClasses), clientAt);
    }
}
