namespace Starling.Algorithms.Topology;

/// <summary>Nodes that meet in pairs, others in every round.</summary>
internal static class Pairs
{
    /// <summary>Each node exchanges with one other.</summary>
    public static Kind<MixingSchedule, Nodes> Kind { get; } = new(
        "pairs",
        "Nodes are matched in pairs, with new pairs in every round.",
        [Option.Choice(
            "order", "random",
            "How pairs are chosen: at random, or round-robin (circle), so that every node meets every other in N − 1 rounds.",
            "random", "circle")],
        (o, nodes) =>
        {
            var n = nodes.Count;
            if (n % 2 != 0)
                throw new InputException($"topology.kind: pairs needs an even number of nodes, not {n}.");
            return o.Text("order") == "circle"
                ? new((round, _) => (round - 1) % (n - 1), r => Matched(n, Circle(n, r)))
                {
                    Period = [.. Enumerable.Range(0, n - 1).Select(r => Matched(n, Circle(n, r)))],
                }
                : MixingSchedule.Resampled(
                    interval: 1, round => Matched(n, Random(n, nodes.Key.AtRound(round))), nodes.Mixings, MixingSchedule.SampledSteps);
        })
    { Traits = [Trait.Pairs.Provided, Trait.FixedGraph.RuledOut("changes it").WithRemedy("use a fixed kind, such as exponential")] };

    // The last node meets r, and those as far before r as after it meet each other.
    private static IEnumerable<(int A, int B)> Circle(int n, int r) =>
        Enumerable.Range(1, (n / 2) - 1).Select(k => ((r + k) % (n - 1), (r - k + n - 1) % (n - 1))).Prepend((n - 1, r));

    private static IEnumerable<(int A, int B)> Random(int n, RandomKey key)
    {
        int[] order = [.. Enumerable.Range(0, n)];
        key.Stream(Purpose.Pairing).Shuffle<int>(order);
        return order.Chunk(2).Select(pair => (pair[0], pair[1]));
    }

    private static MixingMatrix Matched(int n, IEnumerable<(int A, int B)> pairs) => new Graph(n, pairs).Metropolis();
}
