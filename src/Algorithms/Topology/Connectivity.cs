namespace Starling.Algorithms.Topology;

/// <summary>
/// How fast nodes agree that exchange in pairs, each edge equally often, as DADAO measures it. Lap is Σ (e_i − e_j)(e_i − e_j)ᵀ over the
/// edges E.
/// </summary>
/// <param name="Chi1">χ₁ = |E|/λ₂(Lap).</param>
/// <param name="Chi2">χ₂ = ½|E| times the largest effective resistance of an edge.</param>
internal sealed record Connectivity(double Chi1, double Chi2)
{
    private const int MostNodes = 1000;

    /// <summary>Exchanges per second that the whole graph needs beside one step per second of each node, λ = √(2χ₁χ₂).</summary>
    public double Rate => Math.Sqrt(2 * Chi1 * Chi2);

    /// <summary>That of a connected graph.</summary>
    /// <exception cref="InputException">It has more than 1,000 nodes.</exception>
    public static Connectivity From(Graph graph)
    {
        if (graph.Nodes > MostNodes)
        {
            throw new InputException(
                $"topology: {graph.Nodes} nodes are too many to compute the exchange rate; use at most {MostNodes} nodes.");
        }

        var edges = graph.Edges.Count;
        return new(edges / SlowestRate(graph), 0.5 * edges * LargestResistance(graph));
    }

    // λ₂(Lap) = c(1 − λ(I − Lap/c)), where a power of two makes the weights exact in float32.
    private static double SlowestRate(Graph graph)
    {
        var c = 2.0;
        while (c < 2 * Enumerable.Range(0, graph.Nodes).Max(node => graph.Neighbours(node).Count))
            c *= 2;
        var rows = Enumerable.Range(0, graph.Nodes).Select(i => graph.Neighbours(i).Select(j => new Edge(j, (float)(1 / c)))
            .Append(new(i, (float)(1 - (graph.Neighbours(i).Count / c)))).OrderBy(edge => edge.From).ToArray());
        return c * (1 - Spectrum.Lambda([new MixingMatrix([.. rows])]));
    }

    // G_ii + G_jj − 2G_ij of an edge (i, j), G = (Lap + 11ᵀ/N)⁻¹.
    private static double LargestResistance(Graph graph)
    {
        var n = graph.Nodes;
        double[][] laplacian = [.. Enumerable.Range(0, n).Select(_ => Enumerable.Repeat(1.0 / n, n).ToArray())];
        for (var i = 0; i < n; i++)
        {
            laplacian[i][i] += graph.Neighbours(i).Count;
            foreach (var j in graph.Neighbours(i))
                laplacian[i][j]--;
        }

        var factors = new Cholesky(laplacian);
        double[][] inverse = [.. Enumerable.Range(0, n).Select(i =>
        {
            var unit = new double[n];
            unit[i] = 1;
            return factors.Solve(unit);
        })];
        return graph.Edges.Max(edge => inverse[edge.A][edge.A] + inverse[edge.B][edge.B] - (2 * inverse[edge.A][edge.B]));
    }
}
