namespace Starling.Simulation.Tests.Experiments.Setup;

/// <summary><c>data.normalise</c> on a column whose values float32 cannot tell apart.</summary>
public sealed class LargeValuesTests : IDisposable
{
    private const double Time = 1_700_000_000;
    private static readonly double[] Times = [Time + 1, Time + 5, Time + 1, Time + 5];
    private readonly TempFolder _folder = new();

    public LargeValuesTests()
    {
        File.WriteAllLines(_folder["a.csv"], ["time,constant,label", .. Times.Select((time, i) => $"{time},0.1,{i % 2}")]);
        File.WriteAllLines(_folder["a.svm"], Times.Select((time, i) => $"{i % 2} 1:{time} 2:0.1"));
        WriteArrays("a.npz", "X", "y");
        WriteArrays("clients.npz", "client0_X", "client0_y");
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("source: csv, path: a.csv, clients: 1, test_fraction: 0, normalise: true")]
    [InlineData("source: csv, path: a.csv, test_path: a.csv, clients: 1, normalise: { mean: [1700000003, 0.10000000149011612], deviation: [2, 1] }")]
    [InlineData("source: libsvm, path: a.svm, clients: 1, test_fraction: 0, normalise: true")]
    [InlineData("source: npz, path: a.npz, clients: 1, test_fraction: 0, normalise: true")]
    [InlineData("source: federated-npz, path: clients.npz, normalise: true")]
    public void TheColumn_IsNormalisedBeforeItIsRounded(string data)
    {
        var loaded = ExperimentSetup.LoadData(ExperimentFile.Load(Write(data)));

        Assert.Equal([-1, 0, 1, 0], FirstRows(loaded.Train));
        Assert.Equal([-1, 0, 1, 0], FirstRows(loaded.Test ?? loaded.Train));
        Assert.Equal(Time + 3, loaded.Normalisation!.Means[0]);
    }

    [Fact]
    public void AStoredRun_KeepsItsRoundedColumn_WithANote()
    {
        const string data = "source: csv, path: a.csv, clients: 1, test_fraction: 0";
        var rounded = ExperimentSetup.DataHash(ExperimentSetup.LoadData(ExperimentFile.Load(Write($"{data}, normalise: false"))));
        var file = Write($"{data}, normalise: true, sha256: '{rounded}'");
        var stored = ExperimentSetup.LoadData(ExperimentFile.LoadStored(file, null));

        Assert.Equal([0, 0, 0, 0], FirstRows(stored.Train));
        Assert.Contains(stored.Notes, note => note.Contains("feature 'time' varies so little", StringComparison.Ordinal));
        Assert.Equal([-1, 0, 1, 0], FirstRows(ExperimentSetup.LoadData(ExperimentFile.Load(file)).Train));
    }

    [Fact]
    public void OrdinaryColumns_KeepTheirHash()
    {
        File.WriteAllText(_folder["a.csv"], "a,year,constant,label\n0.1,2020,0.3,0\n0.7,2021,0.30000000000000004,1\n");

        Assert.Equal(Hash("false"), Hash("true"));

        string Hash(string normalise) => ExperimentSetup.LoadData(
            ExperimentFile.Load(Write($"source: csv, path: a.csv, clients: 1, normalise: {normalise}"))).Sha256;
    }

    private static float[] FirstRows(Dataset samples)
    {
        var rows = new float[4];
        samples.Gather([0, 1], rows);
        return rows;
    }

    private void WriteArrays(string name, string features, string labels)
    {
        using var npz = new NpzWriter(_folder[name]);
        npz.Add<double>(features, [4, 2], [.. Times.SelectMany(time => new[] { time, 0.1 })]);
        npz.Add<long>(labels, [4], [0, 1, 0, 1]);
        npz.Complete();
    }

    private string Write(string data)
    {
        File.WriteAllText(_folder["a.yaml"], $$"""
            rounds: 1
            data: { {{data}} }
            model: { kind: linear }
            local: { steps: 1, batch_size: 2, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            """);
        return _folder["a.yaml"];
    }
}
