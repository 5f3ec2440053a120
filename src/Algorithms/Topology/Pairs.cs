namespace Starling.Algorithms.Topology;

/// <summary>Nodes that meet in pairs, others in every round.</summary>
internal static class Pairs
{
    // Above this, the N − 1 matchings of the circle would take more memory than the run, so each is built when it is needed.
    private const int MaxStoredCircle = 512;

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
            var isCircle = o.Text("order") == "circle";
            if (isCircle && n <= MaxStoredCircle)
            {
                MixingMatrix[] period = [.. Enumerable.Range(1, n - 1).Select(Match)];
                return new((round, _) => (round - 1) % (n - 1), index => period[index]) { Period = period };
            }

            return MixingSchedule.Resampled(interval: 1, Match, nodes.Mixings, MixingSchedule.SampledSteps);

            MixingMatrix Match(int round) => Matched(n, isCircle ? Circle(n, (round - 1) % (n - 1)) : Random(n, nodes.Key.AtRound(round)));
        })
    { Traits = [Trait.Pairs.Provided, Trait.FixedGraph.RuledOut("changes it").WithRemedy("use a fixed kind, such as exponential")] };

    // The last node meets r, and those as far before r as after it meet each other.
    private static IEnumerable<(int A, int B)> Circle(int n, int r) =>
        Enumerable.Range(1, (n / 2) - 1).Select(k => ((r + k) % (n - 1), (r - k + n - 1) % (n - 1))).Prepend((n - 1, r));

    private static IEnumerable<(int A, int B)> Random(int n, RandomKey key) =>
        key.Stream(Purpose.Pairing).NextPermutation(n).Chunk(2).Select(pair => (pair[0], pair[1]));

    private static MixingMatrix Matched(int n, IEnumerable<(int A, int B)> pairs) => new Graph(n, pairs).Metropolis();
}
