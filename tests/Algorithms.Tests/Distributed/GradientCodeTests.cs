namespace Starling.Algorithms.Tests.Distributed;

public sealed class GradientCodeTests
{
    [Fact]
    public void AnyRepliesButS_GiveTheWholeGradient()
    {
        for (var n = 1; n <= 10; n++)
        {
            for (var s = 0; s < n; s++)
            {
                AssertDecodes(new CyclicCode(n, s), SetsOf(n, n - s));
                if (n % (s + 1) == 0)
                    AssertDecodes(new FractionalCode(n, s), SetsOf(n, n - s));
            }
        }
    }

    [Fact]
    public void OnlyFractionalCodes_DecodeSomeSetsWithMoreMissing()
    {
        Assert.Equal([1, 1], new FractionalCode(6, 2).Decode([0, 3])!);     // one of each block
        Assert.Null(new FractionalCode(6, 2).Decode([0, 2, 4]));
        Assert.All(SetsOf(6, 3), replies => Assert.Null(new CyclicCode(6, 2).Decode(replies)));
    }

    [Fact]
    public void WithoutStragglers_EveryWorkerHasItsOwnChunk() =>
        Assert.All([new CyclicCode(5, 0), (GradientCode)new FractionalCode(5, 0)], code =>
            Assert.All(Enumerable.Range(0, 5), worker => Assert.Equal([(worker, 1.0)], code.Parts(worker))));

    [Fact]
    public void CyclicCodes_ThatLoseTooManyDigits_AreRefused()
    {
        Assert.Equal(
            "algorithm.tolerated: a cyclic code for 30 workers and 8 stragglers loses 6 digits of precision; use fractional.",
            Assert.Throws<InputException>(() => new CyclicCode(30, 8)).Message);
        _ = new CyclicCode(20, 5);
        Assert.Equal(
            "algorithm.tolerated: 8 workers cannot be divided into groups of 3; use 0, 1, 3, 7, or code: cyclic.",
            Assert.Throws<InputException>(() => new FractionalCode(8, 2)).Message);
    }

    [Theory]
    [InlineData("fractional", 1)]
    [InlineData("fractional", 3)]
    [InlineData("cyclic", 2)]
    public void Parameters_AreThoseOfFullGradientDescent_WhoeverIsMissing(string code, int tolerated)
    {
        var all = Quadratics.Heterogeneous(clients: 1, samples: 53)[0];
        IObjective[] workers = [.. Enumerable.Repeat(all, 8)];
        var settings = Hosts.Dense(Hosts.Steps(1, 0.1) with { ClipNorm = 3 });
        var random = new RandomKey(5).Stream(Purpose.Participation);

        var coded = new FederatedRun("gradient_coding", settings, workers, ("code", code), ("tolerated", tolerated))
            .Rounds(40, _ => random.NextSample(8, 8 - random.NextInt(tolerated + 1)));
        var plain = new FederatedRun("dsgd", settings, [all]).Full(40);

        Assert.All(coded.X.Zip(plain.X), pair => Assert.Equal(pair.Second, pair.First, 1e-5f));
    }

    [Fact]
    public void RepliesThatDoNotSuffice_LeaveTheModel()
    {
        IObjective[] workers = [.. Enumerable.Repeat(Quadratics.Heterogeneous(clients: 1)[0], 6)];
        var run = new FederatedRun("gradient_coding", Hosts.Dense(Hosts.Steps(1, 0.1)), workers, ("code", "cyclic"), ("tolerated", 1)).Full(3);
        var before = run.X;

        Assert.Equal(before, run.Rounds(1, _ => [0, 1, 3, 4]).X);
        Assert.NotEqual(before, run.Rounds(1, _ => [0, 1, 3, 4, 5]).X);
    }

    private static void AssertDecodes(GradientCode code, IEnumerable<int[]> sets) => Assert.All(sets, replies =>
    {
        var (a, sum) = (code.Decode(replies)!, new double[code.Workers]);
        foreach (var (worker, factor) in replies.Zip(a))
        {
            foreach (var (chunk, share) in code.Parts(worker))
                sum[chunk] += factor * share;
        }

        Assert.All(sum, total => Assert.Equal(1, total, 1e-8));
    });

    private static IEnumerable<int[]> SetsOf(int n, int count) => Enumerable.Range(0, 1 << n)
        .Where(bits => int.PopCount(bits) == count)
        .Select(bits => Enumerable.Range(0, n).Where(i => (bits >> i & 1) == 1).ToArray());
}
