namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>What the file alone tells of data, partition and name.</summary>
public sealed class DataRulesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void AColumnOfClients_SaysHowManyThereAre()
    {
        var experiment = Parse("{ source: csv, path: @, partition: { kind: column, column: user } }");

        Assert.Equal((null, "user"), (experiment.Data.Options["clients"], experiment.Data.Partition!.Options["column"]));
        Assert.Equal("client", Parse("{ source: csv, path: @, partition: { kind: column } }").Data.Partition!.Options["column"]);
    }

    [Theory]
    [InlineData("csv", true)]
    [InlineData("images", false)]
    public void AFolderOfClients_SaysHowManyThereAre(string source, bool isSaid)
    {
        var data = $"{{ source: {source}, path: . }}";

        if (isSaid)
            Assert.Equal(_folder.Path, Parse(data).Data.Options["path"]);
        else
            Assert.Throws<InputException>(() => Parse(data));
        Assert.Throws<InputException>(() => Parse($"{{ source: {source}, path: ., partition: {{ kind: iid }} }}"));
    }

    [Theory]
    [InlineData("{ source: csv, path: @ }", "data.clients: csv needs the number of clients; set this key to an integer >= 0")]
    [InlineData("{ source: npz, path: @, partition: { kind: iid } }", "data.clients: npz needs the number of clients; set this key to an integer >= 0")]
    [InlineData("{ source: libsvm, path: @ }", "data.clients: libsvm needs the number of clients; set this key to an integer >= 0")]
    [InlineData("{ source: parquet, path: @, clients: 3, columns: a }", "data.columns: 'a' is not allowed; allowed: a list of names")]
    [InlineData("{ source: digits, clients: 3, partition: { kind: column } }", "data.partition.kind: column needs source csv or parquet; use another kind, such as file")]
    [InlineData("{ source: csv, path: @, clients: 3, image: [28, 28] }", "data.image: [28, 28] is not a valid image shape; give [channels, height, width]")]
    [InlineData("{ source: csv, path: @, clients: 3, image: [100000, 100000, 3] }", "data.image: [100000, 100000, 3] is not a valid image shape; give [channels, height, width]")]
    [InlineData("{ source: external, features: 784, classes: 10, image: [1, 28, 27], external_clients: 3 }", "is not a valid image shape; give [channels, height, width], whose product equals data.features")]
    public void WhatDoesNotFit_IsRefused(string data, string expected) =>
        Assert.Contains(expected, Assert.Single(Assert.Throws<InputException>(() => Parse(data)).Faults));

    [Theory]
    [InlineData("данные.yaml", "experiment")]
    [InlineData("数据.yaml", "experiment")]
    [InlineData("---.yaml", "experiment")]
    [InlineData("2024.yaml", "2024")]
    [InlineData("Großer Lauf.yaml", "gro-er-lauf")]
    public void AFileWithoutAsciiLetters_HasAName(string file, string name) =>
        Assert.Equal(name, Parse("{ source: digits, clients: 3 }", file).Name);

    private Experiment Parse(string data, string file = "a.yaml") => ExperimentFile.Parse(
        $$"""
        rounds: 2
        data: {{data.Replace("@", _folder.Write("data.csv", ""))}}
        model: { kind: linear }
        local: { epochs: 1, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """,
        Path.Combine(_folder.Path, file));
}
