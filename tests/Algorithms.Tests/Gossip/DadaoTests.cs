namespace Starling.Algorithms.Tests.Gossip;

public sealed class DadaoTests
{
    [Theory]
    [InlineData("ring", 13.656854249, 3.5, 9.777421938)]
    [InlineData("symmetric exponential", 5, 3.553921569, 5.961477643)]
    [InlineData("star", 7, 3.5, 7)]
    public void Exchanges_AreAsFrequentAsTheGraphAsks(string kind, double chi1, double chi2, double rate)
    {
        var graph = kind == "symmetric exponential"
            ? Graph.From(Graphs.Build("exponential", new(8, default), ("symmetric", true)).First)
            : Graph.From(Graphs.Of(kind, 8));

        Assert.Equal(chi1, graph.Connectivity.Chi1, 1e-8);
        Assert.Equal(chi2, graph.Connectivity.Chi2, 1e-8);
        Assert.Equal(rate, graph.Connectivity.Rate, 1e-8);
    }

    [Theory]
    [InlineData(0.3, 0.9)]
    [InlineData(0.001, 70)]
    public void Flow_MayStopAtAnyTime(double a, double b)
    {
        var m = Algorithms.Gossip.Dadao.FlowOf(0.5, 0.24);
        var (first, second, whole) = (MatrixExponential.Compute(m, a), MatrixExponential.Compute(m, b), MatrixExponential.Compute(m, a + b));

        for (var i = 0; i < 6; i++)
        {
            for (var j = 0; j < 6; j++)
                Assert.Equal(whole[i, j], Enumerable.Range(0, 6).Sum(k => second[i, k] * first[k, j]), 1e-12 * (1 + Math.Abs(whole[i, j])));
        }
    }

    [Fact]
    public void Cholesky_SolvesTheSystem()
    {
        var x = new Cholesky([[4, 2, 1], [2, 5, 3], [1, 3, 6]]).Solve([7, 10, 10]);

        Assert.All(x, value => Assert.Equal(1, value, 1e-14));
    }

    [Fact]
    public void TooManyNodes_AreRefused() => Assert.Equal(
        "topology: 1001 nodes are too many to compute the exchange rate; use at most 1000 nodes.",
        Assert.Throws<InputException>(() => Graph.From(Graphs.Ring(1001)).Connectivity).Message);
}
