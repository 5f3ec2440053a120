namespace Starling.Algorithms.Topology;

/// <summary>The graphs that follow from the number of nodes alone.</summary>
internal static class FixedGraphs
{
    /// <summary>i ± 1; two nodes are joined once.</summary>
    public static Kind<MixingSchedule, Nodes> Ring { get; } =
        new("ring", "A ring: every node has two neighbours.", [], (_, nodes) => nodes.Joined(Circulant(nodes.Count, [1])));

    /// <summary>Two-dimensional, four neighbours, without wrapping.</summary>
    public static Kind<MixingSchedule, Nodes> Grid { get; } =
        new("grid", "A rectangular grid.", [], (_, nodes) => nodes.Joined(Lattice(nodes.Count, wraps: false)));

    /// <summary>Two-dimensional, four neighbours, wrapping.</summary>
    public static Kind<MixingSchedule, Nodes> Torus { get; } =
        new(
            "torus",
            "A rectangular grid that wraps around at its borders.", [], (_, nodes) => nodes.Joined(Lattice(nodes.Count, wraps: true)));

    /// <summary>Node i hears i + 2^p for all p below log₂ N.</summary>
    public static Kind<MixingSchedule, Nodes> Exponential { get; } = new(
        "exponential",
        "The exponential graph: node i receives from the nodes i + 2^p.",
        [Option.Flag("symmetric", false, "Whether reverse edges are added.")],
        (o, nodes) => o.Flag("symmetric")
            ? nodes.Joined(Circulant(nodes.Count, Powers(nodes.Count)))
            : MixingSchedule.Fixed(Directed(nodes.Count, Powers(nodes.Count))));

    /// <summary>Node i hears i + 2^p, with another p in every mixing.</summary>
    public static Kind<MixingSchedule, Nodes> OnePeerExponential { get; } = new(
        "one-peer-exponential",
        "The exponential graph with one edge per node at a time, advancing with every gossip step.",
        [],
        (_, nodes) => MixingSchedule.Cycle([.. Powers(nodes.Count).Select(power => Directed(nodes.Count, [power]))], nodes.Mixings))
    { Traits = [Trait.FixedGraph.RuledOut("changes it").WithRemedy("use a fixed kind, such as exponential")] };

    /// <summary>Everybody hears everybody.</summary>
    public static Kind<MixingSchedule, Nodes> Complete { get; } = new(
        "complete", "Every node is connected to every other node.", [], (_, nodes) =>
    {
        nodes.Require(edges: nodes.Count * (nodes.Count - 1L) / 2);
        return nodes.Joined(Enumerable.Range(0, nodes.Count).SelectMany(i => Enumerable.Range(0, i).Select(j => (i, j))));
    });

    /// <summary>Node 0 in the middle.</summary>
    public static Kind<MixingSchedule, Nodes> Star { get; } =
        new(
            "star",
            "Every other node is connected to node 0.",
            [], (_, nodes) => nodes.Joined(Enumerable.Range(1, nodes.Count - 1).Select(i => (0, i))));

    /// <summary>The baseline without communication.</summary>
    public static Kind<MixingSchedule, Nodes> Isolated { get; } = new(
        "isolated", "No edges: every node trains alone.", [], (_, nodes) => MixingSchedule.Fixed(new Graph(nodes.Count, []).Metropolis()))
    { Traits = [Trait.Edges.RuledOut("has none").WithRemedy("use a connected graph, such as ring")] };

    /// <summary>i ± each offset.</summary>
    internal static IEnumerable<(int A, int B)> Circulant(int nodes, IReadOnlyList<int> offsets) =>
        Enumerable.Range(0, nodes).SelectMany(i => offsets.Select(offset => (i, (i + offset) % nodes)));

    // Rows and columns, the most nearly square ones that give all nodes; node r·columns + c is at (r, c).
    private static IEnumerable<(int A, int B)> Lattice(int nodes, bool wraps)
    {
        var rows = (int)Math.Sqrt(nodes);
        while (nodes % rows != 0)
            rows--;
        if (rows == 1)
            throw new InputException(
                $"topology: {nodes} nodes cannot form a rectangle with at least two rows; use a number that is not prime, or kind: ring.");
        var columns = nodes / rows;
        return Enumerable.Range(0, nodes).SelectMany(i => Ahead(i / columns, i % columns));

        IEnumerable<(int, int)> Ahead(int r, int c)
        {
            var node = (r * columns) + c;
            if (wraps || c + 1 < columns)
                yield return (node, (r * columns) + ((c + 1) % columns));
            if (wraps || r + 1 < rows)
                yield return (node, ((r + 1) % rows * columns) + c);
        }
    }

    // 1, 2, 4, … below N: ⌈log₂ N⌉ numbers.
    private static int[] Powers(int nodes)
    {
        var powers = new List<int>();
        for (var power = 1; power < nodes; power *= 2)
            powers.Add(power);
        return [.. powers];
    }

    // Node i hears itself and i + each offset, all with the same weight: doubly stochastic, not symmetric.
    private static MixingMatrix Directed(int nodes, int[] offsets)
    {
        var weight = (float)(1.0 / (offsets.Length + 1));
        return new([.. Enumerable.Range(0, nodes).Select(i =>
            offsets.Append(0).Select(offset => (i + offset) % nodes).Order().Select(from => new Edge(from, weight)).ToArray())]);
    }
}
