using FsCheck;
using FsCheck.Fluent;

namespace Starling.Training.Tests.Partitioning;

public sealed class PartitionerTests
{
    private const int Classes = 5;

    /// <summary>Every kind, at settings that stress it.</summary>
    private static readonly Func<Pool, ClientPartition>[] Kinds =
    [
        Given.Partition(IidPartition.Kind),
        Given.Partition(DirichletPartition.Kind, ("alpha", 0.3)),
        Given.Partition(DirichletPartition.Kind, ("alpha", 0.01)),
        Given.Partition(DirichletPartition.Kind, ("alpha", 1000.0), ("min_samples", 2)),
        Given.Partition(DirichletPerClientPartition.Kind, ("alpha", 0.3)),
        Given.Partition(DirichletPerClientPartition.Kind, ("alpha", 0.001)),
        Given.Partition(ShardPartition.Kind, ("per_client", 1)),
        Given.Partition(ShardPartition.Kind),
        Given.Partition(QuantityDirichletPartition.Kind, ("alpha", 0.5), ("min_samples", 1)),
        Given.Partition(QuantityDirichletPartition.Kind, ("alpha", 0.001), ("min_samples", 2)),
        Given.Partition(QuantitySkewPartition.Kind, ("sigma", 0.0)),
        Given.Partition(QuantitySkewPartition.Kind, ("sigma", 3.0)),
        Given.Partition(FeatureNoisePartition.Kind, ("sigma", 1.0)),
    ];

    [Fact]
    public void EverySample_GoesToExactlyOneClient_AndNobodyGoesEmpty() => ForAnyPool((labels, clients, seed) =>
    {
        foreach (var kind in Kinds)
        {
            var partition = Deal(kind, labels, clients, seed);
            Assert.Equal(clients, partition.Clients);
            Assert.Equal(Enumerable.Range(0, labels.Length), Enumerable.Range(0, clients).SelectMany(i => partition.Samples(i).ToArray()).Order());
            Assert.All(Enumerable.Range(0, clients), i => Assert.True(partition.Count(i) >= 1));
            Assert.All(Enumerable.Range(0, clients), i => Assert.Equal(partition.Samples(i).ToArray().Order(), partition.Samples(i).ToArray()));
        }
    });

    [Fact]
    public void SameSeed_SamePartition() => ForAnyPool((labels, clients, seed) =>
    {
        foreach (var kind in Kinds)
            Assert.Equal(Deal(kind, labels, clients, seed).Sha256, Deal(kind, labels, clients, seed).Sha256);
    });

    [Fact]
    public void OtherSeed_OtherPartition()
    {
        foreach (var kind in Kinds)
            Assert.NotEqual(Deal(kind, Labels(500), 10, 1).Sha256, Deal(kind, Labels(500), 10, 2).Sha256);
    }

    [Fact]
    public void EqualSizeKinds_DifferByOneAtMost() => ForAnyPool((labels, clients, seed) =>
    {
        Func<Pool, ClientPartition>[] kinds =
        [
            Given.Partition(IidPartition.Kind), Given.Partition(DirichletPerClientPartition.Kind, ("alpha", 0.1)),
            Given.Partition(ShardPartition.Kind, ("per_client", 1)),
        ];
        foreach (var kind in kinds)
        {
            var partition = Deal(kind, labels, clients, seed);
            Assert.All(Enumerable.Range(0, clients), i => Assert.InRange(partition.Count(i), labels.Length / clients, (labels.Length / clients) + 1));
        }
    });

