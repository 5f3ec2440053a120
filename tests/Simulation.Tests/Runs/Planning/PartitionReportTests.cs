namespace Starling.Simulation.Tests.Runs.Planning;

public class PartitionReportTests
{
    [Fact]
    public void Distance_IsHalfTheSumOfDifferencesFromTheWhole()
    {
        // The whole is (4, 2, 2) of 8 samples.
        var report = Of([0, 0, 0, 0, 1, 1, 2, 2], [0, 0, 1, 1, 1, 2, 1, 2]);

        Assert.Equal([0.5, 0, 0.5], Enumerable.Range(0, 3).Select(client => report.Client(client).Distance!.Value));
        Assert.Equal(new(0, 0.5, 0.5), report.Distance);
        Assert.Equal([0, 1, 1], report.Client(2).ClassCounts!);
    }

    [Fact]
    public void Median_OfAnEvenNumberOfClients_LiesBetweenTheMiddleTwo()
    {
        var report = Of([0, 0, 0, 0, 0, 1, 1, 1, 1, 1], [0, 1, 1, 2, 2, 2, 3, 3, 3, 3]);

        Assert.Equal(new(1, 2.5, 4), report.SamplesPerClient);
        Assert.Equal(new(1, 1, 2), report.ClassesPerClient);
    }

    [Fact]
    public void Regression_HasSizesAlone()
    {
        var report = PartitionReport.Of(new(Dataset.OfTargets([1, 2, 3], 1, [0.5f, 1, 2]), null, ClientPartition.FromOwners([0, 1, 1], 2)));

        Assert.Equal(new(1, 1.5, 2), report.SamplesPerClient);
        Assert.Equal((0, null, null), (report.Classes, report.ClassesPerClient, report.Distance));
        Assert.Equal(new(1, 2, null, null, null), report.Client(1));
    }

    [Theory]
    [InlineData(0, "there are no simulated clients")]
    [InlineData(1_000_001, "1,000,001 clients are too many to analyse")]
    public void NoClients_AndTooMany_AreRefused(int clients, string expected)
    {
        var partition = clients == 0 ? ClientPartition.FromOwners([], 0) : ClientPartition.Drawn(1, clients, 1, new(1));
        var fault = Assert.Throws<InputException>(() => PartitionReport.Of(new(Dataset.OfFloats([1], 1, [0], 1), null, partition)));

        Assert.Contains(expected, fault.Message, StringComparison.Ordinal);
    }

    internal static PartitionReport Of(int[] labels, int[] owners) => PartitionReport.Of(new(
        Dataset.OfFloats(new float[labels.Length], 1, labels, labels.Max() + 1), null, ClientPartition.FromOwners(owners, owners.Max() + 1)));
}
