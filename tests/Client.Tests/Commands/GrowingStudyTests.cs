using Starling.Runs.Studies.Records;

namespace Starling.Client.Tests.Commands;

public sealed class GrowingStudyTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public GrowingStudyTests() => _folder.Write("a.yaml", """
        rounds: 2
        parallelism: 1
        data: { source: digits, clients: 2 }
        model: { kind: linear }
        local: { steps: 2, batch_size: 32, learning_rate: 1 }
        algorithm: { name: fedavg }
        """);

    private string Folder => _folder["study"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false, "0.000001,1e-5,0.1", 1)]
    [InlineData(true, "0.1,0.000001,1e-5", 1)]
    [InlineData(false, "0.00001,0.1,0.5", 3)]
    public async Task AWiderGrid_TrainsNewCandidatesAndChangedChoices(bool isEarlier, string rates, int trained)
    {
        await TuneAsync("0.00001,0.1");
        if (isEarlier)
            EditPlan(study => study with { Arms = [study.Arms[0] with { Candidates = null }] });

        var (_, text, _) = await TuneAsync(rates);

        Assert.Contains("5 runs: 2 kept, 1 to train, 2 to decide after tuning", text);
        Assert.Contains("a, tuning clip_norm 0.1 (reused)", text);
        Assert.Equal(4 + trained, Directory.GetFiles(Folder, "manifest.json", SearchOption.AllDirectories).Length);
    }

    [Fact]
    public async Task AGrid_CannotLoseACandidateOrHideAnotherChange()
    {
        await TuneAsync("0.1,0.2");

        var (_, _, narrower) = await TuneAsync("0.2,0.4");
        var (_, _, changed) = await TuneAsync("0.1,0.2,0.4", "--set", "local.steps=3");
        var (_, _, shorter) = await TuneAsync("0.1,0.2,0.4", "--set", "rounds=1");

        Assert.Contains("candidate clip_norm 0.1, which cannot be removed", narrower);
        Assert.Contains("local.steps: 2 (now 3)", changed);
        Assert.Contains("can only be increased", shorter);
    }

    [Fact]
    public async Task AnInterruptedExtension_CountsAndComparesItsFinishedRuns()
    {
        await TuneAsync("0.1,0.2");
        var (_, before, _) = await Captured.RunAsync("compare", Folder);
        using var stop = new CancellationTokenSource();
        var request = new StudyRequest([_folder["a.yaml"]], [], ["local.clip_norm=0.1,0.2,0.4"], [], 3, null);
        var arms = new ArmLoader(request, Catalogue.BuiltIn, StudyFile.Read(Folder), new(3, stop.Token)).Load(stop.Token);
        var study = new Starling.Runs.Studies.Execution.Study(Folder, arms, 3);
        study.Forecast(stop.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => study.RunAsync(_ => stop.Cancel(), stop.Token));
        var (_, after, warning) = await Captured.RunAsync("compare", Folder);
        var (_, undone, _) = await TuneAsync("0.1,0.2");

        Assert.Equal((4, 6), (study.KeptRuns, study.Runs));
        Assert.Equal(before, after);
        Assert.Contains("lack the seeds or arms that were added last", warning);
        Assert.Contains("4 runs: 4 kept", undone);
    }

    private void EditPlan(Func<StudyFile, StudyFile> edit) => edit(StudyFile.Read(Folder)!).Write(Folder);

    private async Task<(int, string, string)> TuneAsync(string rates, params string[] options) => await Captured.RunAsync(
        ["run", _folder["a.yaml"], "--seeds", "2", "--tune", $"local.clip_norm={rates}", "--out", Folder, .. options]);
}
