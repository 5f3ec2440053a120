namespace Starling.Algorithms.Topology;

/// <summary>Sends the clients' label distributions through the graph, to measure how much of their skew gossip leaves.</summary>
internal static class LabelMixing
{
    // Multiplications, which take a few seconds.
    private const long MaxWork = 1L << 30;

    /// <summary>
    /// Returns each client's label distribution minus the mean of these distributions, shape (N, C). A client without samples has zeros.
    /// </summary>
    public static double[][] ListDeviations(int clients, Func<int, IReadOnlyList<int>> countClasses)
    {
        double[][] shares = [.. Enumerable.Range(0, clients).Select(client => Normalise(countClasses(client)))];
        var known = Array.FindAll(shares, row => row.Sum() > 0);
        for (var c = 0; c < shares[0].Length; c++)
        {
            var mean = known.Sum(row => row[c]) / known.Length;
            foreach (var row in known)
                row[c] -= mean;
        }

        return shares;
    }

    /// <summary>
    /// Returns the nodes' mean total variation distance from the mean distribution after one round's gossip steps, averaged over the
    /// first rounds. Large graphs get fewer rounds, and null if even one would take too long.
    /// </summary>
    /// <param name="graph">Matrices whose rows sum to 1.</param>
    /// <param name="mixings">Gossip steps per round.</param>
    public static double? MeasureDistance(MixingSchedule graph, int mixings, Func<int, IReadOnlyList<int>> countClasses)
    {
        var classes = countClasses(0).Count;
        var affordable = (int)(MaxWork / graph.Period.Max(w => w.Entries) / classes / mixings);
        if (affordable == 0)
            return null;

        // Placing the labels on the nodes spares a renumbered copy of every sampled graph.
        var deviations = ListDeviations(graph.Nodes, node => countClasses(graph.ClientAt?[node] ?? node));
        var rounds = (graph.Unplaced ?? graph).ListFirstRounds(mixings).Take(affordable);
        var distance = rounds.Average(steps => Enumerable.Range(0, classes).Sum(c => SumMixed(steps, deviations, c))) / (2 * graph.Nodes);

        // Rounded weights leave this much on a complete graph.
        return distance < MatrixCheck.Tolerance ? 0 : distance;
    }

    private static double[] Normalise(IReadOnlyList<int> counts)
    {
        double total = Math.Max(1, counts.Sum());
        return [.. counts.Select(count => count / total)];
    }

    private static double SumMixed(MixingMatrix[] steps, double[][] deviations, int label)
    {
        var values = Array.ConvertAll(deviations, row => row[label]);
        var mixed = new double[values.Length];
        foreach (var w in steps)
        {
            w.Apply(values, mixed);
            (values, mixed) = (mixed, values);
        }

        return values.Sum(Math.Abs);
    }
}
