namespace Starling.Training.Tests.Partitioning;

public sealed class DirichletPerClientPartitionTests
{
    [Fact]
    public void Refill_DealsAClassAgain_OnlyOnceItIsUsedUp()
    {
        // Class 10 has no samples.
        int[] labels = [.. Enumerable.Range(0, 10_000).Select(sample => sample % 10)];
        var partition = Given.Partition(DirichletPerClientPartition.Kind, ("alpha", 0.1), ("refill", true))(new(10_000, labels, 11, 100, new(1)));
        var times = new int[labels.Length];
        foreach (var sample in partition.AllSamples())
            times[sample]++;

        Assert.True(partition.IsShared);
        Assert.All(Enumerable.Range(0, 100).Select(client => partition.Samples(client).ToArray()), own =>
            Assert.True(own.Length == 100 && own.SequenceEqual(own.Order())));
        Assert.InRange(times.Count(held => held == 0), 300, 1500);
        Assert.All(times.Index().GroupBy(pair => labels[pair.Index], pair => pair.Item), held => Assert.InRange(held.Max() - held.Min(), 0, 1));
    }
}
