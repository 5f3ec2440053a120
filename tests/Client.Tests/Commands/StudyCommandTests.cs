using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Commands;

[Slow]
public sealed class StudyCommandTests : IDisposable
{
    private const string Experiment =
        """
        rounds: 20
        data: { source: digits, clients: 6, partition: { kind: dirichlet, alpha: 0.5 } }
        model: { kind: mlp, hidden: [32] }
        local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
        participation: { kind: uniform, count: 3 }
        output: { checkpoint_seconds: 0.01 }
        """;

    private static readonly string[] _results = ["table.txt", "table.md", "table.tex", "table.csv", "runs.csv", "figure.svg", "figure.pdf"];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [Fact]
    public async Task ASweepThatIsKilledTwice_EndsInTheBytesOfAnUndisturbedOne()
    {
        string[] command =
            ["run", File("fedavg"), File("scaffold"), File("fedspeed", "lambda: 10"), "--seeds", "2", "--vary", "data.partition.alpha=0.3,1", "--out"];
        var (code, text, error) = await Captured.RunAsync([.. command, _folder["whole"]]);
        Assert.True(code == ExitCode.Done, error);
        Assert.Contains("3 arms, 2 settings, 2 seeds: 12 runs", text);

        await KillAsync(runs: 3, [.. command, _folder["killed"]]);
        await KillAsync(runs: 8, [.. command, _folder["killed"]]);
        await Captured.RunAsync([.. command, _folder["killed"]]);

        foreach (var name in _results)
            Assert.Equal(System.IO.File.ReadAllBytes(_folder[$"whole/{name}"]), System.IO.File.ReadAllBytes(_folder[$"killed/{name}"]));
    }

    [Fact]
    public async Task RunsAreNotTakenUp_WhereAFileThatTheyReadHasChanged()
    {
        var (a, b) = (Arm("a", 1000), Arm("b", 2000));
        Assert.Equal(2, await RunsAsync());
        Assert.Equal(2, await RunsAsync());
        Arm("b", 3000);
        Assert.Equal(3, await RunsAsync());

        // The two differ in the content of their times.csv alone.
        string Arm(string name, int nanoseconds)
        {
            Directory.CreateDirectory(_folder[name]);
            _folder.Write($"{name}/times.csv", "client,ns_per_sample\n" + string.Concat(Enumerable.Range(0, 6).Select(i => $"{i},{nanoseconds}\n")));
            return _folder.Write($"{name}/{name}.yaml", Experiment + "\nalgorithm: { name: fedavg }\ndevices: { kind: trace, path: times.csv }\n");
        }

        async Task<int> RunsAsync()
        {
            var (code, _, error) = await Captured.RunAsync("run", a, b, "--seeds", "1", "--out", _folder["study"]);
            Assert.True(code == ExitCode.Done, error);
            return Directory.GetFiles(_folder["study"], "manifest.json", SearchOption.AllDirectories).Length;
        }
    }

    [Fact]
    public async Task AStudy_CanBeSeenInAnotherWay_AndRepeatedFromItsPackage()
    {
        await Captured.RunAsync("run", File("fedavg"), File("scaffold"), "--seeds", "2", "--out", _folder["study"], "--quiet");
        var (_, bytes, _) = await Captured.RunAsync("compare", _folder["study"], "--baseline", "scaffold", "--at", "bytes");
        var (_, lines, _) = await Captured.RunAsync("compare", _folder["study"], "--json", "--out", _folder["figures"]);
        System.IO.File.Move(_folder["study/study.zip"], _folder["sent.zip"]);
        Directory.Delete(_folder["study"], recursive: true);
        var (code, verified, _) = await Captured.RunAsync("verify", _folder["sent.zip"], "--runs", "3");

        Assert.Contains("vs scaffold", bytes);
        Assert.Equal(2, lines.Trim().Split('\n').Count(line => line.Contains("\"event\":\"compared\"", StringComparison.Ordinal)));
        Assert.True(System.IO.File.Exists(_folder["figures/figure.pdf"]));
        Assert.Equal((ExitCode.Done, "identical: every round of 3 runs is bit-identical, and the tables match the runs."), (code, verified.Trim()));
    }

