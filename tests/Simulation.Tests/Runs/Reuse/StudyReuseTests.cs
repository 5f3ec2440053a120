namespace Starling.Simulation.Tests.Runs.Reuse;

[Slow]
public sealed class StudyReuseTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task TheForecast_SaysWhyRunsAreTrainedAgain()
    {
        var project = new EditedProject(_folder);
        Assert.Equal("2 runs: 0 kept, 2 to train", await RunAsync(project.Plan("study")));

        Assert.Equal("2 runs: 2 kept, 0 to train", Forecast(project));
        Assert.Equal("2 runs: 1 kept, 1 to train (mine.py changed)", Forecast(project with { Code = 1 }));
        Assert.Equal("4 runs: 1 kept, 3 to train (settings.json changed; 2 new)", Forecast(project with { Settings = 1, Seeds = 2 }));
        Assert.Equal("2 runs: 0 kept, 2 to train (data.csv changed)", Forecast(project with { Data = 1 }));
        Assert.Equal("2 runs: 0 kept, 2 to train (more rounds, and no checkpoint from --keep-checkpoints)", Forecast(project with { Rounds = 3 }));
    }

    [Fact]
    public async Task RunsWithoutTheRecord_DependOnThePlugInAlone()
    {
        var project = new EditedProject(_folder);
        await RunAsync(project.Plan("study"));
        foreach (var path in ListManifests())
        {
            var manifest = Manifest.Read(path);
            (manifest with { Inputs = null, Program = manifest.Program! with { IsUnused = false, OpenedFiles = null } }).Write(path);
        }

        Assert.Equal("2 runs: 2 kept, 0 to train", Forecast(project with { Settings = 1 }));
        Assert.Equal("2 runs: 0 kept, 2 to train (mine.py changed)", Forecast(project with { Code = 1 }));
    }

    [Fact]
    public async Task ALargeFileThatAnEarlierVersionDidNotRecord_IsNoChange()
    {
        var project = new EditedProject(_folder) { HasOwnModel = true };
        await RunAsync(project.Plan("study"));
        RewriteManifests(manifest => manifest with
        {
            Program = manifest.Program! with { OpenedFiles = manifest.Program.OpenedFiles!.Where(file => !file.Key.EndsWith("csv")).ToDictionary() },
        });
        Assert.Equal("2 runs: 1 kept, 1 to train (table.csv changed)", Forecast(project));

        RewriteManifests(manifest => manifest with { Inputs = null });

        Assert.Equal("2 runs: 2 kept, 0 to train", Forecast(project with { Main = 1 }));
        Assert.Equal("2 runs: 0 kept, 2 to train (the initial parameters changed)", Forecast(project with { Weights = 1 }));
    }

    [Fact]
    public async Task ABaselineWithAnOlderCopyOfTheCode_IsNoDifference_AndVerifies()
    {
        var project = new EditedProject(_folder) { HasOwnModel = true };
        await RunAsync(project.Plan("study"));
        project = project with { Code = 1, Settings = 1, Seeds = 2 };
        var study = project.Plan("study");

        Assert.Equal("4 runs: 1 kept, 3 to train (mine.py changed; settings.json changed; 2 new)", await RunAsync(study));
        Assert.Empty(study.TableWarnings);
        Assert.DoesNotContain("version", File.ReadAllText(_folder["study/table.txt"]));
        var verified = StudyVerification.Run(_folder["study"], most: null, project.LoadPlugIn(), CancellationToken.None);
        Assert.Empty(verified.Differing);
        Assert.DoesNotContain(verified.Notes, note => note.Contains("changed"));
        Assert.StartsWith("4 runs: 0 kept, 4 to train (mine.py changed", Forecast(project with { Layers = 1 }));
    }

    [Fact]
    public async Task AnEndedRunWithoutItsMetrics_IsTrainedAgain()
    {
        var project = new EditedProject(_folder);
        await RunAsync(project.Plan("study"));
        File.Delete(Path.Combine(Path.GetDirectoryName(ListManifests()[0])!, "metrics.csv"));

        Assert.Equal("2 runs: 1 kept, 1 to train", await RunAsync(project.Plan("study")));
    }

    [Fact]
    public async Task SeedsOfOneVersion_JoinTheRunsWithTheSameWeights()
    {
        var project = new EditedProject(_folder) { HasOwnModel = true, Arms = 1, Seeds = 3 };
        await RunAsync(project.Plan("old"));
        await RunAsync((project with { Weights = 1, Seeds = 1 }).Plan("study"));
        var folders = Directory.GetDirectories(_folder["old/fedavg"]).Concat(Directory.GetDirectories(_folder["study/fedavg"]));

        var arms = Arm.GroupRuns([.. folders.Select(ScoredRun.Read)], out _);

        Assert.Equal([3, 1], arms.Select(arm => arm.Runs.Count));
        Assert.Equal("the initial parameters", Assert.Single(ArmDifferences.Find(arms)).Name);
    }

    [Fact]
    public async Task AComparison_SeparatesVersionsOfTheSettings_ButNotOfAnUnusedPlugIn()
    {
        var project = new EditedProject(_folder);
        await RunAsync(project.Plan("study"));
        await RunAsync((project with { Settings = 1 }).Plan("study"));
        await RunAsync((project with { Code = 1, Seeds = 2 }).Plan("study"));

        var arms = Arm.GroupRuns([.. ListManifests().Select(path => ScoredRun.Read(Path.GetDirectoryName(path)!))], out var notes);

        Assert.Equal(["fedavg 2", "mine 1", "mine 1", "mine 2"], arms.Select(arm => $"{arm.Keys["algorithm.name"]} {arm.Runs.Count}").Order());
        Assert.Empty(notes);
    }

    [Fact]
    public async Task AFileThatChangesDuringAStudy_GetsAWarning_AndItsRunsAreRepeated()
    {
        var project = new EditedProject(_folder);
        var arms = project.LoadArms();
        var study = new Study(_folder["study"], arms, 1);
        var opened = arms[0].Experiment.Catalogue.Program!.Opened!;

        await study.RunAsync(_ => opened.AddRead("<plug-in>/settings.json", "another hash", isImporting: true), CancellationToken.None);

        Assert.StartsWith("settings.json changed while the study ran", Assert.Single(study.TableWarnings));
        Assert.Equal("2 runs: 1 kept, 1 to train (settings.json changed)", Forecast(project));
    }

    [Fact]
    public void AFileThatIsFirstReadInTraining_IsInTheManifestBeforeTheNextCheckpoint()
    {
        var project = new EditedProject(_folder) { Rounds = 3 };
        var experiment = project.LoadArms()[1].Experiment;
        experiment = experiment with { Output = experiment.Output with { Directory = _folder["study"] } };
        var recorder = new Recorder { Then = ReadLateAndDie };

        Assert.Throws<TimeoutException>(() => new Simulator(TimeProvider.System).RunRead(experiment, recorder, CancellationToken.None));

        Assert.Equal("2 runs: 0 kept, 1 to resume, 1 to train", Forecast(project));
        _folder.Write("late.json", "1");
        Assert.Equal("2 runs: 0 kept, 2 to train (late.json changed; 1 new)", Forecast(project));

        void ReadLateAndDie(RoundRecord record)
        {
            if (record.Round == 2)
                experiment.Catalogue.Program!.Opened!.AddRead("<plug-in>/late.json", "missing", isImporting: false);
            if (record.Round == 3)
                throw new TimeoutException();
        }
    }

    [Fact]
    public void AFileThatTheImportNowReads_IsAChange_UnlessThePlugInWritesIt()
    {
        var opened = new OpenedFiles(_folder.Path);
        opened.AddRead("override.json", "1", isImporting: true);
        opened.AddRead("other-arm.json", "2", isImporting: false);
        opened.AddRead("cache.json", "3", isImporting: true);
        opened.AddWritten("cache.json");

        Assert.Equal(["override.json"], opened.ListReadOnImport(includesLarge: true));
        Assert.Equal(["other-arm.json", "override.json"], opened.CreateRecord(earlier: null).Keys);
    }

    [Fact]
    public async Task MoreRounds_ExtendTheSixCoreAlgorithms_ToTheFilesOfANewStudy()
    {
        string[] algorithms = ["fedavg", "fedau", "fedspeed", "dfedsam", "onebit_adam", "econtrol"];
        await RunAsync(Plan("study", 3));
        var longer = Plan("study", 6);

        Assert.Equal("6 runs: 0 kept, 6 to extend, 0 to train", await RunAsync(longer));

        Assert.Equal(0.5, longer.Worked);
        await RunAsync(Plan("new", 6));
        Assert.Equal(HashFiles("new"), HashFiles("study"));
        Assert.Empty(StudyVerification.Run(_folder["study"], most: null, catalogue: null, CancellationToken.None).Differing);

        Study Plan(string name, int rounds)
        {
            string[] sets = [$"rounds={rounds}", "evaluation.every=2", "evaluation.metrics=[f1]", "output.trajectory=true"];
            return new(_folder[name], [.. algorithms.Select(algorithm => CreateArm(algorithm, sets))], 1) { KeepsCheckpoints = true };
        }

        string[] HashFiles(string name) =>
        [
            .. from arm in StudyFile.Read(_folder[name])!.Arms
               from file in Directory.GetFiles(Path.Combine(_folder[name], arm.Runs[0].Folder), "*.npz").Order()
               select $"{arm.Name} {Path.GetFileName(file)} {FileHashes.Compute(file).Sha256}",
        ];
    }

    [Fact]
    public async Task ARunWhoseScheduleFollowsItsRounds_IsNotExtended()
    {
        await RunAsync(Plan(2));

        Assert.Equal("1 run: 0 kept, 1 to train (more rounds, and local.schedule.total depends on their number)", await RunAsync(Plan(3)));

        Study Plan(int rounds) =>
            new(_folder["study"], [CreateArm("fedavg", $"rounds={rounds}", "local.schedule={ kind: cosine }")], 1) { KeepsCheckpoints = true };
    }

    [Fact]
    public async Task TheReportedRunsOfATunedArm_AreDecidedAfterItsTuning()
    {
        await RunAsync(Plan(2));
        Assert.Equal("3 runs: 3 kept, 0 to train", await RunAsync(Plan(2)));
        var longer = Plan(4);

        Assert.Equal("3 runs: 0 kept, 2 to extend, 0 to train, 1 to decide after tuning", await RunAsync(longer));
        Assert.Equal(0.5, longer.Worked);

        Study Plan(int rounds)
        {
            var candidates = from rate in (string[])["0.00001", "0.5"]
                             let arm = CreateArm("fedavg", $"rounds={rounds}", $"local.clip_norm={rate}")
                             select new Candidate(new Dictionary<string, string> { ["local.clip_norm"] = rate }, arm.Experiment);
            return new(_folder["study"], [new("fedavg", "fedavg.yaml", [.. candidates])], 1) { KeepsCheckpoints = true };
        }
    }

    [Theory]
    [InlineData("rounds=1", "with rounds: 2, which can only be increased;")]
    [InlineData("output.mlflow=true", "with output.mlflow: ")]
    [InlineData("local.learning_rate=0.3", "with local.learning_rate: 0.1 (now 0.3);")]
    public async Task AChangedKey_IsNamed(string set, string expected)
    {
        string[] sets = ["rounds=2", "local.learning_rate=0.1"];
        await RunAsync(new(_folder["study"], [CreateArm("fedavg", sets)], 1));

        var error = Assert.Throws<InputException>(() => new Study(_folder["study"], [CreateArm("fedavg", [.. sets, set])], 1));

        Assert.Contains(expected, Assert.Single(error.Faults));
    }

    [Fact]
    public async Task AClaimedRun_IsSkippedAndThenReused_AndTheTableIsWrittenOnce()
    {
        var project = new EditedProject(_folder);
        var arms = project.LoadArms();
        using var claim = new StudyLocks(_folder["study"]).TryClaimRun(arms[0].Experiment)!;
        var events = new List<string>();
        var study = new Study(_folder["study"], arms, 1) { Waiting = FinishElsewhere, Warn = events.Add };

        await study.RunAsync(step => events.Add($"{step.Run.Arm} {(step.IsReused ? "reused" : "trained")}"), CancellationToken.None);

        Assert.Equal(["mine trained", "waiting for 1", "2 runs: 1 kept, 1 to train", "fedavg reused"], events);
        Assert.Equal("written by the other", File.ReadAllText(_folder["study/table.md"]));
        await RunAsync(project.Plan("study"));
        Assert.Contains("fedavg", File.ReadAllText(_folder["study/table.md"]));

        void FinishElsewhere(int runs)
        {
            events.Add($"waiting for {runs}");
            claim.Dispose();
            events.Add(RunAsync(project.Plan("study")).GetAwaiter().GetResult());
            _folder.Write("study/table.md", "written by the other");
        }
    }

    [Fact]
    public async Task AProcessWithOtherSettings_DoesNotReplaceAStudyThatStartedMeanwhile()
    {
        var late = new Study(_folder["study"], [CreateArm("fedavg", "rounds=1", "local.learning_rate=0.3")], 1);
        await RunAsync(new(_folder["study"], [CreateArm("fedavg", "rounds=1")], 1));

        var error = await Assert.ThrowsAsync<InputException>(() => RunAsync(late));

        Assert.Contains("local.learning_rate", Assert.Single(error.Faults));
    }

    private static string Forecast(EditedProject project) => project.Plan("study").Forecast(CancellationToken.None).ToString();

    private static async Task<string> RunAsync(Study study)
    {
        var forecast = study.Forecast(CancellationToken.None);
        await study.RunAsync(_ => { }, CancellationToken.None);
        return forecast.ToString();
    }

    private PlannedArm CreateArm(string algorithm, params string[] sets) =>
        new(algorithm, $"{algorithm}.yaml", [new(new Dictionary<string, string>(), Digits.In(_folder.Path, algorithm, sets))]);

    private void RewriteManifests(Func<Manifest, Manifest> change) =>
        Array.ForEach(ListManifests(), path => change(Manifest.Read(path)).Write(path));

    private string[] ListManifests() => Directory.GetFiles(_folder["study"], "manifest.json", SearchOption.AllDirectories);
}
