namespace Starling.Algorithms.Topology;

/// <summary>
/// Builds a cycle of P ≥ 1 mixing matrices from edges or weights. A single graph need not be connected, but the union of
/// all must be strongly connected.
/// </summary>
internal static class GraphSequence
{
    private const long MostRows = 1 << 24;

    /// <summary>The largest P for a number of nodes.</summary>
    public static int MostGraphs(int nodes) => (int)(MostRows / nodes);

    /// <summary>Creates the cycle from lists of edges.</summary>
    /// <param name="graphs">The edges (sender, receiver) of each graph, between distinct nodes. Duplicates are ignored.</param>
    /// <param name="isDirected">If false, edges go both ways and get Metropolis weights.</param>
    /// <exception cref="InputException">The union is not strongly connected.</exception>
    public static MixingSchedule FromEdges(Nodes nodes, IEnumerable<IEnumerable<(int A, int B)>> graphs, bool isDirected)
    {
        var empty = new Graph(nodes.Count, []).Metropolis();
        return Cycle(
            nodes,
            [.. graphs.Select(edges => !edges.Any() ? empty
                : isDirected ? Directed(nodes.Count, edges) : new Graph(nodes.Count, edges).Metropolis())],
            "edges");
    }

    /// <summary>Creates the cycle from dense matrices, which are not renormalised. All their rows or all their columns sum to 1.</summary>
    /// <param name="w">The matrices, shape (P, N, N), row-major.</param>
    /// <exception cref="InputException">A matrix is invalid, or the union is not strongly connected.</exception>
    public static MixingSchedule FromWeights(Nodes nodes, ReadOnlyMemory<float> w)
    {
        var size = nodes.Count * nodes.Count;
        var matrices = new MixingMatrix[w.Length / size];
        string[] columnFaults = [];
        string? unbalanced = null;
        for (var p = 0; p < matrices.Length; p++)
        {
            var name = matrices.Length == 1 ? "W" : $"W[{p}]";
            matrices[p] = MatrixCheck.Read(w.Slice(p * size, size), nodes.Count, name);
            if (columnFaults.Length == 0)
                columnFaults = MatrixCheck.CheckColumns(w.Slice(p * size, size), nodes.Count, name);
            if (matrices[p].FirstUnbalancedRow() is var (row, sum))
                unbalanced ??= $"Alternatively, all rows must sum to 1, but row {row} of {name} sums to {sum:G8}.";
        }

        if (columnFaults.Length > 0 && unbalanced is not null)
            throw new InputException([.. columnFaults, unbalanced]);
        var cycle = Cycle(nodes, matrices, "positive entries");
        cycle.ColumnFault = columnFaults.FirstOrDefault();
        return cycle;
    }

    // A sender gives 1/(out-degree + 1) to itself and to each receiver.
    private static MixingMatrix Directed(int nodes, IEnumerable<(int A, int B)> edges)
    {
        var receivers = edges.Distinct().ToLookup(edge => edge.A, edge => edge.B);
        var rows = Enumerable.Range(0, nodes).Select(_ => new List<Edge>()).ToArray();
        for (var sender = 0; sender < nodes; sender++)
        {
            var edge = new Edge(sender, (float)(1.0 / (receivers[sender].Count() + 1)));
            foreach (var receiver in receivers[sender].Append(sender))
                rows[receiver].Add(edge);
        }

        return new([.. rows.Select(row => row.ToArray())]);
    }

    /// <summary>Names two nodes without a path in the union of some graphs, or returns null if it is strongly connected.</summary>
    public static string? FindMissingPath(IReadOnlyList<MixingMatrix> graphs)
    {
        var distinct = graphs.Distinct().ToArray();
        var nodes = distinct[0].Nodes;
        if (Graph.FirstUnreached(nodes, node => distinct.SelectMany(w => w.Column(node).Select(entry => entry.To))) is { } to)
            return $"from node 0 to node {to}";
        if (Graph.FirstUnreached(nodes, node => distinct.SelectMany(w => w.Row(node).Select(edge => edge.From))) is { } from)
            return $"from node {from} to node 0";
        return null;
    }

    private static MixingSchedule Cycle(Nodes nodes, MixingMatrix[] period, string links)
    {
        var path = FindMissingPath(period);
        return path is null
            ? MixingSchedule.Cycle(period, nodes.Mixings)
            : throw new InputException(
                $"topology: {(period.Length == 1 ? "the graph" : $"the union of the {period.Length} graphs")} is not connected: there is "
                + $"no path {path}. Add {links} until every node can reach every other.");
    }
}
