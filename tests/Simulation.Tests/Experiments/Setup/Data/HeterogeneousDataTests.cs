namespace Starling.Simulation.Tests.Experiments.Setup.Data;

[Integration]
public sealed class HeterogeneousDataTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly RandomStream _random = new RandomKey(1).Stream(Purpose.Partition);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("pathological, classes_per_client: 3", 2)]
    [InlineData("pathological, classes_per_client: 3", 10)]
    [InlineData("dirichlet-per-client, alpha: 0.3", 1)]
    [InlineData("dirichlet-per-client, alpha: 0.01", 10)]
    public void Sigma_GivesUnequalClients_ThatShareOutAllSamples(string kind, int sigma)
    {
        var setup = ExperimentSetup.Load(Load($"data={{ source: digits, clients: 30, partition: {{ kind: {kind}, sigma: {sigma} }} }}"));

        var rows = Enumerable.Range(0, 30).Select(client => setup.Data.Partition.Samples(client).ToArray()).ToArray();

        Assert.Equal(Enumerable.Range(0, setup.Data.Train.Count), rows.SelectMany(own => own).Order());
        Assert.InRange(rows.Min(own => own.Length), 1, rows.Max(own => own.Length) / 5);
        if (kind.StartsWith('p'))
            Assert.All(rows, own => Assert.Equal(3, own.DistinctBy(row => setup.Data.Train.Labels[row]).Count()));
    }

    [Fact]
    public void TheEstimatedLoss_IsUnbiasedOnSortedData()
    {
        var labels = Enumerable.Range(0, 12_000).Select(row => row / 4000);
        var data = WriteTable("x,label", labels.Select(label => $"{_random.NextNormal() + (label == 0 ? 6 : 0)},{label}"), "clients: 1000");
        string[] sets = [data, "rounds=20", "participation={ kind: uniform, count: 10 }", "evaluation.every=0"];
        var sampled = Load([.. sets, "data.loss_samples=1000"]);

        var exact = Load(sets).Run().Rounds[^1];
        var estimate = sampled.Run().Rounds[^1];

        Assert.Equal(exact.TrainLoss!.Value, estimate.TrainLoss!.Value, 0.03);
        Assert.Equal(exact.StateHash, estimate.StateHash);
        Assert.Null(ExperimentSetup.Load(Load(data, "data.loss_samples=12000")).Experiment.Corrections);
    }

    [Fact]
    public void ANumericMarker_NamesTheColumnsThatItChanges()
    {
        var rows = Enumerable.Range(0, 60).Select(row => $"{row % 7},{row % 2},5,{(row % 3 == 0 ? "yes" : "no")}");

        var setup = ExperimentSetup.Load(Load(WriteTable("glucose,smoker,site,label", rows, "clients: 2, missing: mean, missing_values: [0]")));

        var finding = Assert.Single(setup.Data.Findings, finding => finding.Topic == "erased_column");
        Assert.Contains("only one value in 'smoker'.", finding.Text, StringComparison.Ordinal);
        Assert.Contains(setup.Notes, note => note.Contains("columns 'glucose'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(3, 1, false)]
    [InlineData(1000, 3, true)]
    public void RepeatedRows_AreHeldOutTogetherOnlyIfTheyAreCopies(int categories, int copies, bool areSeparated)
    {
        var rows = Enumerable.Range(0, 300).Select(_ => $"{_random.NextInt(categories)},{_random.NextInt(categories)},{_random.NextInt(2)}");

        var setup = ExperimentSetup.Load(Load(WriteTable("a,b,label", rows.SelectMany(row => Enumerable.Repeat(row, copies)), "clients: 2")));

        Assert.Equal(areSeparated, setup.Data.Sensitivities.HasFlag(EarlierReading.WithCopies));
        Assert.DoesNotContain(setup.Data.Findings, finding => finding.Topic == "repeated_samples");
    }

    [Fact]
    public void RandomSampling_GetsNoWarningAboutAbsentClients()
    {
        var run = Load("data={ source: digits, clients: 100 }", "participation={ kind: uniform, count: 10 }", "rounds=12").Run();

        Assert.Contains(File.ReadLines(Path.Combine(run.Folder, "clients.csv")), line => line.Split(',')[2] == "0");
        Assert.DoesNotContain(run.Manifest.Observations, text => text.Contains("never participated", StringComparison.Ordinal));
    }

    [Fact]
    public void TheDiagonalOfAnAdjacencyMatrix_IsIgnored()
    {
        File.WriteAllText(_folder["edges.csv"], "0,0\n0,1\n0,3\n1,0\n1,1\n1,2\n2,1\n2,2\n2,3\n3,0\n3,2\n3,3\n");
        string[] sets = ["data={ source: digits, clients: 4 }", "algorithm={ name: dfedavg }"];

        var listed = Load([.. sets, $"topology={{ kind: edges, path: {_folder["edges.csv"]} }}"]);

        Assert.Equal(Load([.. sets, "topology.kind=ring"]).Run().Rounds[^1].StateHash, listed.Run().Rounds[^1].StateHash);
    }

    private string WriteTable(string header, IEnumerable<string> rows, string keys)
    {
        File.WriteAllLines(_folder["table.csv"], rows.Prepend(header));
        return $"data={{ source: csv, path: {_folder["table.csv"]}, {keys} }}";
    }

    private Experiment Load(params string[] sets) => Sample.Load(
    [
        "rounds=2", "model={ kind: linear }", "participation={ kind: full }", "local={ steps: 5, batch_size: 8, learning_rate: 0.3 }",
        $"output.directory={_folder.Path}", .. sets,
    ]);
}