    [Fact]
    public async Task ValuesOfAFile_AndOfTheCommand_AreTriedTogether()
    {
        var file = File("fedprox", "", "tune: { algorithm.mu: [0.001, 1] }\n");
        var (plain, _, refused) = await Captured.RunAsync("run", file);
        var (code, text, error) = await Captured.RunAsync(
            "run", File("fedavg"), file, "--seeds", "2", "--tune", "local.learning_rate=0.01,0.1", "--out", _folder["study"]);

        Assert.Equal(ExitCode.BadInput, plain);
        Assert.Contains("fedprox.yaml:8: tune: hyperparameter search runs only in a study", refused);
        Assert.True(code == ExitCode.Done, error);
        Assert.Contains("6 tuning runs, then 2 arms, 2 seeds: 4 runs", text);
        Assert.Matches(@"(?s)local\.learning_rate.*algorithm\.mu.*\nfedprox .* (0\.001|1)\b", text);
    }

    [Fact]
    public async Task AProgramOfTheUsers_CanSearch_AndWhatItTriedIsKnown()
    {
        const string Lines = """
            {"local.learning_rate": 0.1}
            {"local.learning_rate": 0.0001, "algorithm.mu": 0.5}

            {"local.learning_rate": 0.1}
            """;
        string[] command = ["run", File("fedprox"), "--tune", "-", "--out", _folder["study"]];
        var (_, answers, error) = await SearchAsync(Lines, command);
        var (code, again, _) = await SearchAsync("""{"local.learning_rate": 0.1}""", command);
        var (_, _, unknown) = await SearchAsync("""{"local.rate": 0.1}""", command);
        var (refused, _, unread) = await SearchAsync("0.1", command);

        var lines = answers.Trim().Split('\n');
        Assert.True(lines.Length == 3, error);
        Assert.Equal(lines[0].Replace("\"tried\":1", "\"tried\":2"), lines[2]);
        Assert.True(AccuracyOf(lines[0]) > AccuracyOf(lines[1]) + 0.2);
        Assert.Equal((ExitCode.Done, lines[2]), (code, again.Trim()));
        Assert.Contains("local.rate: unknown", unknown);
        Assert.Equal(ExitCode.BadInput, refused);
        Assert.Contains("--tune -, line 1: expected a JSON object of values to try", unread);

        static double AccuracyOf(string line) => JsonNode.Parse(line)!["accuracy"]!.GetValue<double>();
    }

    [Fact]
    public async Task ASearch_AnswersEveryLine()
    {
        const string Lines = """
            {"local.steps": 2.0, "model.hidden": [8.0]}
            {"local.steps": 2.5}
            {"rounds": 2}
            """;

        var (code, answers, error) = await SearchAsync(Lines, ["run", File("fedavg"), "--tune", "-", "--out", _folder["study"]]);

        Assert.Equal(["accuracy", "error", "error"], answers.Trim().Split('\n').Select(line => line.Split('"')[1]));
        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains("error: --tune -, line 2: local.steps: ", error);
        Assert.Contains("error: rounds changes the problem", error);
    }

    [Theory]
    [InlineData("2 tuning runs", "", "model.hidden=[8],[8,8]")]
    [InlineData("2 tuning runs", "", "local.learning_rate=[0.1, 0.2]")]
    [InlineData("2 tuning runs", "", "local.optimizer={ kind: adam, beta1: 0.5 },{ kind: sgd }")]
    [InlineData("4 tuning runs", "tune: { model.hidden: [[8], [8, 8]] }", "local.clip_norm=null,1")]
    [InlineData("1 arm", "", "local.learning_rate=0.1,0.10,1e-1")]
    [InlineData("1 arm", "", "model.hidden=[8,4]")]
    public async Task ListsAndMappings_CanBeTuned_AndRepeatedValuesCountOnce(string plan, string section, string tune)
    {
        var (code, text, error) = await Captured.RunAsync(
            "run", File("fedavg", "", section), "--set", "rounds=2", "--seeds", "1", "--tune", tune, "--out", _folder["study"]);

        Assert.True(code == ExitCode.Done, error);
        Assert.StartsWith(plan, text);
        Assert.Contains("\nfedavg,0,complete,", System.IO.File.ReadAllText(_folder["study/runs.csv"]));
    }

