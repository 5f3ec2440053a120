using System.Text.Json.Nodes;
using Starling.Runs.Studies.Records;

namespace Starling.Client.Tests.Commands;

/// <summary>One file with tuned methods and reference rows, and the questions that are asked of its finished study.</summary>
[Integration]
public sealed class MainTableTests : IDisposable
{
    private const string Shared = """
        rounds: 4
        data: { source: digits, clients: 6, train_samples: 240, partition: { kind: dirichlet, alpha: 0.3 } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.2 }
        topology: { kind: ring }
        tune: { local.momentum: [0, 0.5] }
        arms:
          dfedavg: { algorithm.name: dfedavg }
          dfedsam: { algorithm.name: dfedsam, tune: { algorithm.rho: [0.01, 0.1] } }
          fedavg: { algorithm.name: fedavg }
          complete: { algorithm.name: dfedavg, topology.kind: complete }

        """;

    private const string Local = "  local: { algorithm.name: dfedavg, topology.kind: isolated, tune: null }\n";
    private const string Graphs = "topology.kind=ring,exponential";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ReferenceRows_KeepTheirGraphs_AndGridsAreMerged()
    {
        var rows = await Catalogue.BuiltIn.StudyAsync(
            [_folder.Write("paper.yaml", Shared + Local)], seeds: 2, new() { ["topology.kind"] = ["ring", "exponential"] }, _folder["study"]);

        var results = rows.ToLookup(row => row.Arm, row => row.Result);
        Assert.All(results["complete"].Concat(results["fedavg"]), result => Assert.Equal(results["fedavg"].First(), result, 1e-9));
        Assert.Single(results["local"].Distinct());
        Assert.Equal(2, results["dfedavg"].Distinct().Count());
        Assert.Equal([2, 4, 2, 2, 0], Study.Arms.Take(5).Select(arm => arm.Search?.Tried.Count ?? 0));
        var caption = await CompareAsync("study");
        Assert.Contains("complete and local kept their own topology.kind.", caption);
        Assert.Contains("sets weighting: uniform for fedavg,", caption);
        Assert.DoesNotContain("More than one setting", caption);
        var bold = File.ReadLines(_folder["study/table.tex"]).Where(line => line.Contains(@"\textbf")).Select(line => line.Split(' ')[0]);
        Assert.Equal([rows.MaxBy(row => row.Result)!.Arm], bold);

        await SucceedAsync("run", _folder["paper.yaml"], "--seeds", "2", "--vary", Graphs, "--out", _folder["command"]);
        Assert.Equal(File.ReadAllText(_folder["study/table.csv"]), File.ReadAllText(_folder["command/table.csv"]));

        var atEqualBytes = ParseLines(await SucceedAsync("compare", _folder["study"], "--at", "bytes", "--json"));
        Assert.All(atEqualBytes, row => Assert.InRange((double)row["result"]!, 0.05, 1));
        Assert.Equal(results["local"].First(), (double)atEqualBytes.First(row => (string?)row["arm"] == "local")["result"]!);
    }

    [Fact]
    public async Task AnAddedMetric_RepeatsOnlyTheReportedRuns_WithTheSameHashes()
    {
        await RunAsync(Shared);
        var (hashes, trials) = (ReadHashes(), ListTrials());

        var added = await RunAsync(Shared, "--set", "evaluation.metrics=[f1]");

        Assert.Equal(12, (int)added["to_train"]!);
        Assert.Equal(hashes, ReadHashes());
        Assert.Equal(trials, ListTrials());
        Assert.Contains("Mean node f1 macro", await CompareAsync("study", "--measure", "f1_macro"));
        Assert.Equal(0, (int)(await RunAsync(Shared))["to_train"]!);
        Assert.Equal(10, (int)(await RunAsync(Shared, "--set", "evaluation.per_node=true"))["to_train"]!);
        Assert.Contains("Mean node f1 macro", await CompareAsync("study", "--measure", "f1_macro"));

        string[] ListTrials() => [.. Directory.GetFiles(_folder["study/tuning"], "manifest.json", SearchOption.AllDirectories).Order()];
    }

