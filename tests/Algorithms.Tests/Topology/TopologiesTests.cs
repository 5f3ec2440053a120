using FsCheck;
using FsCheck.Fluent;

namespace Starling.Algorithms.Tests.Topology;

public sealed class TopologiesTests
{
    private static readonly RandomKey _key = new(7);

    public static TheoryData<string, (string, object?)[]> Specs => new()
    {
        { "ring", [] }, { "grid", [] }, { "torus", [] }, { "exponential", [] }, { "exponential", [("symmetric", true)] }, { "one-peer-exponential", [] },
        { "complete", [] }, { "star", [] }, { "random-regular", [("degree", 4)] }, { "erdos-renyi", [("p", 0.5), ("redraw_every", 2)] },
        { "small-world", [("k", 4), ("p", 0.2)] },
    };

    [Theory]
    [MemberData(nameof(Specs))]
    public void Build_OfEveryKind_GivesAValidMatrix(string kind, (string, object?)[] options)
    {
        var schedule = Graphs.Build(kind, new(12, _key), options);
        for (var round = 1; round <= 5; round++)
        {
            var w = schedule.At(round, 0);
            var (rows, columns) = (new double[12], new double[12]);
            for (var i = 0; i < 12; i++)
            {
                Assert.Contains(w.Row(i), edge => edge.From == i);
                Assert.Equal(w.Row(i).Select(edge => edge.From).Distinct().Order(), w.Row(i).Select(edge => edge.From));
                foreach (var (from, weight) in w.Row(i))
                {
                    Assert.True(weight > 0);
                    rows[i] += weight;
                    columns[from] += weight;
                }
            }

            Assert.All(rows.Concat(columns), sum => Assert.Equal(1, sum, 1e-6));
        }
    }

    [Fact]
    public void Ring_OfTwo_CountsTheNeighbourOnce()
    {
        var w = Graphs.Build("ring", new(2, _key)).First;

        Assert.Equal([new Edge(0, 0.5f), new Edge(1, 0.5f)], w.Row(0));
    }

    [Fact]
    public void Ring_GivesAThirdToEach() =>
        Assert.Equal([new Edge(0, 1f / 3), new Edge(1, 1f / 3), new Edge(4, 1f / 3)], Graphs.Build("ring", new(5, _key)).First.Row(0));

    [Fact]
    public void Torus_GivesAFifthToEach() =>
        Assert.All(Graphs.Build("torus", new(16, _key)).First.Row(5), edge => Assert.Equal(0.2f, edge.Weight));

    [Fact]
    public void Star_HasMetropolisWeights()
    {
        var w = Graphs.Build("star", new(4, _key)).First;

        Assert.Equal([0.25f, 0.25f, 0.25f, 0.25f], w.Row(0).Select(edge => edge.Weight));
        Assert.Equal([new Edge(0, 0.25f), new Edge(2, 0.75f)], w.Row(2));
    }

    [Fact]
    public void Exponential_NodeHearsThePowersAhead()
    {
        var w = Graphs.Build("exponential", new(10, _key)).First;

        Assert.Equal([0, 1, 3, 7, 9], w.Row(9).Select(edge => edge.From));
        Assert.All(w.Row(9), edge => Assert.Equal(0.2f, edge.Weight));
        Assert.False(w.IsSymmetric());
    }

    [Fact]
    public void OnePeerExponential_TakesTheNextPowerInEveryMixing()
    {
        var schedule = Graphs.Build("one-peer-exponential", new(8, _key));

        Assert.Equal([1, 2, 4, 1], Enumerable.Range(1, 4).Select(round => schedule.At(round, 0).Row(0)[1].From));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(6)]
    public void OnePeerExponential_GoesOnFromRoundToRound_HoweverManyMixingsARoundHas(int mixings)
    {
        var schedule = Graphs.Build("one-peer-exponential", new(8, _key, mixings));

        var powers = Enumerable.Range(0, 6).Select(number => schedule.At((number / mixings) + 1, number % mixings).Row(0)[1].From);
        Assert.Equal([1, 2, 4, 1, 2, 4], powers);
    }

    [Fact]
    public void OnePeerExponential_AfterManyRounds_StillHasItsPower()
    {
        var schedule = Graphs.Build("one-peer-exponential", new(8, _key, 1024));

        Assert.Equal(1 << (int)((int.MaxValue - 1L) * 1024 % 3), schedule.At(int.MaxValue, 0).Row(0)[1].From);
    }

    [Fact]
    public void RandomGraph_DrawnAnew_IsTheSameInAllMixingsOfARound()
    {
        var schedule = Graphs.Build("erdos-renyi", new(12, _key, mixings: 4), ("p", 0.5), ("redraw_every", 1));

        Assert.All(Enumerable.Range(0, 4), phase => Assert.Equal(Describe(schedule.At(2, 0)), Describe(schedule.At(2, phase))));
        Assert.NotEqual(Describe(schedule.At(2, 3)), Describe(schedule.At(3, 0)));
    }

