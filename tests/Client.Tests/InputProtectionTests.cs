namespace Starling.Client.Tests;

/// <summary>No command overwrites one of its inputs, however its path is spelled.</summary>
public sealed class InputProtectionTests : IDisposable
{
    private const string Links = "to,from,bits_per_second,latency_s\n0,1,9e8,0.0005\n";
    private const string Experiment =
        """
        rounds: 2
        data: { source: digits, train_samples: 40, clients: 2 }
        model: { kind: linear }
        local: { steps: 2, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: diloco }
        devices: { kind: constant, per_sample: 200us }

        """;

    private readonly TempFolder _folder = new();

    public InputProtectionTests() => Directory.CreateDirectory(_folder["real/inner"]);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("real")]
    [InlineData("real/inner/../.")]
    public async Task Advise_GivesItsOutputsOtherNames(string output)
    {
        var (file, links) = (_folder.Write("real/best.yaml", Experiment), _folder.Write("real/links.csv", Links));

        var (code, text, error) = await Captured.RunAsync("advise", file, "--links", links, "--steps", "8", "--out", _folder[output]);

        Assert.True(code == ExitCode.Done, error);
        Assert.Equal((Experiment, Links), (File.ReadAllText(file), File.ReadAllText(links)));
        Assert.Contains($"starling run {Path.Combine(_folder[output], "advised-best.yaml")}", text);
        Assert.Contains("advised-links.csv", File.ReadAllText(_folder["real/advised-best.yaml"]));
        Assert.Equal(3, File.ReadAllLines(_folder["real/advised-links.csv"]).Length);
    }

    [UnixFact("symbolic links")]
    public Task Advise_FollowsLinks()
    {
        CreateAlias();
        return Advise_GivesItsOutputsOtherNames("alias");
    }

    [UnixFact("symbolic links")]
    public async Task Time_KeepsATableThatTheExperimentReads()
    {
        CreateAlias();
        const string Table = Links + "1,0,9e8,0.0005\n";
        File.CreateSymbolicLink(_folder["edges.csv"], _folder.Write("real/rounds.csv", Table));
        var file = _folder.Write("a.yaml", Experiment + "network: { kind: edges, path: edges.csv, all_reduce: ring }");

        await AssertRejectedAsync("real/rounds.csv", "time", file, "--out", _folder["alias"]);
        Assert.False(File.Exists(_folder["real/events.npz"]));
    }

    [UnixFact("symbolic links")]
    public async Task DataShow_KeepsTheExperimentFile_AlsoFromItsTemporaryFile()
    {
        CreateAlias();
        await AssertRejectedAsync("real/a.yaml", "data", "show", _folder.Write("real/a.yaml", Experiment), "--svg", _folder["alias/a.yaml"]);
        await AssertRejectedAsync("a.svg.tmp", "data", "show", _folder.Write("a.svg.tmp", Experiment), "--svg", _folder["a.svg"]);
    }

    [Fact]
    public async Task TheFilesOfAStoredRun_AreKept_ExceptItsReport()
    {
        var run = (await Captured.RunAsync("run", _folder.Write("a.yaml", Experiment), "--out", _folder["runs"], "--quiet")).Out.Trim();

        await AssertRejectedAsync(Path.Combine(run, "metrics.csv"), "report", run, run, "--out", Path.Combine(run, "metrics.csv"));
        await AssertRejectedAsync(Path.Combine(run, "events.npz"), "time", Path.Combine(run, "experiment.yaml"), "--out", run);
        var other = _folder.Copy(run, "other");
        Assert.Equal(ExitCode.Done, (await Captured.RunAsync("report", run, other, "--out", Path.Combine(run, "report.html"))).Code);
    }

    private void CreateAlias()
    {
        Directory.CreateSymbolicLink(_folder["inner"], "real/inner");
        Directory.CreateSymbolicLink(_folder["alias"], "inner/..");
    }

    private async Task AssertRejectedAsync(string input, params string[] command)
    {
        var before = File.ReadAllBytes(_folder[input]);

        var (code, _, error) = await Captured.RunAsync(command);

        Assert.Contains("which is an input of this command", error);
        Assert.Equal(ExitCode.BadInput, code);
        Assert.Equal(before, File.ReadAllBytes(_folder[input]));
    }
}