    [Fact]
    public async Task ArmsThatAreRemovedOrNotSelected_StillCount_AndComeBackWithoutTraining()
    {
        await RunAsync(Shared + Local);
        var table = File.ReadAllText(_folder["study/table.csv"]);

        string[] selected = ["local", "dfedsam", "fedavg"];
        var rows = ParseLines(await SucceedAsync(["compare", .. selected.Select(arm => _folder[$"study/{arm}"]), "--json"]));
        Assert.Equal([.. selected, .. selected], rows.Select(row => (string?)row["arm"]));
        Assert.Contains("The 8 verdicts, including those of arms that are left out,", await CompareAsync("study/fedavg", _folder["study/dfedavg"]));
        var (code, _, _) = await Captured.RunAsync("compare", _folder["study/fedavg"], "--out", _folder["study"]);
        Assert.Equal(ExitCode.BadInput, code);

        Assert.Equal(0, (int)(await RunAsync(Shared))["to_train"]!);
        Assert.Contains("The 8 verdicts, including", await CompareAsync("study"));
        Assert.Equal(0, (int)(await RunAsync(Shared.Replace("  dfedavg: { algorithm.name: dfedavg }\n", "")))["to_train"]!);
        Assert.Equal(0, (int)(await RunAsync(Shared + Local))["to_train"]!);
        Assert.Equal(table, File.ReadAllText(_folder["study/table.csv"]));
    }

    [Fact]
    public async Task SharedWeights_StayWhenTheirReasonIsRemoved_AndDoNotReachAStoredArm()
    {
        var file = _folder.Write("one.yaml", Shared[..Shared.IndexOf("topology", StringComparison.Ordinal)]);
        await StudyAsync("both", "fedavg,fedau");
        await StudyAsync("alone", "fedavg,fedprox");

        Assert.Contains("2 kept, 0 to train", (await StudyAsync("both", "fedavg")).Out);
        var (_, output, error) = await StudyAsync("alone", "fedavg,fedprox,fedau");

        Assert.Contains("weighting: uniform for fedavg", await CompareAsync("both"));
        Assert.Contains("4 kept, 2 to train", output);
        Assert.Contains("differ in algorithm.weighting of fedavg", error);
        Assert.Contains("clients of unequal size", await CompareAsync("alone"));

        Task<(int Code, string Out, string Error)> StudyAsync(string name, string algorithms) => Captured.RunAsync(
            "run", file, "--seeds", "2", "--vary", $"algorithm={string.Join(',', algorithms.Split(',').Select(Describe))}", "--out", _folder[name]);

        static string Describe(string name) => name == "fedprox" ? "{name: fedprox, mu: 0.1}" : $"{{name: {name}}}";
    }

    [Theory]
    [InlineData("5816a7b3", 9, "the tuning grid of dfedsam; topology.kind of complete; algorithm.weighting of fedavg")]
    [InlineData("study-13", 11, null)]
    public async Task AStoredStudy_KeepsItsRecordedSettings_AndSaysSoOnce(string version, int runs, string? kept)
    {
        _folder.Copy(StoredData.Locate(version));
        var results = File.ReadAllText(_folder["paper/runs.csv"]);
        Assert.StartsWith("identical", await SucceedAsync("verify", _folder["paper"], "--runs", "1"));

        // The first repetition writes the newest format.
        for (var i = 0; i < 2; i++)
        {
            var (_, output, error) = await Captured.RunAsync("run", _folder["paper.yaml"], "--seeds", "1", "--vary", Graphs, "--out", _folder["paper"]);

            Assert.Contains($"{runs} kept, 0 to train", output);
            Assert.Equal(kept is null ? 0 : 1, error.Split("--out").Length - 1);
            Assert.Contains(kept ?? "", error);
            Assert.Equal(results, File.ReadAllText(_folder["paper/runs.csv"]));
        }
    }

    [Fact]
    public async Task AMissingMetric_IsReportedOnce()
    {
        var (_, _, error) = await Captured.RunAsync(
            "run", _folder.Write("paper.yaml", Shared), "--seeds", "1", "--measure", "f1_macro", "--out", _folder["study"]);

        Assert.StartsWith("error: --measure: dfedavg (and 3 more) does not record f1_macro", Assert.Single(error.Trim().Split('\n')));
    }

    private StudyFile Study => StudyFile.Read(_folder["study"])!;

    private static JsonNode[] ParseLines(string output) => [.. output.Trim().Split('\n').Select(line => JsonNode.Parse(line)!)];

    private static async Task<string> SucceedAsync(params string[] arguments)
    {
        var (code, output, error) = await Captured.RunAsync(arguments);
        Assert.True(code == ExitCode.Done, output + error);
        return output;
    }

    // Returns the event `planned`.
    private async Task<JsonNode> RunAsync(string file, params string[] options) => ParseLines(await SucceedAsync(
        ["run", _folder.Write("paper.yaml", file), "--seeds", "2", "--vary", Graphs, "--out", _folder["study"], "--json", .. options]))[0];

    private async Task<string> CompareAsync(string study, params string[] options) =>
        string.Join(' ', (await SucceedAsync(["compare", _folder[study], .. options])).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));

    private string?[] ReadHashes() =>
        [.. Study.Arms.SelectMany(arm => arm.Runs).Select(run => Manifest.Read(_folder[$"study/{run.Folder}/manifest.json"]).Hashes.Final)];
}
