namespace Starling.Experiments.Graphs;

/// <summary>Pairs the named nodes of a graph file with the clients of the same names.</summary>
internal static class NodeMatching
{
    public const string ByNames = "names";

    // A client's file may be compressed, as in north.csv.gz.
    private static readonly string[] _extensions = [".csv", ".tsv", ".txt", ".parquet", ".pq", ".npz", ".json", ".gz", ".bz2"];

    public static Option Option { get; } = Option.Choice(
        "match", "position",
        "How nodes are assigned to clients: by their position, or by their names, which are those of files without the extension.",
        "position", ByNames) with
    {
        IsLater = true,
    };

    /// <summary>Returns the position of each client's node.</summary>
    /// <param name="path">The graph file, for errors.</param>
    /// <exception cref="InputException">A node or a client has no partner.</exception>
    public static int[] MatchNames(string path, IReadOnlyList<string> nodes, IReadOnlyList<string> clients, int clientCount)
    {
        if (clients.Count < clientCount)
        {
            throw new InputException(
                $"{path}: topology.match: names needs a name for each client, as a directory of files or a partition by a column gives "
                + "them; use such data, or remove the key.");
        }

        var positions = FindPartners(nodes, clients);
        string[] leftNodes = [.. Enumerable.Range(0, nodes.Count).Except(positions).Select(node => nodes[node])];
        string[] leftClients = [.. clients.Where((_, client) => positions[client] < 0)];
        if (leftNodes.Length + leftClients.Length == 0)
            return positions;
        throw new InputException(
            $"{path}: topology.match: names finds no partner for some names. Nodes: {ListNames(leftNodes)}. Clients: "
            + $"{ListNames(leftClients)}. Give each node the name of one client.");
    }

    /// <summary>Returns a warning if nodes and clients have the same names in different orders, and otherwise null.</summary>
    public static string? DescribeMismatch(IReadOnlyList<string> nodes, IReadOnlyList<string> clients)
    {
        var positions = FindPartners(nodes, clients);
        if (nodes.Count != clients.Count || positions.Contains(-1))
            return null;
        var wrong = Enumerable.Range(0, clients.Count).FirstOrDefault(client => positions[client] != client, -1);
        return wrong < 0
            ? null
            : $"topology: the nodes have the clients' names in another order, so the client {ParsedGraph.Quote(clients[wrong])} is the "
                + $"node {ParsedGraph.Quote(nodes[wrong])}; set topology.match: names";
    }

    // Each node has at most one client, and a client without a node gets -1.
    private static int[] FindPartners(IReadOnlyList<string> nodes, IReadOnlyList<string> clients)
    {
        var free = new Dictionary<string, int>();
        foreach (var (position, name) in nodes.Index())
            free.TryAdd(Names.Composed(name), position);
        return [.. clients.Select(client => TakeNode(free, Names.Composed(client)))];
    }

    private static int TakeNode(Dictionary<string, int> free, string client)
    {
        if (free.Remove(client, out var position))
            return position;
        var extension = Array.Find(_extensions, known => client.EndsWith(known, StringComparison.OrdinalIgnoreCase));
        return extension is null ? -1 : TakeNode(free, client[..^extension.Length]);
    }

    private static string ListNames(string[] names) => names.Length == 0 ? "none" : Names.List(names, "names");
}
