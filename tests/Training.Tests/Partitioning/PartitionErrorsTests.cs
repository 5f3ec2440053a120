namespace Starling.Training.Tests.Partitioning;

public sealed class PartitionErrorsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void MoreClientsThanSamples_AreRefused() =>
        Assert.Contains("data.clients: cannot partition 10 training samples across 11 clients", Error(Given.Partition(IidPartition.Kind), 11), StringComparison.Ordinal);

    [Fact]
    public void NoClients_AreRefused()
    {
        Assert.Contains("use 1 to 10 clients", Error(Given.Partition(IidPartition.Kind), 0), StringComparison.Ordinal);
        Assert.Contains("the number of clients is required", Error(Given.Partition(IidPartition.Kind), null), StringComparison.Ordinal);
    }

    [Fact]
    public void ImpossibleMinimum_IsRefused()
    {
        foreach (var kind in (Kind<ClientPartition, Pool>[])[DirichletPartition.Kind, QuantityDirichletPartition.Kind])
        {
            var error = Error(Given.Partition(kind, ("alpha", 1.0), ("min_samples", 4)), 3);
            Assert.Contains("min_samples: 3 clients × 4 samples exceed the 10", error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void TooManyShards_AreRefused() =>
        Assert.Contains("3 clients × 4 shards need at least 12", Error(Given.Partition(ShardPartition.Kind, ("per_client", 4)), 3), StringComparison.Ordinal);

    [Fact]
    public void ClassesAreNeeded_WhereLabelsDecide()
    {
        Func<Pool, ClientPartition>[] kinds =
        [
            Given.Partition(DirichletPartition.Kind, ("alpha", 1.0)), Given.Partition(DirichletPerClientPartition.Kind, ("alpha", 1.0)),
            Given.Partition(ShardPartition.Kind), Given.Partition(PathologicalPartition.Kind),
        ];
        foreach (var partition in kinds)
        {
            var error = Assert.Throws<InputException>(() => partition(new(10, [], 0, 2, new RandomKey(1))));
            Assert.Contains("needs class labels", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void File_SaysWhoHoldsWhat()
    {
        var partition = Given.Partition(FilePartition.Kind, ("path", Save([1, 0, 1, 2])))(new(4, [], 0, null, new RandomKey(1)));

        Assert.Equal(3, partition.Clients);
        Assert.Equal([0, 2], partition.Samples(1).ToArray());
    }

    [Theory]
    [InlineData(new long[] { 0, 1, 0 }, 2, "the shape is (3,), but it must be (4,)")]
    [InlineData(new long[] { 0, 1, 0, 2 }, 2, "sample 3 belongs to client 2, but clients are numbered 0 to 1")]
    [InlineData(new long[] { 0, 1, 0, -2 }, 2, "belongs to client -2")]
    [InlineData(new long[] { 0, 2, 0, 2 }, 3, "client 1 has no training samples")]
    public void WrongFile_IsRefused(long[] owners, int clients, string expected)
    {
        var path = Save(owners);
        var error = Assert.Throws<InputException>(() => Given.Partition(FilePartition.Kind, ("path", path))(new(4, [], 0, clients, new RandomKey(1))));

        Assert.Contains(path, error.Message, StringComparison.Ordinal);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    private static string Error(Func<Pool, ClientPartition> partition, int? clients) =>
        Assert.Throws<InputException>(() => partition(new(10, new int[10], 1, clients, new RandomKey(1)))).Message;

    private string Save(long[] owners)
    {
        using var writer = new NpzWriter(_folder["partition.npz"]);
        writer.Add<long>("client", [owners.Length], owners);
        writer.Complete();
        return _folder["partition.npz"];
    }
}
