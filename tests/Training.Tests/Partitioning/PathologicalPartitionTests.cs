namespace Starling.Training.Tests.Partitioning;

public sealed class PathologicalPartitionTests
{
    private const int Classes = 5;

    [Fact]
    public void EveryClient_HoldsExactlySoManyClasses_AndEverySampleIsDealt()
    {
        for (var clients = 1; clients <= 30; clients++)
        {
            for (var perClient = (Classes + clients - 1) / clients; perClient <= Classes; perClient++)
            {
                var counts = Counts(Labels(each: 31), clients, perClient, seed: (ulong)clients);

                Assert.All(counts, client => Assert.Equal(perClient, client.Count(count => count > 0)));
                Assert.All(Enumerable.Range(0, Classes), c => Assert.Equal(31, counts.Sum(client => client[c])));
            }
        }
    }

    // Li et al. 2022: the samples of a class are divided equally among the clients that hold it; client i of their code holds class i mod K.
    [Fact]
    public void SamplesOfAClass_AreDividedEqually_AsInItsPaper()
    {
        var counts = Counts(Labels(each: 31), clients: 10, perClient: 2, seed: 7);

        Assert.All(counts.Index(), client => Assert.True(client.Item[client.Index % Classes] > 0));
        for (var c = 0; c < Classes; c++)
        {
            int[] held = [.. counts.Select(client => client[c]).Where(count => count > 0)];
            var expected = Enumerable.Range(0, held.Length).Select(i => (31 / held.Length) + (i < 31 % held.Length ? 1 : 0));
            Assert.Equal(expected, held);
        }
    }

    [Fact]
    public void ClassesOfAClient_DoNotDependOnTheOthers()
    {
        var (few, many) = (Counts(Labels(100), 10, 3, seed: 4), Counts(Labels(100), 40, 3, seed: 4));

        Assert.Equal(few.Select(Held), many.Take(10).Select(Held));
        Assert.NotEqual(few.Select(Held), Counts(Labels(100), 10, 3, seed: 5).Select(Held));

        static string Held(int[] counts) => string.Concat(counts.Select(count => count > 0 ? '1' : '0'));
    }

    [Fact]
    public void ClassesWithoutSamples_AreGivenToNobody()
    {
        int[] labels = [.. Labels(10).Select(label => 2 * label)];

        Assert.All(Counts(labels, 5, 2, seed: 1), client => Assert.Equal(2, client.Count(count => count > 0)));
    }

    [Theory]
    [InlineData(10, 10, 6, "a client cannot have 6 of 5 classes; use an integer from 1 to 5")]
    [InlineData(10, 2, 2, "2 clients × 2 classes do not cover all 5 classes; use at least 3")]
    [InlineData(3, 15, 2, "15 clients × 2 classes need at least 30 training samples, but there are 15")]
    [InlineData(4, 9, 2, "training samples for the 5 clients that it is assigned to")]
    public void WhatCannotBeMet_IsRefusedWithItsNumbers(int each, int clients, int perClient, string expected) =>
        Refusal.Says(expected, () => Counts(Labels(each), clients, perClient, seed: 1));

    private static int[] Labels(int each) => [.. Enumerable.Range(0, each * Classes).Select(i => i % Classes)];

    /// <summary>How many samples of each class each client holds.</summary>
    private static int[][] Counts(int[] labels, int clients, int perClient, ulong seed)
    {
        var classes = labels.Max() + 1;
        var partition = Given.Partition(PathologicalPartition.Kind, ("classes_per_client", perClient))(
            new(labels.Length, labels, classes, clients, new RandomKey(seed)));
        return [.. Enumerable.Range(0, clients).Select(client =>
        {
            var counts = new int[classes];
            foreach (var sample in partition.Samples(client).Span)
                counts[labels[sample]]++;
            return counts;
        })];
    }
}