    [Fact]
    public void RandomGraph_DrawnAnew_ChangesAfterItsRoundsAndOnlyThen()
    {
        var schedule = Graphs.Build("erdos-renyi", new(12, _key), ("p", 0.5), ("redraw_every", 3));
        var edges = Enumerable.Range(1, 6).Select(round => Describe(schedule.At(round, round % 2))).ToArray();

        Assert.Equal(edges[0], edges[2]);
        Assert.NotEqual(edges[2], edges[3]);
        Assert.Equal(edges[3], edges[5]);
        Assert.Equal(edges[0], Describe(schedule.At(1, 0)));
        Assert.False(schedule.IsFixed);
    }

    [Fact]
    public void RandomGraph_WithAnotherSeed_IsAnother()
    {
        MixingSchedule Draw(ulong seed) => Graphs.Build("small-world", new(20, new(seed)), ("k", 4), ("p", 0.5));

        Assert.Equal(Describe(Draw(1).First), Describe(Draw(1).First));
        Assert.NotEqual(Describe(Draw(1).First), Describe(Draw(2).First));
    }

    [Theory]
    [InlineData(3, 10)]
    [InlineData(4, 9)]
    [InlineData(9, 10)]
    public void RandomRegular_GivesEveryNodeItsDegree(int degree, int nodes)
    {
        var w = Graphs.Build("random-regular", new(nodes, _key), ("degree", degree)).First;

        Assert.All(Enumerable.Range(0, nodes), i => Assert.Equal((degree, degree), (w.InDegree(i), Receivers.Count(w, i))));
        Assert.True(w.IsSymmetric());
    }

    [Fact]
    public void SmallWorld_WithoutMoves_IsTheRingOfNearNeighbours()
    {
        var w = Graphs.Build("small-world", new(10, _key), ("k", 4), ("p", 0.0)).First;

        Assert.Equal([0, 1, 2, 8, 9], w.Row(0).Select(edge => edge.From));
    }

    [Theory]
    [InlineData("ring", 1, "at least 2 nodes")]
    [InlineData("torus", 7, "not prime")]
    [InlineData("random-regular", 5, "topology.degree is 3", "degree", 3)]
    [InlineData("small-world", 5, "topology.k is 6", "k", 6)]
    [InlineData("erdos-renyi", 5, "were disconnected", "p", 1e-9)]
    [InlineData("complete", 16000, "edges, but at most")]
    [InlineData("ring", 100000, "nodes, but at most")]
    public void Build_OfWhatCannotBe_SaysWhy(string kind, int nodes, string reason, string? option = null, object? value = null) => Assert.Contains(
        reason, Assert.Throws<InputException>(() => Graphs.Build(kind, new(nodes, _key), option is null ? [] : [(option, value)])).Message);

    [Theory]
    [InlineData(0, 5, "numbered from 0 to 4")]
    [InlineData(2, 2, "to itself")]
    public void Edges_OutsideTheNodes_AreNamed(int a, int b, string reason)
    {
        var fault = Assert.Throws<InputException>(() => new Nodes(5, _key).Joined([(0, 1), (a, b)])).Message;

        Assert.Contains("edge 1 connects", fault);
        Assert.Contains(reason, fault);
    }

    [Fact]
    public void Edges_AreAccepted_ExactlyWhereTheyConnectAll_AndThenLambdaIsBelowOne() =>
        Prop.ForAll(ArbMap.Default.ArbFor<int>(), seed =>
        {
            var random = new RandomKey((ulong)seed).Stream(Purpose.Topology);
            var edges = Enumerable.Range(0, 10).Select(_ => (A: random.NextInt(8), B: random.NextInt(8))).Where(edge => edge.A != edge.B).ToArray();
            var parts = Enumerable.Range(0, 8).ToArray();
            foreach (var (a, b) in edges)
            {
                var (from, to) = (parts[a], parts[b]);
                parts = [.. parts.Select(part => part == from ? to : part)];
            }

            var nodes = new Nodes(8, _key);
            return parts.Distinct().Count() > 1
                ? Assert.Throws<InputException>(() => nodes.Joined(edges)).Faults.Count == 1
                : Spectrum.Lambda([nodes.Joined(edges).First]) < 1 - 1e-4;
        }).QuickCheckThrowOnFailure();

    private static string Describe(MixingMatrix w) =>
        string.Join(';', Enumerable.Range(0, w.Nodes).Select(i => string.Join(',', w.Row(i).Select(edge => edge.From))));
}
