namespace Starling.Algorithms.Tests.Participation;

public sealed class WalkTests
{
    private static readonly Graph _ring = new(8, Enumerable.Range(0, 8).Select(i => (i, (i + 1) % 8)));

    // Degrees 2, 3, 2, 2, 1.
    private static readonly Graph _irregular = new(5, [(0, 1), (1, 2), (2, 3), (1, 4), (0, 3)]);

    [Fact]
    public void WithoutRepulsion_StepsHaveTheProbabilitiesOfMetropolisAndHastings()
    {
        double[] target = [0.1, 0.3, 0.2, 0.2, 0.2];
        var path = Path(_irregular, target, repulsion: 0, rounds: 60_000);
        var from1 = path.Zip(path.Skip(1)).Where(step => step.First == 1).GroupBy(step => step.Second).ToDictionary(group => group.Key, group => group.Count());
        var total = from1.Values.Sum();

        // min(1/3, μ_j/(0.3 deg_j)) to 0, 2 and 4; what is left stays.
        Assert.Equal([0, 1, 2, 4], from1.Keys.Order());
        Assert.Equal(1.0 / 6, (double)from1[0] / total, 0.015);
        Assert.Equal(1.0 / 3, (double)from1[2] / total, 0.015);
        Assert.Equal(1.0 / 3, (double)from1[4] / total, 0.015);
        Assert.InRange(Variation(path, target), 0, 0.02);
    }

    [Fact]
    public void OnACompleteGraph_EveryOtherNodeIsNext_EquallyOften()
    {
        var graph = new Graph(5, from a in Enumerable.Range(0, 5) from b in Enumerable.Range(0, a) select (a, b));
        var path = Path(graph, [0.2, 0.2, 0.2, 0.2, 0.2], repulsion: 0, rounds: 20_000);
        var steps = path.Zip(path.Skip(1)).CountBy(step => step).ToDictionary();

        Assert.Equal(20, steps.Count);
        Assert.All(steps, step => Assert.Equal(1.0 / 20, step.Value / 19_999.0, 0.006));
        Assert.DoesNotContain(steps.Keys, step => step.First == step.Second);
    }

    [Fact]
    public void Repulsion_BringsVisitsToTheTargetSooner()
    {
        double[] target = [.. Enumerable.Repeat(1.0 / 8, 8)];
        var free = Enumerable.Range(1, 20).Average(seed => Variation(Path(_ring, target, 0, 300, (ulong)seed), target));
        var repelled = Enumerable.Range(1, 20).Average(seed => Variation(Path(_ring, target, 5, 300, (ulong)seed), target));

        Assert.True(repelled < free / 2, $"{repelled} and {free}");
    }

    [Fact]
    public void Participants_DependOnTheRoundAlone()
    {
        var (first, second) = (Walk(_ring, [.. Enumerable.Repeat(1.0 / 8, 8)], 5, 1), Walk(_ring, [.. Enumerable.Repeat(1.0 / 8, 8)], 5, 1));

        Assert.Equal(
            Enumerable.Range(1, 100).SelectMany(first.Participants),
            Enumerable.Range(1, 100).Reverse().SelectMany(second.Participants).Reverse());
    }

    [Fact]
    public void Graph_LinksWhoHearsOrIsHeard() =>
        Assert.Equal([1, 2, 4, 6, 7], Graph.From(Graphs.Of("exponential", 8)).Neighbours(0));

    private static WalkParticipation Walk(Graph graph, double[] target, double repulsion, ulong seed) =>
        new(graph, target, repulsion, 0.8, 0, new(seed));

    private static int[] Path(Graph graph, double[] target, double repulsion, int rounds, ulong seed = 1) =>
        [.. Enumerable.Range(1, rounds).SelectMany(Walk(graph, target, repulsion, seed).Participants)];

    // Half of Σ |share of the rounds − μ_i|.
    private static double Variation(int[] path, double[] target) =>
        target.Select((share, i) => Math.Abs((path.Count(node => node == i) / (double)path.Length) - share)).Sum() / 2;
}
