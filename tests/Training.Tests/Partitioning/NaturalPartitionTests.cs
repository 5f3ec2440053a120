namespace Starling.Training.Tests.Partitioning;

/// <summary>Clients that a column of the table names.</summary>
public sealed class NaturalPartitionTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("ann bob ann", new[] { 0, 2 }, new[] { 1 })]
    [InlineData("10 9 10", new[] { 1 }, new[] { 0, 2 })]
    [InlineData("b10 b9 b10", new[] { 1 }, new[] { 0, 2 })]
    [InlineData("\u00E9t\u00E9 hiver e\u0301te\u0301", new[] { 1 }, new[] { 0, 2 })]
    public void RowsWithTheSameCell_BelongToOneClient(string clients, int[] first, int[] second)
    {
        var data = Load(clients);

        Assert.Equal((2, 1), (data.Partition.Clients, data.Train.Features));
        Assert.Equal(first, data.Partition.Samples(0).ToArray());
        Assert.Equal(second, data.Partition.Samples(1).ToArray());
        Assert.Contains("column 'client': 2 clients; ", Assert.Single(data.Notes));
    }

    [Fact]
    public void TestSamples_AreSetAsideBefore()
    {
        var clients = string.Join(' ', Enumerable.Range(0, 40).Select(i => $"c{i % 2}"));
        var data = Load(clients, ("test_fraction", 0.25));

        Assert.Equal((30, 10), (data.Train.Count, data.Test!.Count));
        Assert.Equal(30, data.Partition.TotalSamples);
        Assert.All(data.Partition.Samples(0).ToArray(), sample => Assert.Equal(0, Feature(data.Train, sample) % 2));
    }

    [Fact]
    public void EachClient_KeepsASampleToTrainOn()
    {
        var data = Load(string.Join(' ', Enumerable.Range(0, 400).Select(i => $"c{i / 2}")), ("test_fraction", 0.5));

        Assert.Equal((200, 200), (data.Train.Count, data.Test!.Count));
        Assert.All(Enumerable.Range(0, 200), client => Assert.Equal(1, data.Partition.Count(client)));
        Assert.Equal((30, 30), Limited(30));
        Refusal.Says("data.train_samples: 29 of 60 samples are too few for 30 clients; use at least 30", () => Limited(29));

        (int, int) Limited(int samples)
        {
            var few = Load(string.Join(' ', Enumerable.Range(0, 60).Select(i => $"c{i / 2}")), ("test_fraction", 0.0), ("train_samples", samples));
            return (few.Train.Count, few.Partition.Clients);
        }
    }

    [Fact]
    public void WhatDoesNotFit_IsRefused()
    {
        Refusal.Says("column 'client' of", () => Load("a b", ("clients", 3), ("test_fraction", 0.0)));
        Refusal.Says("contains 2 clients, not 3; remove the key", () => Load("a b", ("clients", 3), ("test_fraction", 0.0)));
        Refusal.Says("data.test_fraction: 0.5 of 2 samples is 1, but at most 0 can be held out because each of the 2 clients needs one training sample", () => Load("a b", ("test_fraction", 0.5)));
        Refusal.Says("column requires source csv", () => Task.Load(DigitsSource.Kind, ("clients", 2)));
    }

    private static float Feature(Dataset data, int sample)
    {
        var row = new float[1];
        data.Gather([sample], row);
        return row[0];
    }

    private static DataTask Task => Given.Task.Dealt(ColumnPartition.Kind);

    private FederatedData Load(string clients, params (string Name, object? Value)[] options)
    {
        var path = _folder.Write("a.csv", "a,client,label\n" + string.Concat(clients.Split(' ').Select((client, i) => $"{i},{client},{i % 2}\n")));
        return Task.Load(CsvSource.Kind, [("path", path), ("columns", new ValueList<string>(["a"])), .. options.Length > 0 ? options : [("test_fraction", 0.0)]]);
    }
}
