using System.IO.Compression;
using Starling.Runs.Studies.Tuning;

namespace Starling.Client.Tests.Commands;

[Integration]
public sealed class VariedAlgorithmsTests : IDisposable
{
    private const string Both = "algorithm.name=fedavg,fedspeed";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Both)]
    [InlineData("algorithm={name: fedavg},{name: fedspeed, lambda: 5}")]
    public async Task TheTable_IsThatOfOneFileForEachAlgorithm_AndVerifies(string algorithms)
    {
        string[] options = ["--seeds", "2", "--vary", "data.partition.alpha=0.5,5"];
        var tuned = Write("fedspeed", "fedspeed, lambda: 5", rest: "tune: { algorithm.rho: [0.02, 0.1] }");
        await SucceedAsync(["run", Write("fedavg", "fedavg"), tuned, .. options, "--out", _folder["files"]]);

        var notes = await SucceedAsync(
            ["run", Write("one", "fedspeed, lambda: 5"), "--vary", algorithms, "--tune", "algorithm.rho=0.02,0.1", .. options, "--out", _folder["one"]]);

        Assert.Contains("note: fedavg has no algorithm.rho", notes);
        foreach (var table in new[] { "table.csv", "table.txt" })
            Assert.Equal(File.ReadAllText(_folder[$"files/{table}"]), File.ReadAllText(_folder[$"one/{table}"]));
        await SucceedAsync("verify", _folder["one/study.zip"], "--runs", "2");
    }

    [Fact]
    public async Task TheSupplement_OmitsTheKeysThatAllArmsIgnore_AndRepeatsTheStudy()
    {
        string[] options = ["--seeds", "1", "--set", "data.partition.kind=iid", "--vary", Both];
        var notes = await SucceedAsync(["run", Write("one", "fedspeed, lambda: 5"), .. options, "--out", _folder["study"]]);
        await ZipFile.ExtractToDirectoryAsync(_folder["study/study.zip"], _folder["review"]);
        var file = Directory.GetFiles(_folder["review/code"], "one.yaml", SearchOption.AllDirectories).Single();

        await SucceedAsync(["run", file, .. options, "--out", _folder["review/repeated"]]);

        Assert.DoesNotContain("ignores the file's", notes);
        Assert.Contains(string.Join(' ', options), File.ReadAllText(_folder["review/README.txt"]));
        Assert.DoesNotContain("alpha", File.ReadAllText(file));
        Assert.Contains("lambda: 5", File.ReadAllText(file));
        Assert.Equal(File.ReadAllText(_folder["study/table.csv"]), File.ReadAllText(_folder["review/repeated/table.csv"]));
    }

    [Theory]
    [InlineData("dfedsam", "topology: { kind: ring }", "seed=0", "fedavg is not decentralised")]
    [InlineData("dfedsam", "", "topology.kind=ring", "fedavg is not decentralised")]
    [InlineData("fedprox", "", "algorithm.mu=0.1", "fedavg has no algorithm.mu")]
    public async Task AKeyOfOtherArms_IsLeftOutWithANote(string other, string section, string set, string note)
    {
        var file = Write("one", other, rest: section);
        var weights = $"algorithm.weighting={(other == "dfedsam" ? "uniform" : "samples")}";
        var baseline = await Captured.RunAsync("run", Write("fedavg", "fedavg"), "--set", weights, "--quiet", "--out", _folder["runs"]);
        var own = await Captured.RunAsync("run", file, "--set", set, "--quiet", "--out", _folder["runs"]);

        var notes = await SucceedAsync("run", file, "--vary", $"algorithm.name=fedavg,{other}", "--set", set, "--seeds", "1", "--out", _folder["one"]);

        Assert.Contains($"note: {note}", notes);
        Assert.Equal(ReadHash(baseline.Out.Trim()), ReadHash(Directory.GetDirectories(_folder["one/fedavg"]).Single()));
        Assert.Equal(ReadHash(own.Out.Trim()), ReadHash(Directory.GetDirectories(_folder[$"one/{other}"]).Single()));
        await SucceedAsync("verify", _folder["one/study.zip"]);

        static string? ReadHash(string run) => Manifest.Read(Path.Combine(run, "manifest.json")).Hashes.Final;
    }

    [Fact]
    public async Task TheFilesTopology_CanBeVariedBesideAServerBaseline()
    {
        var file = Write("one", "dfedsam", rest: "topology: { kind: ring }");

        await SucceedAsync(
            "run", file, "--vary", "algorithm.name=fedavg,dfedsam", "--vary", "topology.kind=ring,complete", "--seeds", "1", "--out", _folder["one"]);

        Assert.Single(Directory.GetDirectories(_folder["one/fedavg"]));
        Assert.Equal(2, Directory.GetDirectories(_folder["one/dfedsam"]).Length);
    }

    [Fact]
    public void TheTuneKeyOfTheFile_AppliesToTheArmsWithThatOption()
    {
        var arms = Load(Both, Write("one", "fedspeed", rest: "tune: { algorithm.rho: [0.02, 0.1] }"));

        Assert.Equal([("fedavg", 1), ("fedspeed", 2)], arms.Select(arm => (arm.Name, arm.Candidates.Count)));
    }

    [Fact]
    public void AVariedKey_ReplacesAnAlternative_OnlyIfNoArmAcceptsItOtherwise()
    {
        var steps = Write("steps", "fedavg");
        var fraction = Write("fraction", "fedavg", rest: "compression: { up: { kind: top_k, fraction: 0.5 } }");

        var beside = Load("local.epochs=1,3", steps, Write("epochs", "fedavg", work: "epochs"));
        var alone = Load("local.epochs=1,3", steps);
        var compressed = Load("compression.up.k=5,9", steps, fraction);

        Assert.Equal([null, 1, null, 3], beside.Select(arm => arm.Experiment.Local.Epochs));
        Assert.Equal([1, 3], alone.Select(arm => arm.Experiment.Local.Epochs));
        Assert.Equal([1, 0, 1, 0], compressed.Select(arm => arm.UnusedKeys.Count));
    }

    [Theory]
    [InlineData("two arms would be named fedavg", "--vary", "algorithm={name: fedavg},{ name: fedavg }")]
    [InlineData("--vary algorithm=fedavg: expected names", "--vary", "algorithm=fedavg,fedau")]
    [InlineData("--vary algorithm.name=fedaw: algorithm.name: 'fedaw' is unknown", "--vary", "algorithm.name=[fedavg,fedaw]")]
    [InlineData("use steps: 1 (in adam)", "--vary", "algorithm.name=fedavg,adam")]
    [InlineData("varied twice", "--vary", Both, "--vary", "algorithm.name=fedau")]
    [InlineData("is also tuned", "--vary", Both, "--tune", Both)]
    [InlineData("would replace --set", "--vary", Both, "--set", "algorithm.name=fedau")]
    [InlineData("to give each algorithm its own options", "--vary", Both, "--set", "algorithm.mu=0.1")]
    [InlineData("topology: ", "--vary", "algorithm.name=fedavg,scaffold", "--set", "topology.kind=ring")]
    [InlineData("need different compression sections; list them under the key arms of the file", "--vary", "algorithm.name=fedavg,econtrol")]
    [InlineData("--tune algorithm.mu=1,2: algorithm.mu: not a key of fedavg", "--vary", Both, "--tune", "algorithm.mu=1,2")]
    [InlineData("{ kind: adam },{ kind: adamx }: local.optimizer.kind: 'adamx'", "--tune", "local.optimizer={ kind: adam },{ kind: adamx }")]
    [InlineData("error: --vary data.train_samples=99999: ", "--vary", "data.train_samples=100,99999")]
    public async Task BadOptions_AreNamedAsTheyWereTyped(string message, params string[] options)
    {
        var (code, _, error) = await Captured.RunAsync(["run", Write("one", "fedavg"), "--seeds", "1", "--out", _folder["study"], .. options]);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains(message, error);
        Assert.False(Directory.Exists(_folder["study"]));
    }

    private static PlannedArm[] Load(string varied, params string[] files) =>
        new ArmLoader(new(files, [], [], [varied], 1, null), Catalogue.BuiltIn, null, new(1, default)).Load(default);

    private static async Task<string> SucceedAsync(params string[] command)
    {
        var (code, _, error) = await Captured.RunAsync(command);
        Assert.True(code == ExitCode.Done, error);
        return error;
    }

    private string Write(string name, string algorithm, string work = "steps", string rest = "") => _folder.Write(
        $"{name}.yaml",
        $$"""
        rounds: 2
        data: { source: digits, clients: 4, train_samples: 200, partition: { kind: dirichlet, alpha: 0.5 } }
        model: { kind: linear }
        local: { {{work}}: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: {{algorithm}} }
        {{rest}}
        """);
}
