namespace Starling.Training.Tests.Data.Sources;

public sealed class SyntheticSourceTests
{
    [Fact]
    public void EachClient_KeepsWhatWasGeneratedForIt()
    {
        var data = Load(10, 0, ("classes", 4), ("features", 6), ("samples", 103));

        Assert.Equal((103, 6, 4), (data.Train.Count, data.Train.Features, data.Train.Classes));
        Assert.All(Enumerable.Range(0, 10), i => Assert.InRange(data.Partition.Count(i), 10, 11));
        Assert.Equal(Enumerable.Range(0, 103), Enumerable.Range(0, 10).SelectMany(i => data.Partition.Samples(i).ToArray()));
    }

    [Fact]
    public void Heterogeneity_MovesTheClientsMeansApart()
    {
        Assert.InRange(Spread(0), 0, 0.1);
        Assert.InRange(Spread(1), 1, 2);
        Assert.InRange(Spread(3) / Spread(1), 2.7, 3.3);

        // Standard deviation over clients of the mean of the last feature, of which sqrt(2)·h is expected.
        static double Spread(double h)
        {
            var data = Load(200, 0, ("features", 10), ("samples", 40_000), ("heterogeneity", h));
            var means = Enumerable.Range(0, 200).Select(i => Column(data, i, 9).Average()).ToArray();
            return Math.Sqrt(means.Average(m => m * m));
        }
    }

    [Fact]
    public void WithoutHeterogeneity_VarianceOfFeatureJ_IsJToThePowerMinusOnePointTwo()
    {
        var data = Load(5, 0, ("features", 4), ("samples", 50_000), ("heterogeneity", 0.0));

        for (var j = 1; j <= 4; j++)
            Assert.Equal(1, Enumerable.Range(0, 5).SelectMany(i => Column(data, i, j - 1)).Average(x => x * x) / Math.Pow(j, -1.2), 0.05);
    }

    [Fact]
    public void LeastSquares_HasTargets()
    {
        var data = Load(5, 0.2, ("features", 3), ("samples", 50), ("kind", "least-squares"));

        Assert.Equal((0, 40, 10), (data.Train.Classes, data.Train.Count, data.Test!.Count));
        Assert.Distinct(data.Train.Targets.ToArray());
    }

    [Fact]
    public void SameSeed_SameSamples() => Assert.Equal(Load(7, 0.2).Sha256, Load(7, 0.2).Sha256);

    [Theory]
    [InlineData(null, "the number of clients is required")]
    [InlineData(60, "cannot partition 50 synthetic samples across 60 clients")]
    [InlineData(45, "each of the 45 clients needs one training sample")]
    public void ImpossibleClients_AreRefused(int? clients, string expected) =>
        Refusal.Says(expected, () => Load(clients, 0.5, ("samples", 50)));

    // Synthetic(α, β) of Li et al.: sizes are 50 + ⌊exp(N(4, 2))⌋, and feature j has variance j^−1.2 around a client's own mean.
    [Slow]
    [Fact]
    public void FedProx_HasTheSizesAndFeaturesOfItsAuthors()
    {
        var data = Load(300, 0, ("kind", "fedprox"), ("alpha", 0.5), ("beta", 2.0));
        var sizes = Enumerable.Range(0, 300).Select(data.Partition.Count).Order().ToArray();
        var largest = Enumerable.Range(0, 300).MaxBy(data.Partition.Count);

        Assert.True(sizes[0] >= 50);
        Assert.InRange(sizes[150], 50 + 30, 50 + 90);                       // the median of exp(N(4, 2)) is 55
        foreach (var j in (int[])[1, 4, 30])
        {
            var column = Column(data, largest, j - 1).ToArray();
            var (mean, variance) = (column.Average(), Math.Pow(j, -1.2));
            Assert.InRange(column.Average(x => (x - mean) * (x - mean)), 0.8 * variance, 1.2 * variance);
        }

        // Over clients the means have variance β² + 1.
        var means = Enumerable.Range(0, 300).Select(client => Column(data, client, 40).Average()).ToArray();
        Assert.InRange(means.Average(x => x * x), 0.7 * 5, 1.4 * 5);
        Assert.Equal(10, data.Train.Classes);
    }

    // FCUBE of Li et al.: the plane x₁ = 0 divides the classes, and a client has one octant and its mirror image at the origin.
    [Fact]
    public void FCube_GivesEachClientTwoOppositeOctants()
    {
        var data = Load(4, 0.2, ("kind", "fcube"));
        var octants = new HashSet<string>();
        for (var client = 0; client < 4; client++)
        {
            var (x, y, z) = (Column(data, client, 0).ToArray(), Column(data, client, 1).ToArray(), Column(data, client, 2).ToArray());
            var signs = x.Index().Select(p => $"{Math.Sign(p.Item)}{Math.Sign(y[p.Index])}{Math.Sign(z[p.Index])}").ToArray();
            var mine = signs.Distinct().ToArray();

            Assert.Equal(500, signs.Count(sign => sign == mine[0]));
            Assert.Equal(1000, signs.Length);
            Assert.Equal((2, 0), (mine.Length, Math.Sign(x[0]) + Math.Sign(x[1])));
            Assert.Equal((0, 0), (Math.Sign(y[0]) + Math.Sign(y[1]), Math.Sign(z[0]) + Math.Sign(z[1])));
            Assert.Equal([500, 500], data.ClassCounts(client));
            octants.UnionWith(mine);
        }

        Assert.Equal((8, 1000), (octants.Count, data.Test!.Count));
        Assert.All(Enumerable.Range(0, 4000), i => Assert.Equal(First(data.Train, i) > 0 ? 0 : 1, data.Train.Labels[i]));
        Assert.All(Enumerable.Range(0, 1000), i => Assert.Equal(First(data.Test, i) > 0 ? 0 : 1, data.Test.Labels[i]));

        static float First(Dataset samples, int index)
        {
            var row = new float[3];
            samples.Gather([index], row);
            return row[0];
        }
    }

    [Fact]
    public void FCube_HasFourClients()
    {
        Refusal.Says("synthetic contains 4 clients, not 10; use 4, or repartition", () => Load(10, 0, ("kind", "fcube")));
        Assert.Equal(1000, Load(0, 0, ("kind", "fcube")).Test!.Count);
    }

    private static FederatedData Load(int? clients, double testFraction, params (string Name, object? Value)[] options)
    {
        var word = options.FirstOrDefault(option => option.Name == "kind").Value as string ?? "logistic";
        var kind = SyntheticSource.Kind.Options[0].Section!.Kinds.Named(word);
        var generated = new OptionValues([("kind", word), .. kind.Values([.. options.Where(option => option.Name != "kind")])]);
        return (Given.Task with { Key = new(9) }).Load(SyntheticSource.Kind, ("synthetic", generated), ("clients", clients), ("test_fraction", testFraction));
    }

    private static IEnumerable<double> Column(FederatedData data, int client, int feature)
    {
        var row = new float[data.Train.Features];
        foreach (var sample in data.Partition.Samples(client).ToArray())
        {
            data.Train.Gather([sample], row);
            yield return row[feature];
        }
    }
}
