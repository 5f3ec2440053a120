namespace Starling.Client.Tests;

/// <summary>A result of an earlier release may be wrong, even if no correction of its own says so.</summary>
[Integration]
public sealed class EarlierReleaseTests : IDisposable
{
    private const string Risk = "Starling 0.4.0 computed results that may have been corrected since";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void TheChangelog_HasTheNewestReleaseWithCorrections()
    {
        var releases = SourceTree.Read("CHANGELOG.md").Split("\n## ")[1..];

        Assert.StartsWith($"{Starling.Runs.Results.BuildIdentity.Version}\n", releases[0]);
        Assert.StartsWith($"{Releases.NewestWithCorrections}\n", releases.First(release => release.Contains("### Results to repeat")));
    }

    [Theory]
    [InlineData("compare")]
    [InlineData("report")]
    public async Task ACommand_SaysSoOnce_AndOnlyForEarlierRuns(string command)
    {
        string[] earlier = [CopyRun("fedavg-index"), CopyRun("fedspeed")];
        await Captured.RunAsync("run", Path.Combine(earlier[0], "experiment.yaml"), "--set", $"output.directory={_folder["new"]}");
        var current = Directory.GetDirectories(_folder["new/fedavg-index"]).Single();

        Assert.Equal(1, await CountLines(earlier));
        Assert.Equal(1, await CountLines(current, earlier[1]));
        Assert.Equal(0, await CountLines(current));

        async Task<int> CountLines(params string[] runs)
        {
            string[] options = command == "compare" ? ["--out", _folder[$"out-{Guid.NewGuid()}"]] : [];
            var (code, output, error) = await Captured.RunAsync([command, .. runs, .. options]);
            Assert.True(code == ExitCode.Done, error);
            return (output + error).Split(Risk).Length - 1;
        }
    }

    [Fact]
    public async Task TheDashboard_SaysSo()
    {
        CopyRun("fedspeed");

        await using var page = await PageServer.StartAsync(_folder["runs"], 0);
        using var http = new HttpClient(new AsOwner());
        var list = System.Text.Json.Nodes.JsonNode.Parse(await http.GetStringAsync($"{page.Url}v1/experiments/newest"))!;
        var id = (string)list["runs"]![0]!["id"]!;

        Assert.Contains(Risk, await http.GetStringAsync($"{page.Url}v1/experiments/{id}/details"));
    }

    [Fact]
    public async Task AResumedRun_KeepsTheVersionThatStartedIt()
    {
        var run = CopyRun("fedavg-index", "interrupted");

        await Captured.RunAsync("resume", run);

        var manifest = Manifest.Read(Path.Combine(run, "manifest.json"));
        Assert.Equal(("complete", "0.4.0"), (manifest.Status, manifest.Version));
    }

    private string CopyRun(string name, string state = "complete") =>
        Directory.GetDirectories(_folder.Copy(StoredData.Locate($"5385dcb8/{state}/{name}"), $"runs/{name}")).Single();
}