    [Fact]
    public void Dirichlet_KeepsTheMinimum() => ForAnyPool((labels, clients, seed) =>
    {
        var minimum = labels.Length / clients;
        var partition = Deal(Given.Partition(DirichletPartition.Kind, ("alpha", 0.05), ("min_samples", minimum)), labels, clients, seed);
        Assert.All(Enumerable.Range(0, clients), i => Assert.True(partition.Count(i) >= minimum));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void SmallerAlpha_SkewsLabelsMore(bool perClient)
    {
        double[] alphas = [100, 1, 0.1];
        var kind = perClient ? DirichletPerClientPartition.Kind : DirichletPartition.Kind;
        var skews = alphas.Select(alpha => LabelSkew(Given.Partition(kind, ("alpha", alpha)))).ToArray();

        Assert.True(skews[0] + 0.1 < skews[1] && skews[1] + 0.1 < skews[2], string.Join(" ", skews));
    }

    [Fact]
    public void Iid_AndQuantitySkew_KeepTheMixOfTheWhole()
    {
        Assert.InRange(LabelSkew(Given.Partition(IidPartition.Kind)), 0, 0.1);
        Assert.InRange(LabelSkew(Given.Partition(QuantitySkewPartition.Kind, ("sigma", 0.5))), 0, 0.15);
        Assert.InRange(LabelSkew(Given.Partition(QuantityDirichletPartition.Kind, ("alpha", 5.0))), 0, 0.15);
    }

    [Fact]
    public void Shards_GiveEachClientFewClasses()
    {
        var labels = Labels(5000);
        var partition = Deal(Given.Partition(ShardPartition.Kind, ("per_client", 2)), labels, 50, 1);

        // A shard of 50 of 1,000 equal labels lies within one class.
        Assert.All(Enumerable.Range(0, 50), i => Assert.InRange(partition.Samples(i).ToArray().Select(s => labels[s]).Distinct().Count(), 1, 2));
    }

    [Fact]
    public void QuantitySkew_SpreadsSizesLogNormally()
    {
        var partition = Deal(Given.Partition(QuantitySkewPartition.Kind, ("sigma", 1.0)), Labels(200_000), 400, 3);
        var logs = Enumerable.Range(0, 400).Select(i => Math.Log(partition.Count(i))).ToArray();
        var mean = logs.Average();

        Assert.InRange(Math.Sqrt(logs.Average(x => (x - mean) * (x - mean))), 0.9, 1.1);
    }

    // Li et al. 2022: client j gets the share q_j of the samples, q from Dir(β).
    [Fact]
    public void QuantityDirichlet_GivesTheSharesOfItsPaper()
    {
        var partition = Deal(Given.Partition(QuantityDirichletPartition.Kind, ("alpha", 2.0)), Labels(10_000), 10, 3);
        var shares = new RandomKey(3).Stream(Purpose.Partition).NextDirichlet(2, 10);

        Assert.All(shares.Index(), q => Assert.Equal(q.Item * 10_000, partition.Count(q.Index), 1.0));
    }

    [Fact]
    public void QuantityDirichlet_KeepsTheMinimum_WhereNoDrawDoes()
    {
        var partition = Deal(Given.Partition(QuantityDirichletPartition.Kind, ("alpha", 0.05)), Labels(2000), 100, 1);
        int[] sizes = [.. Enumerable.Range(0, 100).Select(partition.Count).Order()];

        Assert.Equal((10, 10, 2000), (sizes[0], sizes[50], sizes.Sum()));
    }

    // Hsu et al. 2019: client j gets the share q_j of a class, with one q from Dir(α) for each class.
    [Fact]
    public void Dirichlet_GivesTheSharesOfItsPaper_InRandomOrder()
    {
        var partition = Deal(Given.Partition(DirichletPartition.Kind, ("alpha", 2.0)), Labels(1000), 4, 3);
        var shares = ReplayDraws(3, 2, Labels(1000), 4)[0];

        for (var label = 0; label < Classes; label++)
            Assert.All(shares[label].Index(), q => Assert.Equal(q.Item * 200, ListPositions(q.Index, label).Length, 1.0));
        var positions = ListPositions(client: 0, label: 0);
        Assert.NotEqual(Enumerable.Range(positions[0], positions.Length), positions);

        int[] ListPositions(int client, int label) =>
            [.. partition.Samples(client).ToArray().Where(sample => sample % Classes == label).Select(sample => sample / Classes)];
    }

    // The running sums are 1.67, 3.33 and 5.
    [Fact]
    public void Shares_AreCutAtTheRoundedRunningSums() => Assert.Equal([2, 1, 2], Shares.Cut([1, 1, 1], 5));

    [Fact]
    public void Dirichlet_TakesTheFirstDrawThatMeetsTheMinimum()
    {
        var seed = (ulong)Enumerable.Range(0, 100).First(one => CountSizes((ulong)one, 0).Min() < CountSizes((ulong)one, 1).Min());
        var second = CountSizes(seed, 1);

        var partition = Deal(Given.Partition(DirichletPartition.Kind, ("alpha", 1.0), ("min_samples", second.Min())), Labels(1000), 4, seed);

        Assert.Equal(second, Enumerable.Range(0, 4).Select(partition.Count));

        static int[] CountSizes(ulong seed, int draw)
        {
            var classes = ReplayDraws(seed, 1, Labels(1000), 4)[draw].Select(shares => Shares.Cut(shares, 200)).ToArray();
            return [.. Enumerable.Range(0, 4).Select(client => classes.Sum(sizes => sizes[client]))];
        }
    }

    // With so small an alpha, each of the two classes goes to one client, and two clients are empty. They get the last samples of the
    // largest client, in ascending order. A minimum of 0 counts as 1.
    [Theory]
    [InlineData(2, "0 1 2|3 4 5|8 9|6 7")]
    [InlineData(0, "0 1 2|3 4 5 6 7|9|8")]
    public void Dirichlet_TopsUpFromTheLargestClient(int minimum, string expected)
    {
        int[] labels = [0, 0, 0, 1, 1, 1, 1, 1, 1, 1];
        var seed = (ulong)Enumerable.Range(0, 100).First(one => FindOwners((ulong)one).Distinct().Count() == 2);
        var kind = Given.Partition(DirichletPartition.Kind, ("alpha", 1e-6), ("min_samples", minimum));

        var partition = kind(new(labels.Length, labels, 2, 4, new RandomKey(seed)));

        var clients = FindOwners(seed).Union([0, 1, 2, 3]);
        Assert.Equal(expected, string.Join('|', clients.Select(client => string.Join(' ', partition.Samples(client).ToArray()))));

        int[] FindOwners(ulong seed) => [.. ReplayDraws(seed, 1e-6, labels, 4)[^1].Select(shares => Array.IndexOf(shares, shares.Max()))];
    }

    [Fact]
    public void MillionClients_AreDealtOut()
    {
        var partition = Deal(Given.Partition(IidPartition.Kind), Labels(1_000_000), 1_000_000, 1);

        Assert.Equal(1, partition.Count(999_999));
        Assert.Equal(1_000_000, partition.TotalSamples);
    }

    /// <summary>Mean total variation distance between a client's label mix and that of the whole, 0 to 1.</summary>
    private static double LabelSkew(Func<Pool, ClientPartition> kind)
    {
        var labels = Labels(10_000);
        var partition = Deal(kind, labels, 20, 5);
        return Enumerable.Range(0, 20).Average(i => Enumerable.Range(0, Classes)
            .Sum(c => Math.Abs((partition.Samples(i).ToArray().Count(s => labels[s] == c) / (double)partition.Count(i)) - (1.0 / Classes))) / 2);
    }

    /// <summary>The shares of the ten draws of <c>dirichlet</c>, shape (draws, classes, clients). They follow the shuffles.</summary>
    private static double[][][] ReplayDraws(ulong seed, double alpha, int[] labels, int clients)
    {
        var random = new RandomKey(seed).Stream(Purpose.Partition);
        int[][] classes = [.. labels.GroupBy(label => label, (_, same) => same.ToArray())];
        foreach (var samples in classes)
            random.Shuffle<int>(samples);
        return [.. Enumerable.Range(0, 10).Select(_ => Array.ConvertAll(classes, _ => random.NextDirichlet(alpha, clients)))];
    }

    private static int[] Labels(int count) => [.. Enumerable.Range(0, count).Select(i => i % Classes)];

    private static ClientPartition Deal(Func<Pool, ClientPartition> kind, int[] labels, int clients, ulong seed) =>
        kind(new(labels.Length, labels, Classes, clients, new RandomKey(seed)));

    /// <summary>Checks a property for pools of 2 to 41 samples per client with any labels.</summary>
    private static void ForAnyPool(Action<int[], int, ulong> property)
    {
        var pools = from clients in Gen.Choose(1, 12)
                    from perClient in Gen.Choose(2, 40)
                    from rest in Gen.Choose(0, clients - 1)
                    from labels in Gen.Choose(0, Classes - 1).ArrayOf((clients * perClient) + rest)
                    from seed in Gen.Choose(0, 1_000_000)
                    select (labels, clients, (ulong)seed);
        Prop.ForAll(pools.ToArbitrary(), pool => property(pool.labels, pool.clients, pool.Item3)).QuickCheckThrowOnFailure();
    }
}
