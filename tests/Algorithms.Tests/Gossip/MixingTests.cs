namespace Starling.Algorithms.Tests.Gossip;

/// <summary>What mixing alone does: a learning rate of 0 makes training idle.</summary>
public sealed class MixingTests
{
    private static readonly Quadratic[] _nodes = Quadratics.Heterogeneous(clients: 16, d: 3);
    private static readonly RuntimeSettings _idle = Hosts.Dense(Hosts.Steps(1, 0));

    public static TheoryData<string, int> Graphs16 => new()
    {
        { "ring", 1 }, { "ring", 4 }, { "torus", 2 }, { "star", 3 }, { "exponential", 2 },
    };

    [Theory]
    [MemberData(nameof(Graphs16))]
    public void Mixing_KeepsTheMean_AndShrinksTheDistanceByLambdaPerStep(string kind, int steps)
    {
        var w = Graphs.Of(kind, 16);
        var run = Start(w, steps);
        var (mean, before) = (run.Mean, run.Consensus);
        run.Rounds(1);

        Assert.All(run.Mean.Zip(mean), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
        Assert.True(run.Consensus <= before * Math.Pow(Spectrum.Lambda([w]), 2 * steps) * (1 + 1e-5));
    }

    [Fact]
    public void Mixing_AlongTheSlowestDirectionOfARing_ShrinksItByLambdaToTheQ()
    {
        var run = new GossipRun("dfedavg", _idle, _nodes, Graphs.Ring(16), ("gossip_steps", 4));
        for (var i = 0; i < 16; i++)
            run.SetModel(i, [(float)Math.Cos(2 * Math.PI * i / 16), 0, 0]);
        var before = run.Consensus;
        run.Rounds(1);

        Assert.Equal(Math.Pow(0.9493, 8), run.Consensus / before, 1e-3);
    }

    [Fact]
    public void Mixing_InSeveralSteps_IsMixingWithThePower()
    {
        var w = Graphs.Ring(16);
        var (once, thrice) = (Start(w, 1), Start(w, 3));
        var expected = Graphs.Mix(w, Graphs.Mix(w, Graphs.Mix(w, once.X)));

        Near.Equal(expected, once.Rounds(3).X);
        Near.Equal(expected, thrice.Rounds(1).X);
    }

    [Fact]
    public void Mixing_WhereBothEndsLoseAnEdge_KeepsTheMean()
    {
        var whole = Start(Graphs.Ring(16), 1);
        var broken = new GossipRun("dfedavg", _idle, _nodes, Graphs.Ring(16), ("gossip_steps", 1)) { Lost = (from, to) => from + to == 7 };
        Scatter(broken);
        var mean = broken.Mean;
        broken.Rounds(5);
        whole.Rounds(5);

        Assert.All(broken.Mean.Zip(mean), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
        Assert.NotEqual(whole.X[3], broken.X[3]);
    }

    [Fact]
    public void OnePeerExponential_AgreesAfterOnePeriod()
    {
        var schedule = Graphs.Build("one-peer-exponential", new(16, default));
        var run = new GossipRun(Hosts.Gossip("dfedavg", _idle), _nodes, schedule.At);
        Scatter(run);
        run.Rounds(4);

        Assert.True(run.Consensus < 1e-10);
        Assert.All(run.BytesSent, bytes => Assert.Equal(4 * 3, bytes));
    }

    [Theory]
    [InlineData(16, 1)]
    [InlineData(16, 2)]
    [InlineData(16, 3)]
    [InlineData(16, 4)]
    [InlineData(16, 5)]
    [InlineData(256, 1)]
    [InlineData(256, 2)]
    [InlineData(256, 3)]
    [InlineData(256, 4)]
    [InlineData(256, 5)]
    public void OnePeerExponential_WithSeveralMixingsPerRound_TakesThePowersInTurnAcrossRounds(int nodes, int mixings)
    {
        var schedule = Graphs.Build("one-peer-exponential", new(nodes, default, mixings));
        var problems = Enumerable.Repeat(Quadratics.Heterogeneous(clients: 1, d: 3)[0], nodes).ToArray();
        var run = new GossipRun(Hosts.Gossip("dfedavg", _idle, ("gossip_steps", mixings)), problems, schedule.At);
        var expected = Enumerable.Range(0, nodes).Select(i => (double)MathF.Sin(3 * i)).ToArray();
        for (var i = 0; i < nodes; i++)
            run.SetModel(i, [(float)expected[i], 0, 0]);
        var (powers, number, mean) = ((int)Math.Log2(nodes), 0, expected.Average());
        for (var round = 1; round <= powers; round++)
        {
            run.Rounds(1);
            for (var q = 0; q < mixings; q++, number++)
            {
                var x = expected;
                expected = [.. x.Select((own, i) => (own + x[(i + (1 << (number % powers))) % nodes]) / 2)];
            }

            Assert.All(run.X.Zip(expected), pair => Assert.Equal(pair.Second, pair.First[0], 1e-5));
            if (number >= powers)
                Assert.All(run.X, x => Assert.Equal(mean, x[0], 1e-6));
        }
    }

    private static GossipRun Start(MixingMatrix w, int steps)
    {
        var run = new GossipRun("dfedavg", _idle, _nodes, w, ("gossip_steps", steps));
        Scatter(run);
        return run;
    }

    private static void Scatter(GossipRun run)
    {
        for (var i = 0; i < 16; i++)
            run.SetModel(i, [MathF.Sin(3 * i), i % 5, MathF.Sqrt(i)]);
    }
}
