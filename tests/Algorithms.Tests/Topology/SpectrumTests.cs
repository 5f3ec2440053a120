namespace Starling.Algorithms.Tests.Topology;

public sealed class SpectrumTests
{
    [Theory]
    [InlineData("ring", false, 16, 2, 0.9493)]
    [InlineData("torus", false, 16, 4, 0.6000)]
    [InlineData("exponential", false, 16, 4, 0.6000)]
    [InlineData("exponential", true, 16, 7, 0.5000)]
    [InlineData("complete", false, 16, 15, 0)]
    [InlineData("ring", false, 10, 2, 0.8727)]
    [InlineData("exponential", false, 10, 4, 0.6000)]
    [InlineData("exponential", true, 10, 6, 0.4286)]
    [InlineData("ring", false, 100, 2, 0.9987)]
    [InlineData("torus", false, 100, 4, 0.9236)]
    [InlineData("exponential", false, 100, 7, 0.7500)]
    [InlineData("exponential", true, 100, 14, 0.7333)]
    public void Lambda_OfAKnownGraph_IsTheKnownValue(string kind, bool symmetric, int nodes, int degree, double lambda)
    {
        var report = TopologyReport.Of(Graphs.Build(kind, new(nodes, default), kind == "exponential" ? [("symmetric", symmetric)] : []));

        Assert.Equal(lambda, report.Lambda, 4);
        Assert.Equal((degree, degree), (report.MinDegree, report.MaxDegree));
        Assert.Equal((long)degree * nodes, report.Messages);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(101)]
    [InlineData(1024)]
    public void Lambda_OfARing_IsItsClosedForm(int nodes)
    {
        var w = Graphs.Build("ring", new(nodes, default)).First;
        var exact = nodes == 2 ? 0 : (1 + (2 * Math.Cos(2 * Math.PI / nodes))) / 3;

        // Stored in float32, the rows sum to 1 within 1e-7.
        Assert.Equal(exact, Spectrum.Lambda([w]), 1e-7);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(1000)]
    public void Gap_OfALongRing_HasManyDigits_ThoughWeightsAreFloat32(int nodes)
    {
        var report = TopologyReport.Of(Graphs.Build("ring", new(nodes, default)));
        var exact = 2.0 / 3 * (1 - Math.Cos(2 * Math.PI / nodes));

        Assert.Equal(1, report.SpectralGap / exact, 1e-5);
    }

    [Theory]
    [InlineData(8_000)]
    [InlineData(16_384)]
    public void Gap_OfAVeryLongRing_IsItsClosedForm(int nodes) =>
        Assert.Equal(1, TopologyReport.Of(Graphs.Build("ring", new(nodes, default))).SpectralGap / (2.0 / 3 * Wave(nodes)), 1e-5);

    // Neither is circulant. All edges of a path have the weight 1/3, those of a torus 1/5.
    [Long]
    [Theory]
    [InlineData(2.0 / 3, 1000, 2000)]
    [InlineData(2.0 / 3, 5000, 10_000)]
    [InlineData(2.0 / 5, 0, 128)]
    public void SmallGap_OfALargeGraph_IsItsClosedForm(double scale, int pathLength, int period)
    {
        var graph = pathLength > 0
            ? new Graph(pathLength, Enumerable.Range(1, pathLength - 1).Select(i => (i - 1, i))).Metropolis()
            : Graphs.Build("torus", new(16_384, default)).First;

        Assert.Equal(1, (1 - Spectrum.Lambda([graph])) / (scale * Wave(period)), 1e-5);
    }

    [Slow]
    [Fact]
    public void Gap_OfAMatrixThatIsNotSymmetric_IsThatOfItsSingularValues()
    {
        // Each node hears the next one, with weights that two nodes share: doubly stochastic, neither symmetric nor circulant.
        const int half = 1000;
        var w = new MixingMatrix([.. Enumerable.Range(0, 2 * half).Select(i =>
            new Edge[] { new(i, 0.5f), new((i + 2) % (2 * half), 0.25f), new(i ^ 1, 0.25f) }.OrderBy(edge => edge.From).ToArray())]);
        var lanczos = Spectrum.Lambda([w, new MixingMatrix([.. Enumerable.Range(0, 2 * half).Select(i => new Edge[] { new(i, 1) })])]);

        Assert.InRange(Spectrum.Lambda([w]), lanczos - 1e-9, 1 - 1e-9);
    }

    [Fact]
    public void Search_StopsWhenItIsCancelled()
    {
        var grid = Graphs.Build("grid", new(10_000, default));

        Assert.ThrowsAny<OperationCanceledException>(() => TopologyReport.Of(grid, new CancellationToken(canceled: true)));
    }

    private static double Wave(int period) => 2 * Math.Pow(Math.Sin(Math.PI / period), 2);

    [Fact]
    public void Lambda_OfOnePeerExponential_IsZeroOverAPeriodOfAPowerOfTwo()
    {
        var sixteen = TopologyReport.Of(Graphs.Build("one-peer-exponential", new(16, default)));
        var ten = TopologyReport.Of(Graphs.Build("one-peer-exponential", new(10, default)));

        Assert.Equal((4, 4), (sixteen.PeriodLength, ten.PeriodLength));
        Assert.Equal(Math.Cos(Math.PI / 16), sixteen.Lambda, 1e-6);
        Assert.Equal(0, sixteen.PeriodLambda);
        Assert.InRange(ten.PeriodLambda, 0.01, 0.5);
    }

    [Fact]
    public void Lambda_OfAProduct_OfARingWithItself_IsItsSquare()
    {
        var w = Graphs.Build("ring", new(12, default)).First;

        Assert.Equal(Math.Pow(Spectrum.Lambda([w]), 2), Spectrum.Lambda([w, w]), 1e-9);
    }

    [Fact]
    public void Lambda_OfALargeRandomGraph_IsThatOfAnExpander()
    {
        var w = Graphs.Build("random-regular", new(1024, new RandomKey(1)), ("degree", 10)).First;

        // A random d-regular graph has λ near (1 + 2√(d − 1)) / (d + 1).
        Assert.InRange(Spectrum.Lambda([w]), 0.6, 0.68);
    }
}
