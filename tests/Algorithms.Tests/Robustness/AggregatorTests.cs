using FsCheck;
using FsCheck.Fluent;

namespace Starling.Algorithms.Tests.Robustness;

/// <summary>How many wrong vectors each aggregator stands, and what it makes of right ones.</summary>
public sealed class AggregatorTests
{
    private const int Clients = 11;

    /// <summary>Each aggregator with the number of attackers among eleven that it stands.</summary>
    public static TheoryData<string, int> Stands => new()
    {
        { "mean", 0 }, { "median", 5 }, { "trimmed_mean", 3 }, { "krum", 4 }, { "multi_krum", 4 }, { "geometric_median", 5 },
    };

    // Honest updates lie between 0 and 1; the attackers' are as far away as they like, all on one side.
    [Theory]
    [MemberData(nameof(Stands))]
    public void BelowItsBreakdownPoint_TheResultStaysWithTheHonest_AndBeyondItNot(string kind, int attackers)
    {
        var rule = Make(kind);
        double Result(int wrong) => rule.Of(
            [.. Enumerable.Range(0, Clients).Select(i => Vector.Of(i < wrong ? 1e6f : (float)i / Clients))], Vector.Of(0)).Values[0];

        Assert.InRange(Result(attackers), 0, 1);
        Assert.True(Result(kind.Contains("krum") ? Clients - 1 : attackers + 1) > 10);
    }

    [Fact]
    public void CentredClipping_MovesNoFurtherThanItsRadiusInAnIteration()
    {
        var rule = new CentredClipping(radius: 0.5, iterations: 3);
        var result = rule.Of([Vector.Of(1e6f), Vector.Of(1e6f), Vector.Of(-0.1f)], Vector.Of(2));

        Assert.InRange(result.Values[0], 2, 2 + (3 * 0.5f));
    }

    // Of d = 37 coordinates the last ones do not fill a register.
    [Fact]
    public void TrimmedMeans_AreThoseOfSortedColumns() => Prop.ForAll(
        Gen.Choose(1, 40).SelectMany(_ => Gen.Choose(1, 1_000_000), (count, seed) => (count, seed)).ToArbitrary(), drawn =>
        {
            var random = new RandomKey((ulong)drawn.seed).Stream(Purpose.Synthetic);
            var rows = Enumerable.Range(0, drawn.count).Select(_ => Enumerable.Range(0, 37).Select(_ => (float)random.NextNormal()).ToArray()).ToArray();
            var cut = (drawn.count - 1) / 3;
            var trimmed = Coordinates.TrimmedMean([.. rows.Select(row => Vector.Of(row))], cut);

            for (var j = 0; j < 37; j++)
            {
                var middle = rows.Select(row => (double)row[j]).Order().Skip(cut).Take(drawn.count - (2 * cut));
                Assert.Equal(middle.Average(), trimmed.Values[j], 1e-6);
            }
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Krum_OfEquallyGoodUpdates_TakesThatOfTheLowerClient()
    {
        Vector[] updates = [Vector.Of(5), Vector.Of(1), Vector.Of(2), Vector.Of(3), Vector.Of(4)];

        Assert.Equal(2, new Krum(attackers: 1, select: 1).Of(updates, updates[0]).Values[0]);
    }

    // With 5 − 1 − 2 neighbours, the scores are 26, 17, 20, 13 and 34. One neighbour fewer would select 0, and one more would select 5.
    [Fact]
    public void Krum_ScoresAnUpdateByExactlyNMinusFMinusTwoNeighbours()
    {
        Vector[] updates = [Vector.Of(0), Vector.Of(1), Vector.Of(5), Vector.Of(7), Vector.Of(10)];

        Assert.Equal(7, new Krum(attackers: 1, select: 1).Of(updates, updates[0]).Values[0]);
    }

    private static IAggregator Make(string kind) => kind switch
    {
        "mean" => new Mean(),
        "median" => new Median(),
        "trimmed_mean" => new TrimmedMean(0.3),
        "krum" => new Krum(4, 1),
        "multi_krum" => new Krum(4, 3),
        _ => new GeometricMedian(100, 1e-6),
    };
}
