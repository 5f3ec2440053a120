using System.Text.Json.Nodes;

namespace Starling.Client.Tests.Commands;

/// <summary>The errors of plausible commands name one that works.</summary>
[Integration]
public sealed class RemedyTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _file;

    public RemedyTests() => _file = _folder.Write(
        "small.yaml",
        """
        rounds: 2
        data: { source: digits, clients: 4, train_samples: 200 }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("runs", "`starling page`")]
    [InlineData("plot", "`starling compare RUNS --out DIR`")]
    [InlineData("list algorithms", "`starling algorithms`")]
    [InlineData("list datasets", "`starling data list`")]
    public async Task AnotherCommand_IsNamed(string line, string remedy) => Assert.Contains(remedy, await FailAsync(line.Split(' ')));

    [Theory]
    [InlineData("run", "net.py")]
    [InlineData("plan", "net.cs")]
    [InlineData("run", "net.dll")]
    public async Task APlugInAfterTheFile_GetsTheCorrectedCommand(string command, string name)
    {
        var error = await FailAsync(command, _file, _folder.Write(name, ""), "--set", "rounds=1");

        Assert.Matches($@"a plug-in goes first.*\nRun: starling {command} \S*{name}\S* \S*small.yaml\S* --set .rounds=1.\n$", error);
    }

    [Theory]
    [InlineData("output.best=true", "output.best: write test_accuracy, or another column")]
    [InlineData("local.epochs=0.5", "set local.steps instead")]
    [InlineData("algorithm.name=zzzzzz", "pass that file first")]
    public async Task AWrongValue_NamesTheRightOne(string set, string remedy) =>
        Assert.Contains(remedy, await FailAsync("run", _file, "--set", set, "--out", _folder["runs"]));

    [Fact]
    public async Task AFileInTheWorkingDirectory_GetsItsFullPath()
    {
        var existing = Directory.GetFiles(Environment.CurrentDirectory)[0];

        var error = await FailAsync("plan", _file, "--set", "data.source=csv", "--set", $"data.path={Path.GetFileName(existing)}");

        Assert.Contains($"for the one in the working directory, write {existing}", error);
    }

    [Fact]
    public async Task ReportOfAStudy_NamesCompare()
    {
        await Captured.RunAsync("run", _file, "--seeds", "1", "--out", _folder["study"]);

        Assert.Matches(@"`starling compare \S*study\S* --out figures`", await FailAsync("report", _folder["study"]));
    }

    [Fact]
    public async Task ResumeOfAnOutputDirectory_TakesItsOnlyRun_OrListsThem()
    {
        await Captured.RunAsync("run", _file, "--out", _folder["out"]);
        var (code, _, notes) = await Captured.RunAsync("resume", _folder["out"], "--rounds", "3");
        await Captured.RunAsync("run", _file, "--set", "name=other", "--out", _folder["out"]);

        var error = await FailAsync("resume", _folder["out"]);

        Assert.True(code == ExitCode.Done, notes);
        Assert.Contains("this directory has 2 runs", error);
        Assert.Equal(2, error.Split('\n').Count(line => line.Contains("starling resume", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task CompareInATerminal_SaysWhatEachNumberedArmChanged()
    {
        string[] sets = ["seed=0", "local.learning_rate=0.3", "local.steps=3", "local.momentum=0.5", "algorithm.name=fedau", "data.clients=5"];
        foreach (var set in sets)
            await Captured.RunAsync("run", _file, "--set", set, "--out", _folder["runs"]);
        using var screen = new CapturedText();

        await CommandLine.RunAsync(["compare", _folder["runs/small"], "--out", _folder["page"]], new(screen, screen, IsInteractive: true));

        string[] changes =
            ["the most common settings", "local.learning_rate 0.3", "local.steps 3", "local.momentum 0.5", "algorithm fedau.*", "data.clients 5"];
        Assert.All(changes, change => Assert.Matches($@"\nsmall \d: {change}\n", screen.ToString()));
    }

    [Fact]
    public async Task ARunWithOneClient_SaysSo()
    {
        var (_, output, error) = await Captured.RunAsync("run", _file, "--set", "data.clients=1", "--out", _folder["runs"]);

        Assert.Contains("fedavg, 1 client, ", output + error);
    }

    [Fact]
    public async Task TheMedianOfAReport_IsThatOfDataShow()
    {
        var run = await Captured.RunAsync("run", SourceTree.Path("examples/quickstart.yaml"), "--set", "rounds=1", "--quiet", "--out", _folder["runs"]);

        var views = JsonNode.Parse(File.ReadAllText(Path.Combine(run.Out.Trim(), "views.json")))!;

        Assert.Equal(61, (int)views["data"]!["samples"]![1]!);
    }

    private static async Task<string> FailAsync(params string[] command)
    {
        var (code, _, error) = await Captured.RunAsync(command);
        Assert.Equal(ExitCode.BadInput, code);
        return error;
    }
}
