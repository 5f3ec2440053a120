namespace Starling.Client.Tests.Commands;

/// <summary>Sweeps of one algorithm over graphs, placements and partitions.</summary>
[Slow]
public sealed class GraphSweepTests : IDisposable
{
    private const string Experiment =
        """
        rounds: 4
        data: { source: digits, clients: 16, train_samples: 320, partition: { kind: pathological, classes_per_client: 1 } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.5 }
        algorithm: { name: dfedavg }
        topology: { kind: ring }
        evaluation: { every: 0 }
        """;

    private readonly TempFolder _folder = new();

    private string Study => _folder["sweep"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task EachTableHasItsOwnBaseline_UnlessBothValuesAreNamed()
    {
        var output = await SweepAsync(
            "--vary", "topology.kind=ring,grid,torus", "--vary", "data.partition={ kind: pathological, classes_per_client: 1 },{ kind: iid }");

        var across = await RunAsync("compare", Study, "--baseline", "ring, pathological (classes_per_client 1)", "--out", _folder["across"]);

        Assert.Equal(2, output.Split("vs topology ring  ").Length - 1);
        Assert.Equal(2, across.Split("vs baseline").Length - 1);
        var rows = ReadRows("sweep/table.csv");
        foreach (var block in rows.GroupBy(row => row["data.partition"]))
        {
            var ring = block.Single(row => row["topology.kind"] == "ring");
            Assert.Equal("baseline", ring["verdict"]);
            Assert.All(block.Where(row => row != ring), row =>
                Assert.Equal(double.Parse(row["result"]) - double.Parse(ring["result"]), double.Parse(row["difference"]), tolerance: 1e-9));
        }

        Assert.StartsWith("identical", await RunAsync("verify", Study, "--runs", "1"));
    }

    [Fact]
    public async Task ASweepOfPlacements_ShowsTheNeighbourhoodDistance_AndCanBePlottedAgainstIt()
    {
        await SweepAsync("--vary", "topology.placement=clustered,mixed");

        await RunAsync("compare", Study, "--vary", "neighbourhood_distance", "--out", _folder["against"]);

        var distances = ReadRows("sweep/runs.csv").ToLookup(row => row["topology.placement"], row => double.Parse(row["neighbourhood_distance"]));
        Assert.True(distances["mixed"].Max() < distances["clustered"].Min());
        Assert.Equal(distances["mixed"].Average(), double.Parse(ReadRows("sweep/table.csv")[1]["neighbourhood_distance"]), tolerance: 1e-9);
        Assert.Matches($"neighbourhood distance +{distances["clustered"].Average():0.00} ", File.ReadAllText(_folder["sweep/table.txt"]));
        Assert.Contains(">neighbourhood distance", File.ReadAllText(Directory.GetFiles(_folder["against"], "figure.svg").Single()));
    }

    [Fact]
    public async Task AStoredSweepOnATorus_Verifies_AndKeepsItsPlacement_ExceptInAnAddedArm()
    {
        var stored = SourceTree.Path("tests/stored/d3be95b8-graphs/study.zip");
        await System.IO.Compression.ZipFile.ExtractToDirectoryAsync(stored, _folder["stored"]);
        var (arm, added) = (_folder["stored/code/gossip.yaml"], _folder["stored/code/added.yaml"]);
        File.WriteAllText(added, File.ReadAllText(arm).Replace("dfedavg", "dfedsam"));
        var graphs = $"topology={{kind: torus}},{{kind: sequence, path: '{_folder["stored/code/cycle.csv"]}'}}";
        string[] options = ["--vary", graphs, "--vary", "data.partition.classes_per_client=2,3", "--out", _folder["stored"]];

        var verified = await Captured.RunAsync("verify", stored, "--runs", "8");
        var continued = await Captured.RunAsync(["run", arm, added, "--seeds", "3", .. options]);

        Assert.True(verified.Code == ExitCode.Done, verified.Out + verified.Error);
        Assert.Contains("A client's data follows from its number", verified.Error);
        Assert.True(continued.Code == ExitCode.Done, continued.Error);
        Assert.Equal(2, continued.Error.Split("To use the current ones, choose another directory with --out").Length);
        Assert.Equal((0, 6), (CountShuffled("gossip"), CountShuffled("added")));

        int CountShuffled(string name) => Directory.GetFiles(_folder["stored"], "experiment.yaml", SearchOption.AllDirectories)
            .Select(File.ReadAllText).Count(text => text.Contains($"name: {name}") && text.Contains("shuffled-nodes"));
    }

    private Dictionary<string, string>[] ReadRows(string name)
    {
        var lines = File.ReadAllLines(_folder[name]).Select(line => line.Split(',')).ToArray();
        return [.. lines[1..].Select(cells => lines[0].Zip(cells).ToDictionary())];
    }

    private Task<string> SweepAsync(params string[] options) =>
        RunAsync(["run", _folder.Write("gossip.yaml", Experiment), "--seeds", "2", "--measure", "mean_node_accuracy", "--out", Study, .. options]);

    private static async Task<string> RunAsync(params string[] command)
    {
        var (code, output, error) = await Captured.RunAsync(command);
        Assert.True(code == ExitCode.Done, error);
        return output;
    }
}
