using Starling.Experiments.Writing;
using Starling.Runs.Page;

namespace Starling.Client.Tests;

/// <summary>What a new user types either works or names the remedy.</summary>
[Integration]
public sealed class FirstAttemptTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("help", "`starling --help`")]
    [InlineData("data help", "`starling data --help`")]
    [InlineData("status", "`starling list`")]
    [InlineData("download", "`starling fetch`")]
    [InlineData("partition", "`starling data show`")]
    [InlineData("resume run --set rounds=420", "use --rounds 420.")]
    [InlineData("resume run --set=rounds=420", "use --rounds 420.")]
    [InlineData("resume run --set seed=2", "`starling run FILE`")]
    public async Task AGuess_NamesTheRemedy(string command, string remedy)
    {
        var (code, _, error) = await Captured.RunAsync(command.Split(' '));

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains(remedy, error);
    }

    [Fact]
    public async Task Resume_TakesTheOnlyRunOfAnExperiment_AndListsSeveral()
    {
        string[] run = ["run", _folder.Write("small.yaml", CompareTests.Experiment), "--set", "rounds=1", "--out", _folder.Path];
        Assert.Matches(@"parameters, 1 round\b", (await Captured.RunAsync(run)).Out);

        var one = await Captured.RunAsync("resume", _folder["small"], "--rounds", "2");
        await Captured.RunAsync(run);
        var several = await Captured.RunAsync("resume", _folder["small"], "--rounds", "3");

        Assert.Contains("round 2/2", one.Out);
        Assert.Equal(ExitCode.BadInput, several.Code);
        Assert.All(Directory.GetDirectories(_folder["small"]), directory => Assert.Matches($"{Path.GetFileName(directory)}['\"]? --rounds 3", several.Error));
    }

    [Fact]
    public async Task TheSummary_HasEachNoteOnce_AndNamesTheDirectory()
    {
        var (_, output, _) = await Captured.RunAsync(
            "run", SourceTree.Path("examples/quickstart.yaml"), "--set", "algorithm.name=dfedsam", "--set", "topology.kind=ring",
            "--set", "rounds=20", "--out", _folder.Path);

        var summary = output.Split("round 20/20")[1].Split('\n');
        Assert.Single(summary, line => line.Contains("of the edges are active"));
        Assert.Contains(_folder.Path, summary.Single(line => line.Contains("starling resume")));
    }

    [Fact]
    public void ACopyInTheDashboard_IsTheSameExperiment() => Assert.All(SourceTree.ListExamples(), file =>
    {
        var experiment = ExperimentFile.Load(file);
        var submitted = ResolvedExperimentWriter.Write(experiment, path => path);

        var copy = RunConfiguration.RemoveDefaults(submitted);

        Assert.DoesNotContain("checkpoint_seconds", copy);
        Assert.Equal(submitted, ResolvedExperimentWriter.Write(ExperimentFile.Load(_folder.Write("copy.yaml", copy)), path => path));
        Assert.Equal(File.ReadAllText(file), RunConfiguration.RemoveDefaults(File.ReadAllText(file)));
    });
}
