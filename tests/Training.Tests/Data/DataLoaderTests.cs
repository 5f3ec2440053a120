namespace Starling.Training.Tests.Data;

public sealed class DataLoaderTests
{
    private static DataTask Task { get; } = new(new(42), new DataStore(new("/nonexistent", ["/usr/share/datasets"])));

    [Fact]
    public void Digits_AreSixteenths()
    {
        var data = Load(DigitsSource.Kind, ("clients", 20));
        var row = new float[64];
        data.Train.Gather([0], row);

        Assert.Equal((1438, 359), (data.Train.Count, data.Test!.Count));
        Assert.Equal((64, 10, new ImageShape(1, 8, 8)), (data.Train.Features, data.Train.Classes, data.Train.Image));
        Assert.All(row, x => Assert.Equal(Math.Round(x * 16), x * 16));
        Assert.Equal(20, data.Partition.Clients);
    }

    [FashionMnistFact]
    public void FashionMnist_IsReadFromTheSharedFolder()
    {
        var data = Load(IdxSource.FashionMnist, ("clients", 10), ("train_samples", 6000));
        var pixels = new float[784];
        data.Test!.Gather([0], pixels);

        Assert.Equal((6000, 10_000), (data.Train.Count, data.Test.Count));
        Assert.Equal(9, data.Test.Labels[0]);
        Assert.Equal([3 / 255f, 1 / 255f], pixels.SkipWhile(x => x == 0).Take(2));
    }

    [Fact]
    public void SameSeed_SameData_OtherSeed_OtherSplitAndPartition()
    {
        FederatedData Draw(ulong seed) => (Task with { Key = new(seed) }).Dealt(DirichletPartition.Kind, ("alpha", 0.5))
            .Load(DigitsSource.Kind, ("clients", 5), ("train_samples", 700));
        var (first, again, other) = (Draw(42), Draw(42), Draw(43));

        Assert.Equal((first.Sha256, first.Partition.Sha256), (again.Sha256, again.Partition.Sha256));
        Assert.NotEqual(first.Train.Sha256, other.Train.Sha256);
        Assert.NotEqual(first.Test!.Sha256, other.Test!.Sha256);
        Assert.NotEqual(first.Partition.Sha256, other.Partition.Sha256);
    }

    [Fact]
    public void NoClients_LeaveTheTestSplitAsItIs()
    {
        foreach (var source in (Kind<SourceData, DataTask>[])[DigitsSource.Kind, SyntheticSource.Kind])
        {
            var data = Load(source, ("clients", 0));

            Assert.Equal((0, 0), (data.Partition.Clients, data.Partition.TotalSamples));
            Assert.Equal(Load(source, ("clients", 1)).Test!.Sha256, data.Test!.Sha256);
        }
    }

    [Fact]
    public void SamplesElsewhere_HaveAShapeAlone()
    {
        var classes = Load(ExternalSource.Kind, ("features", 64), ("classes", 10), ("image", new ValueList<int>([1, 8, 8])));
        var targets = Load(ExternalSource.Kind, ("features", 3), ("classes", 0));

        Assert.Equal((0, 64, 10, new ImageShape(1, 8, 8)), (classes.Train.Count, classes.Train.Features, classes.Train.Classes, classes.Train.Image));
        Assert.Equal((0, 3, 0, null), (targets.Train.Count, targets.Train.Features, targets.Train.Classes, targets.Train.Image));
        Assert.Equal((null, 0), (classes.Test, classes.Partition.Clients));
    }

    [Fact]
    public void MoreClasses_ChangeNoLabel()
    {
        var digits = OwnSamples.Load(DigitsSource.Kind);

        Assert.Equal(12, digits.WithClasses(12).Classes);
        Assert.Equal(digits.Labels, digits.WithClasses(12).Labels);
        Assert.Throws<ArgumentOutOfRangeException>(() => digits.WithClasses(9));
    }

    [Fact]
    public void TestAndTrainingSamples_TogetherAreTheWhole()
    {
        var whole = Load(DigitsSource.Kind, ("clients", 1), ("test_fraction", 0.0));
        var split = Load(DigitsSource.Kind, ("clients", 1), ("test_fraction", 0.3));

        Assert.Null(whole.Test);
        Assert.Equal(Rows(whole.Train).Order(), Rows(split.Train).Concat(Rows(split.Test!)).Order());
    }

    [Fact]
    public void FeatureNoise_GrowsWithTheClient()
    {
        var clean = Load(DigitsSource.Kind, ("clients", 3));
        var noisy = Task.Dealt(FeatureNoisePartition.Kind, ("sigma", 0.4)).Load(DigitsSource.Kind, ("clients", 3));

        Assert.Equal(clean.Partition.Sha256, noisy.Partition.Sha256);
        Assert.Equal(clean.Test!.Sha256, noisy.Test!.Sha256);
        Assert.Equal(0, Deviation(0));
        Assert.InRange(Deviation(1), 0.19, 0.21);
        Assert.InRange(Deviation(2), 0.39, 0.41);

        double Deviation(int client)
        {
            var (a, b) = (Features(clean, client), Features(noisy, client));
            return Math.Sqrt(a.Zip(b, (x, y) => (x - y) * (double)(x - y)).Average());
        }
    }

    [Fact]
    public void AFileThatIsGone_IsRefused()
    {
        Refusal.Says("/no/such/file.csv: there is no such file", () => Load(CsvSource.Kind, ("path", "/no/such/file.csv"), ("clients", 2)));
        Refusal.Says("there is no such file", () => Load(NpzSource.Kind, ("path", "/no/such/file.npz"), ("clients", 2)));
    }

    [Theory]
    [InlineData(0.9999, null, "data.test_fraction")]
    [InlineData(0.2, 5000, "data.train_samples: cannot select 5000 of 1438")]
    [InlineData(0.2, 4, "data.clients: cannot partition 4 training samples across 5 clients")]
    public void ImpossibleNumbers_AreRefused(double testFraction, int? trainSamples, string expected) => Refusal.Says(
        expected, () => Load(DigitsSource.Kind, ("clients", 5), ("test_fraction", testFraction), ("train_samples", trainSamples)));

    private static FederatedData Load(Kind<SourceData, DataTask> source, params (string Name, object? Value)[] options) => Task.Load(source, options);

    private static IEnumerable<string> Rows(Dataset data)
    {
        var row = new float[data.Features];
        for (var i = 0; i < data.Count; i++)
        {
            data.Gather([i], row);
            yield return $"{data.Labels[i]}:{string.Join(",", row)}";
        }
    }

    private static float[] Features(FederatedData data, int client)
    {
        var values = new float[data.Partition.Count(client) * data.Train.Features];
        data.Train.Gather(data.Partition.Samples(client).Span, values);
        return values;
    }
}
