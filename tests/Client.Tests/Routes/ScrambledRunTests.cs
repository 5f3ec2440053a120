namespace Starling.Client.Tests.Routes;

/// <summary>Runs of 5864ecd0 that request only upload metrics. That version scrambled their results per client, and could not resume them.</summary>
[Integration]
public sealed class ScrambledRunTests : IDisposable
{
    private const string Archive = "5864ecd0-scrambled";
    private const string Warning = "scrambled this run";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task ARefusedRun_ResumesToItsHash()
    {
        var (_, output, _) = await Captured.RunAsync("resume", CopyRun("5864ecd0/refused/upload-metrics"));

        Assert.Contains("76792c6fa730cacb10f7ddecc2c44e490039088ef8bdd57a0f3983036e4b8753", output);
    }

    [Theory]
    [InlineData("interrupted")]
    [InlineData("complete")]
    public async Task Resuming_GivesTheResultsOfANewRun(string state)
    {
        var run = CopyRun($"{Archive}/{state}/uploads");
        var (_, straight, _) = await Captured.RunAsync(
            "run", StoredData.Locate($"{Archive}/uploads.yaml"), "--set", "evaluation.objective=uniform", "--quiet", "--out", _folder["new"]);

        var (code, _, error) = await Captured.RunAsync("resume", run);

        Assert.True(code == ExitCode.Done, error);
        RunOutputs.AssertEqual(RunOutputs.Read(straight.Trim()), RunOutputs.Read(run), state);
        Assert.Equal(3, (await ReadDetailsAsync()).Views!.Accuracies.Count);
    }

    [Fact]
    public Task ARunWithShiftedRows_IsRejected() =>
        RejectedResumeTests.AssertRejectedAsync(new(CopyRun($"{Archive}/resumed/uploads")), "scrambled the clients' results in this file");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ThePages_HideTheWrongAccuracies(bool hasArrays)
    {
        var run = CopyRun($"{Archive}/complete/uploads");
        if (!hasArrays)
            File.Delete(Path.Combine(run, "evaluation.npz"));

        var details = await ReadDetailsAsync();
        await Captured.RunAsync("report", run);

        Assert.Empty(details.Views!.Accuracies);
        Assert.All(details.Views.ClientTable!.Rows, row => Assert.Empty(row.Accuracies));
        Assert.Contains(Warning, details.Observations[0]);
        var report = File.ReadAllText(Path.Combine(run, "report.html"));
        Assert.Contains(Warning, report);
        Assert.DoesNotContain("\"histogram\":", report);
    }

    private string CopyRun(string path) => Directory.GetDirectories(_folder.Copy(StoredData.Locate(path), "runs/stored")).Single();

    private async Task<PageDetails> ReadDetailsAsync()
    {
        using var runs = new LocalRuns(_folder["runs"]);
        var list = await runs.List(1, new HashSet<string>());
        return await runs.Details(list.Runs[0].Id);
    }
}