    [Fact]
    public async Task AStudy_OverwritesNoInput_AndCompareDoesNotOverwriteAStudy()
    {
        var data = _folder.Write("runs.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 200).Select(i => $"{i % 7},{i % 2}\n")));
        string[] run = ["run", File("fedavg"), "--set", $"data={{ source: csv, path: {data}, clients: 3 }}", "--set", "rounds=1", "--seeds", "1", "--out"];

        var beside = await Captured.RunAsync([.. run, _folder.Path]);
        await Captured.RunAsync([.. run, _folder["study"]]);
        var inside = await Captured.RunAsync("compare", _folder["study"], "--result", "best", "--out", _folder["study"]);

        Assert.All([beside, inside], result => Assert.Equal((ExitCode.BadInput, true), (result.Code, result.Error.Contains("would overwrite"))));
        Assert.StartsWith("x,label", System.IO.File.ReadAllText(data));
    }

    [Fact]
    public async Task SeveralStudies_AreComparedAsTheirRuns()
    {
        foreach (var algorithm in new[] { "fedavg", "scaffold" })
            await Captured.RunAsync("run", File(algorithm), "--set", "rounds=2", "--seeds", "2", "--out", _folder[algorithm]);

        var (code, text, error) = await Captured.RunAsync("compare", _folder["fedavg"], _folder["scaffold"], "--out", _folder["figures"]);

        Assert.True(code == ExitCode.Done, error);
        Assert.Matches(@"vs fedavg.*\n.*\nfedavg .* ± .* baseline.*\nscaffold .* ± ", text);
    }

    [Theory]
    [InlineData("--tune -: this mode tunes one file", "--tune", "-")]
    [InlineData("--seeds: expected an integer from 1", "--seeds", "0")]
    [InlineData("--seeds: expected an integer from 1 to 1000, got five.", "--seeds", "five")]
    [InlineData("--tune: tuning requires a study with several seeds; add --seeds 5", "--tune", "local.learning_rate=1,2")]
    [InlineData("--keep-checkpoints: this option is for a study", "--keep-checkpoints")]
    [InlineData("--tune x: give a key and the values to try", "--seeds", "2", "--tune", "x")]
    [InlineData("error: --tune local.learning_rat=1,2: local.learning_rat: unknown", "--seeds", "2", "--tune", "local.learning_rat=1,2")]
    [InlineData("these files describe the same experiment", "--seeds", "2", "--set", "algorithm.name=fedavg")]
    public async Task WhatCannotBeCompared_IsRefused_AndNothingIsWritten(string expected, params string[] options)
    {
        var (code, _, error) = await Captured.RunAsync(["run", File("fedavg"), File("scaffold"), "--out", _folder["study"], .. options]);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains(expected, error);
        Assert.False(Directory.Exists(_folder["study"]));
    }

    [Fact]
    public async Task Json_HasALineForEachRunAndArm()
    {
        var (_, text, _) = await Captured.RunAsync("run", File("fedavg"), File("scaffold"), "--seeds", "1", "--out", _folder["study"], "--json");

        Assert.Equal(["planned", "finished", "finished", "compared", "compared"], text.Trim().Split('\n').Select(line => line.Split('"')[3]));
        Assert.Contains("\"arm\":\"scaffold\",\"seeds\":1,", text);
    }

    private static async Task<(int Code, string Out, string Error)> SearchAsync(string lines, string[] command)
    {
        using var output = new CapturedText();
        using var error = new CapturedText();
        using var input = new StringReader(lines);
        var code = await CommandLine.RunAsync(command, new Terminal(output, error, IsInteractive: false) { In = input });
        return (code, output.ToString(), error.ToString());
    }

    private string File(string algorithm, string options = "", string more = "") =>
        _folder.Write($"{algorithm}.yaml", $"{Experiment}\nalgorithm: {{ name: {algorithm}, {options} }}\n{more}");

    // Kills a command once so many runs of the study have begun.
    private async Task KillAsync(int runs, params string[] command)
    {
        using var process = TestProcess.Launch(new ProcessStartInfo("dotnet", [PublishedTool.Assembly, .. command, "--quiet"]));
        await Wait.Until(() => process.HasExited || Begun() >= runs, $"{runs} runs have begun");
        if (process.HasExited)
            Assert.Equal(ExitCode.Done, process.ExitCode);
        process.Kill();
        await process.WaitForExitAsync();
    }

    private int Begun() => !Directory.Exists(_folder["killed"]) ? 0
        : Directory.GetDirectories(_folder["killed"]).Sum(name => Directory.GetFiles(name, "metrics.csv", SearchOption.AllDirectories).Length);
}
