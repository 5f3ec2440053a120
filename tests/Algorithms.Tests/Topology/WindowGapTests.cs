namespace Starling.Algorithms.Tests.Topology;

public sealed class WindowGapTests
{
    private const int Count = 25;

    private static readonly Nodes _nodes = new(Count, new RandomKey(1));

    [Fact]
    public void ARepeatedGraph_HasItsOwnGap()
    {
        var graph = Graphs.Build("exponential", _nodes);

        Assert.Equal(0.49, FindGap(Enumerable.Repeat(graph.First, 100)), tolerance: 0.005);
        Assert.Equal(TopologyReport.Of(graph).SpectralGap, FindGap(Enumerable.Repeat(graph.First, 100)), tolerance: 1e-9);
    }

    [Fact]
    public void AShortCycle_KeepsItsGap()
    {
        var ring = Graphs.Build("ring", _nodes).First;

        Assert.Equal(0.16, TopologyReport.Of(Graphs.Build("one-peer-exponential", _nodes)).SpectralGap, tolerance: 0.005);
        Assert.Equal(1.0 / 6, FindGap([.. Enumerable.Repeat(ring, 5), Graphs.Build("complete", _nodes).First]), tolerance: 1e-9);
    }

    [Fact]
    public void LongCyclesOfRandomGraphs_MixFasterThanARing()
    {
        var random = new RandomKey(1).Stream(Purpose.Topology);
        var ring = Graphs.Build("ring", _nodes).First;

        Assert.InRange(FindGap(Enumerable.Range(0, 200).Select(_ => CreateShift(1 + random.NextInt(Count - 1)))), 0.05, 0.11);
        Assert.Equal(0.15, FindGap(Enumerable.Range(0, 256).Select(_ => ring.Renumber(random.NextPermutation(Count)))), tolerance: 0.015);
    }

    [Fact]
    public void TheGap_IsThatOfTheDefinition()
    {
        var random = new RandomKey(2).Stream(Purpose.Topology);
        var grid = Graphs.Build("grid", _nodes).First;
        MixingMatrix[] cycle = [.. Enumerable.Range(0, 21).Select(step => step % 7 < 3 ? grid : grid.Renumber(random.NextPermutation(Count)))];

        var expected = ((int[])[1, 2, 4, 8, 16, 21]).Max(length => (1 - ListLambdas(length).Max()) / length);

        Assert.Equal(1, FindGap(cycle) / expected, tolerance: 0.002);

        IEnumerable<double> ListLambdas(int length) => Enumerable.Range(0, (20 / length) + 1)
            .Select(window => Spectrum.Lambda([.. Enumerable.Range(window * length, length).Select(step => cycle[step % 21])]));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void AResampledGraph_HasTheGapOfItsFirst64Steps(int mixings)
    {
        var graph = Graphs.Build("random-regular", new(Count, new RandomKey(1), mixings), ("degree", 2), ("redraw_every", 1));

        var steps = Enumerable.Range(0, 64).Select(step => graph.At(1 + (step / mixings), step % mixings));

        Assert.Equal(FindGap(steps), TopologyReport.Of(graph).SpectralGap, tolerance: 1e-9);
        Assert.True(TopologyReport.Of(graph).SpectralGap > 0.08);
    }

    // An unfinished search over a product would report a gap that is many times too large.
    [Slow]
    [Fact]
    public void ALargeSlowCycle_KeepsItsTinyGap()
    {
        var nodes = new Nodes(3000, new RandomKey(1));
        var ring = Graphs.Build("ring", nodes);
        var shuffled = ring.First.Renumber(nodes.Key.Stream(Purpose.Topology).NextPermutation(nodes.Count));

        var gap = new WindowGap([shuffled, shuffled], CancellationToken.None).Find(known: null);

        Assert.Equal(1, gap / TopologyReport.Of(ring).SpectralGap, tolerance: 0.05);
    }

    [Fact]
    public void ALargeResampledGraph_DrawsOnlyAFewGraphs()
    {
        var draws = 0;
        var graph = new Nodes(8192, default).CreateResampled(interval: 1, _ => Draw(), attempts: 1);

        Assert.Equal(4, TopologyReport.Of(graph).SampledSteps);
        Assert.Equal(4, draws);

        IEnumerable<(int A, int B)> Draw() => FixedGraphs.Circulant(8192, [++draws]);
    }

    private static double FindGap(IEnumerable<MixingMatrix> cycle) => TopologyReport.Of(MixingSchedule.Cycle([.. cycle], mixings: 1)).SpectralGap;

    private static MixingMatrix CreateShift(int shift) =>
        new([.. Enumerable.Range(0, Count).Select(node => new Edge[] { new(node, 0.5f), new((node + shift) % Count, 0.5f) }.OrderBy(edge => edge.From).ToArray())]);
}
