using System.IO.Compression;

namespace Starling.Client.Tests.Commands;

[Integration]
public sealed class FileArmsTests : IDisposable
{
    private const string Shared = """
        rounds: 2
        data: { source: digits, clients: 4, train_samples: 200 }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }

        """;

    private const string Arms = """
        arms:
          plain: { algorithm.name: fedavg }
          ring: { algorithm: { name: dfedsam, gossip_steps: 2 }, topology: { kind: edges, path: ring.csv }, rounds: 9 }

        """;

    private readonly TempFolder _folder = new();

    public FileArmsTests() => _folder.Write("ring.csv", "0,1\n1,2\n2,3\n3,0\n");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task TheArms_AreSeparateFiles_AndAnAddedOneTrainsAlone()
    {
        string[] options = ["--seeds", "2", "--set", "rounds=3", "--out"];
        var plain = _folder.Write("plain.yaml", Shared + "algorithm: { name: fedavg }");
        var ring = _folder.Write("ring.yaml", Shared + "algorithm: { name: dfedsam, gossip_steps: 2 }\ntopology: { kind: edges, path: ring.csv }");
        await SucceedAsync(["run", plain, ring, .. options, _folder["files"]]);

        await SucceedAsync(["run", _folder.Write("all.yaml", Shared + Arms), .. options, _folder["one"]]);

        Assert.Equal(File.ReadAllText(_folder["files/table.csv"]), File.ReadAllText(_folder["one/table.csv"]));
        Assert.Equal(ReadHashes("files/ring"), ReadHashes("one/ring"));
        var more = _folder.Write("all.yaml", Shared + Arms + "  third: { algorithm.name: fedspeed }");
        Assert.Contains("6 runs: 4 kept, 2 to train", await SucceedAsync(["run", more, .. options, _folder["one"]]));
        await SucceedAsync("verify", _folder["one/study.zip"]);
    }

    [Fact]
    public async Task WithoutSeeds_EachArmRuns_AndOneCanBeSelected()
    {
        var file = _folder.Write("all.yaml", Shared + Arms);

        await SucceedAsync("run", file, "--out", _folder["both"]);
        await SucceedAsync("run", file, "--set", "arms=ring", "--out", _folder["single"]);

        Assert.Single(ReadHashes("both/plain"));
        Assert.Equal(ReadHashes("both/ring"), ReadHashes("single/ring"));
        Assert.False(Directory.Exists(_folder["single/plain"]));
    }

    [Fact]
    public async Task TheSupplement_KeepsTheArms_AndTheirTuning()
    {
        var file = _folder.Write("all.yaml", Shared + Arms + "  prox: { algorithm: { name: fedprox, mu: 1 }, tune: { algorithm.mu: [0.1, 1] } }");
        await SucceedAsync("run", file, "--seeds", "1", "--out", _folder["study"]);
        await ZipFile.ExtractToDirectoryAsync(_folder["study/study.zip"], _folder["review"]);
        var copy = Directory.GetFiles(_folder["review/code"], "all.yaml", SearchOption.AllDirectories).Single();

        await SucceedAsync("run", copy, "--seeds", "1", "--out", _folder["review/repeated"]);

        Assert.Contains("algorithm.mu", File.ReadAllText(_folder["study/table.csv"]));
        Assert.Equal(File.ReadAllText(_folder["study/table.csv"]), File.ReadAllText(_folder["review/repeated/table.csv"]));
    }

    [Theory]
    [InlineData("  bad: { algorithm.name: fedavg, local.stepz: 3 }", @"all.yaml:8: local.stepz: .*\(in bad\)", "run", "--seeds", "1")]
    [InlineData("  bad: { algorithm.name: fedavg, local.stepz: 3 }", @"all.yaml:8: local.stepz: .*\(in bad\)", "run")]
    [InlineData("  bad: fedau", "all.yaml:8: arms.bad: give the keys of this arm", "run")]
    [InlineData("  ../up: {}", "all.yaml:8: arms: '../up' cannot name an arm", "run")]
    [InlineData("  twin: { algorithm.name: fedavg }", "plain and twin describe the same experiment", "run", "--seeds", "1")]
    [InlineData("", "the file already has arms", "run", "--seeds", "1", "--vary", "algorithm.name=fedavg,fedau")]
    [InlineData("", "all.yaml:5: arms: only one experiment is possible here; select an arm, as in --set arms=plain", "plan")]
    [InlineData("", "there is no arm other; allowed: plain, ring", "plan", "--set", "arms=other")]
    public async Task AnError_NamesTheArmAndItsLine(string entry, string expected, string command, params string[] options)
    {
        var file = _folder.Write("all.yaml", $"{Shared}{Arms}{entry}\noutput: {{ directory: runs }}");
        string[] folder = command == "run" ? ["--out", _folder["study"]] : [];

        var (code, _, error) = await Captured.RunAsync([command, file, .. options, .. folder]);

        Assert.NotEqual(ExitCode.Done, code);
        Assert.Matches(expected, error);
    }

    [Fact]
    public void TheSixAlgorithms_HaveEqualWork_AndOnlyFedAuAndItsBaselineLackClients()
    {
        string[] files = [SourceTree.Path("examples/six-algorithms/six.yaml")];

        var arms = new ArmLoader(new(files, [], [], [], 1, null), Catalogue.BuiltIn, null, new(1, default)).Load(default);

        Assert.Equal(6, arms.DistinctBy(arm => arm.Experiment.Algorithm.Name).Count());
        Assert.All(arms, arm => Assert.Equal(
            (60, 64, 8), (arm.Experiment.Rounds, arm.Experiment.Local.Steps * arm.Experiment.Local.BatchSize ?? 0, arm.Candidates.Count)));
        var partial = Assert.Single(arms.GroupBy(arm => arm.Experiment.Participation), same => same.Key.Kind != "full");
        Assert.Equal(["fedavg-partial", "fedau"], partial.Select(arm => arm.Name));
    }

    private static async Task<string> SucceedAsync(params string[] command)
    {
        var (code, output, error) = await Captured.RunAsync(command);
        Assert.True(code == ExitCode.Done, error);
        return output;
    }

    private string?[] ReadHashes(string arm) =>
        [.. Directory.GetDirectories(_folder[arm]).Select(run => Manifest.Read(Path.Combine(run, "manifest.json")).Hashes.Final).Order()];
}
