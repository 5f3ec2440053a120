namespace Starling.Simulation.Tests.Runs.Reuse;

[Integration]
public sealed class EditedResumeTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly EditedProject _project;
    private readonly RunFolder _run;

    public EditedResumeTests()
    {
        _project = new(_folder) { HasOwnModel = true };
        var experiment = _project.LoadArms()[1].Experiment;
        experiment = experiment with { Output = experiment.Output with { Directory = _folder["study"] } };
        _run = new(new Simulator(TimeProvider.System).RunRead(experiment, new Recorder(), CancellationToken.None).Directory);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void BothVersionsAreKept_AndAStudyDoesNotKeepTheRun()
    {
        var first = Manifest.Read(_run.Manifest).Program!;
        var edited = _project with { Code = 1, Settings = 1 };

        Assert.StartsWith("mine.py and settings.json changed before round 3", Assert.Single(Resume(edited, rounds: 3)));
        Assert.Empty(Resume(edited, rounds: 4));
        Assert.StartsWith("mine.py changed before round 5", Assert.Single(Resume(edited with { Code = 0 }, rounds: 5)));

        var manifest = Manifest.Read(_run.Manifest);
        Assert.Equal(first.Sha256, manifest.Program!.Sha256);
        Assert.Equal(first.OpenedFiles, manifest.Program.OpenedFiles);
        Assert.Equal(manifest.Inputs!.Warnings, manifest.Observations.Take(2));
        Assert.StartsWith("CODE, LAYERS = 0", File.ReadAllText(_run.In("inputs/mine.py")));
        Assert.StartsWith("CODE, LAYERS = 1", File.ReadAllText(_run.In("inputs-from-round-3/mine.py")));
        Assert.Equal(0, (_project with { Rounds = 5 }).Plan("study").Forecast(CancellationToken.None).CountRuns(RunAction.Keep));
    }

    [Fact]
    public void AnAttemptThatSavedNoRound_LeavesNoEdit()
    {
        var edited = (_project with { Code = 1 }).LoadPlugIn();
        Assert.ThrowsAny<OperationCanceledException>(() => Simulator.Resume(_run.Path, new Recorder(), new(canceled: true), null, edited, 4));

        Assert.Empty(Resume(_project, rounds: null));

        Assert.Null(Manifest.Read(_run.Manifest).Inputs!.Edits);
        Assert.False(Directory.Exists(_run.In("inputs-from-round-3")));
    }

    [Fact]
    public void ARunThatStartsAgain_IsOneOfTheNewCode()
    {
        File.Delete(_run.Checkpoint);
        var edited = _project with { Code = 1 };

        Assert.Empty(Resume(edited, rounds: null));

        Assert.StartsWith("CODE, LAYERS = 1", File.ReadAllText(_run.In("inputs/mine.py")));
        Assert.Equal(1, edited.Plan("study").Forecast(CancellationToken.None).CountRuns(RunAction.Keep));
    }

    [Fact]
    public void ARunWithoutRoundsLeft_KeepsItsRecord()
    {
        Assert.Empty(Resume(_project with { Code = 1, Settings = 1, Python = "other" }, rounds: null));

        Assert.Equal(_project.Python, Manifest.Read(_run.Manifest).Inputs!.Python);
        Assert.Equal(1, _project.Plan("study").Forecast(CancellationToken.None).CountRuns(RunAction.Keep));
    }

    [Fact]
    public void AnotherPyTorch_IsRecorded_ButDoesNotMixTheKernels()
    {
        Assert.Empty(Resume(_project with { Python = "other" }, rounds: 3));

        Assert.False(Manifest.Read(_run.Manifest).MixedKernels);
        Assert.False(Stored.Verify(_run.Path, catalogue: _project.LoadPlugIn()).SameKernels);
    }

    [Fact]
    public void AnEarlierRunThatDiffers_HasAnUnknownPyTorch()
    {
        (Manifest.Read(_run.Manifest) with { Inputs = null }).Write(_run.Manifest);

        Assert.DoesNotContain(ListNotes(_project), note => note.Contains("unknown"));
        Assert.Contains(ListNotes(_project with { Hidden = 1 }), note => note.Contains("processor of this run are unknown"));

        IReadOnlyList<string> ListNotes(EditedProject project) =>
            Stored.Verify(_run.Path, catalogue: project.LoadPlugIn()).Notes;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ATranslatedModuleWithAnOwnAlgorithm_AsksForItsPlugIn(bool isEarlier)
    {
        if (isEarlier)
            (Manifest.Read(_run.Manifest) with { Inputs = null }).Write(_run.Manifest);

        var error = Assert.Throws<InputException>(() => Stored.Verify(_run.Path));

        Assert.Contains("this run used the plug-in mine.py", error.Message);
    }

    private IReadOnlyList<string> Resume(EditedProject project, int? rounds)
    {
        var recorder = new Recorder();
        Simulator.Resume(_run.Path, recorder, CancellationToken.None, catalogue: project.LoadPlugIn(), rounds: rounds);
        return recorder.Setup!.InputNotes;
    }
}
