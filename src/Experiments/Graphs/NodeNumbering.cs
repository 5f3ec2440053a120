namespace Starling.Experiments.Graphs;

/// <summary>Assigns the nodes of a graph file to clients.</summary>
/// <param name="order">The node IDs in the order of the clients, or null to assign them by position.</param>
internal sealed class NodeNumbering(ParsedGraph graph, string[]? order = null)
{
    private const int MaxListed = 5;

    private readonly string[] _ids = order ?? graph.ListNodes();

    /// <summary>Assigns each node to the client of its name.</summary>
    /// <exception cref="InputException">A name has no partner.</exception>
    public static NodeNumbering MatchNames(ParsedGraph graph, IReadOnlyList<string> clients, int clientCount)
    {
        var ids = graph.ListNodes();
        var labels = Array.ConvertAll(ids, id => graph.Labels.GetValueOrDefault(id, id));
        return new(graph, Array.ConvertAll(NodeMatching.MatchNames(graph.Path, labels, clients, clientCount), position => ids[position]));
    }

    /// <summary>Returns the edges between client numbers, without self-loops.</summary>
    /// <param name="isDirected">Whether the experiment takes each edge as one-way.</param>
    /// <exception cref="InputException">The file has another number of nodes, or one-way edges that would be lost.</exception>
    public List<NumberedEdge> NumberEdges(int clients, bool isDirected)
    {
        CheckCount(clients);
        if (!isDirected)
            RequireSymmetry();
        var numbers = _ids.Index().ToDictionary(node => node.Item, node => node.Index);
        var edges = new List<NumberedEdge>();
        foreach (var edge in graph.Edges.Where(edge => edge.Source != edge.Target))
        {
            edges.Add(new(edge.Line, edge.Graph, numbers[edge.Source], numbers[edge.Target]));
            if (isDirected && edge.IsDirected == false)
                edges.Add(new(edge.Line, edge.Graph, numbers[edge.Target], numbers[edge.Source]));
        }

        return edges;
    }

    /// <summary>Says how the nodes are numbered, and what is ignored. Returns null if the file has only the clients' numbers.</summary>
    public string? Describe()
    {
        var note = "";
        if (ListNames() is { } labels)
        {
            var listed = labels.Take(MaxListed).Select((label, client) => $"{client} is {ParsedGraph.Quote(label)}");
            note += $", numbered from 0: {string.Join(", ", listed)}{(labels.Length > MaxListed ? " and so on" : "")}";
        }

        note += DescribeSimilar();
        if (graph.HasAttributes)
            note += ". Edge weights and other attributes are ignored; to set mixing weights, use kind: matrix";
        if (graph.Edges.Count(edge => edge.Source == edge.Target) is > 0 and var loops)
            note += $". Self-loops are ignored ({loops})";
        return note == "" ? null : $"topology: {Path.GetFileName(graph.Path)} has {_ids.Length} nodes{note}.";
    }

    /// <summary>Returns the name of each client's node, or null if the names are the clients' numbers.</summary>
    public string[]? ListNames()
    {
        var labels = Array.ConvertAll(_ids, id => graph.Labels.GetValueOrDefault(id, id));
        return labels.Index().Any(node => node.Item != $"{node.Index}") ? labels : null;
    }

    private string DescribeSimilar() => graph.Labels.Count == 0 && Names.FindAlike(_ids) is var (first, second)
        ? $". {ParsedGraph.Quote(first)} and {ParsedGraph.Quote(second)} count as two nodes"
        : "";

    private void CheckCount(int clients)
    {
        if (_ids.Length == clients)
            return;
        var problem = $"the file has {_ids.Length} nodes, not {clients}; correct it, or set data.clients or --nodes to {_ids.Length}";
        if (_ids[0] == "0" && ParsedGraph.ParseInteger(_ids[^1]) >= Math.Max(clients, _ids.Length) && graph.Labels.Count == 0)
        {
            var edge = graph.Edges.Find(edge => edge.Source == _ids[^1] || edge.Target == _ids[^1]);
            throw graph.CreateError(edge.Line, $"there is no node {_ids[^1]} among the clients, and {problem}");
        }

        throw new InputException($"{graph.Path}: {problem}{DescribeSimilar()}.");
    }

    private void RequireSymmetry()
    {
        var pairs = graph.Edges.Select(edge => (edge.Source, edge.Target)).ToHashSet();
        var index = graph.Edges.FindIndex(edge => edge.IsDirected == true && !pairs.Contains((edge.Target, edge.Source)));
        if (index >= 0)
        {
            throw graph.CreateError(
                graph.Edges[index].Line, "this edge is one-way; set topology.directed: true, or declare the graph undirected in the file");
        }
    }
}
