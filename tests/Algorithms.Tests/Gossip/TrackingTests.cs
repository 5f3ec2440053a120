using System.Runtime.InteropServices;

namespace Starling.Algorithms.Tests.Gossip;

/// <summary>Methods whose nodes track the mean of the gradients.</summary>
[Slow]
public sealed class TrackingTests
{
    private const int D = 20;

    private static readonly Quadratic[] _nodes = Quadratics.Heterogeneous();
    private static readonly RuntimeSettings _settings = Hosts.Dense(Hosts.Steps(1, 0.02));

    public static TheoryData<string> Names => ["diging", "pu_nedic", "atc", "dproxsgt", "unmixed", "cdproxsgt", "beer"];

    // Second and third in every state: the tracker and the last gradient.
    [Theory]
    [MemberData(nameof(Names))]
    public void Trackers_HaveTheMeanOfTheGradients(string name) => Run(name, new TopK(5)).Rounds(30, run =>
    {
        var states = Enumerable.Range(0, 8).Select(i => MemoryMarshal.Cast<byte, float>(run.State(i)).ToArray().Chunk(D).ToArray()).ToArray();
        for (var j = 0; j < D; j++)
            Assert.Equal(states.Average(state => state[2][j]), states.Average(state => state[1][j]), 1e-4);
    });

    [Long]
    [Theory]
    [InlineData("diging")]
    [InlineData("pu_nedic")]
    [InlineData("atc")]
    [InlineData("dproxsgt")]
    [InlineData("unmixed")]
    [InlineData("beer")]
    public void Trackers_LeadToTheOptimum(string name)
    {
        var optimum = Quadratics.Optimum(_nodes);

        Assert.All(Run(name, null).Rounds(3000).X, x => Assert.InRange(Quadratics.Distance(x, optimum), 0, 5e-3));
    }

    [Theory]
    [InlineData("pu_nedic")]
    [InlineData("atc")]
    public void OnTheCompleteGraph_EveryNodeDescendsAlongTheMeanGradient(string form)
    {
        var run = new GossipRun("gradient_tracking", _settings, _nodes, Graphs.Of("complete", 8), ("form", form)).Rounds(20);
        var (matrix, right) = Quadratics.NormalEquations(_nodes);
        var x = new double[D];
        for (var round = 0; round < 20; round++)
            x = [.. x.Select((value, i) => value - (0.02 / 8 * (x.Select((other, j) => matrix[i, j] * other).Sum() - right[i])))];

        Assert.All(run.X, node => Assert.InRange(Quadratics.Distance(node, x), 0, 1e-4));
    }

    [Theory]
    [InlineData("dproxsgt")]
    [InlineData("unmixed")]
    [InlineData("cdproxsgt")]
    public void ALargeL1_MakesEveryParameterZero(string name) =>
        Assert.All(Run(name, null, l1: 1e4).Rounds(3).X, x => Assert.All(x, value => Assert.Equal(0, value)));

    // 0 is in ∇f(x) + λ₁ ∂‖x‖₁: a parameter that is not 0 has the gradient −λ₁ sgn(x), and others a smaller one.
    [Fact]
    public void TheProximalStep_LeadsToTheOptimumOfTheSparseProblem()
    {
        const double l1 = 0.5;
        var x = Run("dproxsgt", null, l1).Rounds(4000).Mean;
        var (matrix, right) = Quadratics.NormalEquations(_nodes);

        for (var i = 0; i < D; i++)
        {
            var gradient = (x.Select((value, j) => matrix[i, j] * value).Sum() - right[i]) / 8;
            if (Math.Abs(x[i]) > 1e-3)
                Assert.Equal(-l1 * Math.Sign(x[i]), gradient, 1e-2);
            else
                Assert.InRange(gradient, -l1 - 1e-2, l1 + 1e-2);
        }
    }

    [Fact]
    public void CDProxSgt_WithoutCompressionAndWithStepsOfOne_IsDProxSgt()
    {
        var compressed = new GossipRun(
            "cdproxsgt", _settings, _nodes, Graphs.Ring(8), ("l1", 0.1), ("gamma_x", 1.0), ("gamma_y", 1.0)).Rounds(50);

        Near.Equal(Run("dproxsgt", null, l1: 0.1).Rounds(50).X, compressed.X);
    }

    [Theory]
    [InlineData("diging", 8 * D)]
    [InlineData("atc", 8 * D)]
    [InlineData("dproxsgt", 8 * D)]
    [InlineData("unmixed", 8 * D)]
    [InlineData("cdproxsgt", 2 * 8 * 5)]
    [InlineData("beer", 2 * 8 * 5)]
    public void Messages_HaveTheStatedLength(string name, int bytes) =>
        Assert.All(Run(name, new TopK(5)).Rounds(1).BytesSent, sent => Assert.Equal(2 * bytes, sent));

    private static GossipRun Run(string name, ICompressor? compressor, double l1 = 0)
    {
        var (algorithm, options) = name switch
        {
            "dproxsgt" => (name, (IReadOnlyList<(string, object?)>)[("l1", l1)]),
            "unmixed" => ("dproxsgt", [("l1", l1), ("step", "unmixed")]),
            "cdproxsgt" => (name, [("l1", l1), ("gamma_x", 0.3), ("gamma_y", 0.3)]),
            "beer" => (name, [("consensus_step", 0.3)]),
            _ => ("gradient_tracking", [("form", name)]),
        };
        var own = AlgorithmCatalogue.All.Named(algorithm).Compression == CompressionUse.Own;
        return new(Hosts.Gossip(algorithm, _settings, own ? compressor : null, [.. options]), _nodes, (_, _) => Graphs.Ring(8));
    }
}
