namespace Starling.Simulation.Tests.Runs.Studies.Execution;

public sealed class StudyTests : IDisposable
{
    private const string Yaml =
        """
        name: study
        seed: 3
        rounds: 4
        data: { source: digits, clients: 4, train_samples: 200, partition: { kind: iid } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task AStudy_ThatWasStoppedTwice_EndsInTheBytesOfAnUndisturbedOne()
    {
        var whole = In("whole");
        await RunAsync(whole, 3, stopAfter: int.MaxValue, "fedavg", "scaffold");
        var stopped = In("stopped");
        await RunAsync(stopped, 3, stopAfter: 1, "fedavg", "scaffold");
        await RunAsync(stopped, 3, stopAfter: 2, "fedavg", "scaffold");
        await RunAsync(stopped, 3, stopAfter: int.MaxValue, "fedavg", "scaffold");

        Assert.Equal(6, Directory.GetDirectories(Path.Combine(stopped, "study")).Length);
        foreach (var name in new[] { "table.txt", "table.md", "table.tex", "table.csv", "runs.csv", "figure.svg", "figure.pdf" })
            Assert.Equal(File.ReadAllBytes(Path.Combine(whole, name)), File.ReadAllBytes(Path.Combine(stopped, name)));
    }

    [Fact]
    public async Task OneMoreArm_OrSeed_RunsThatAlone()
    {
        var folder = In("study");
        await RunAsync(folder, 2, int.MaxValue, "fedavg", "scaffold");
        var before = Hashes(folder);
        await RunAsync(folder, 2, int.MaxValue, "fedavg", "scaffold", "fedprox");
        Assert.Equal((6, before.Count), (Hashes(folder).Count, Hashes(folder).Intersect(before).Count()));
        Assert.Equal(0.05, StudyFile.Read(folder)!.Level);

        var comparison = await RunAsync(folder, 3, int.MaxValue, "fedavg", "scaffold", "fedprox");
        Assert.Equal(9, Hashes(folder).Count);
        Assert.Equal(0.01, comparison!.Level);
        Assert.Equal(0.01, new ArmComparison(Starling.Runs.Studies.Records.Arm.GroupRuns([.. Directory.GetDirectories(Path.Combine(folder, "study")).Select(ScoredRun.Read)], out _), new()).Level);
        Assert.Equal([2, 3], StudyFile.Read(folder)!.Looks);
    }

    [Fact]
    public async Task AMetricsCsv_ThatWasChanged_IsRefused()
    {
        var folder = In("study");
        await RunAsync(folder, 1, int.MaxValue, "fedavg", "scaffold");
        var metrics = Directory.GetFiles(folder, "metrics.csv", SearchOption.AllDirectories)[0];
        File.WriteAllText(metrics, File.ReadAllText(metrics).Replace("0.", "1."));

        var fault = Assert.Throws<InputException>(() => StudyFile.Read(folder)!.Compare(folder, new()));
        Assert.StartsWith($"{metrics}: this file was changed", Assert.Single(fault.Faults));
        await Assert.ThrowsAsync<InputException>(() => RunAsync(folder, 1, int.MaxValue, "fedavg", "scaffold"));
    }

    [Fact]
    public async Task AChangedArm_IsRejected_ButNotTheRemovalOfAnother()
    {
        var folder = In("study");
        await RunAsync(folder, 1, int.MaxValue, "fedavg", "scaffold");

        var fault = Assert.Throws<InputException>(() => new Study(folder, [Arm("fedavg", "rounds=3")], 1));

        Assert.Contains("fedavg.yaml: the study already has an arm of this name", Assert.Single(fault.Faults));
    }

    [Fact]
    public async Task Tuning_ChoosesOnTrainingSamplesThatAreLeftOut_WithASeedOfItsOwn()
    {
        var tuned = new PlannedArm("fedavg", "fedavg.yaml", [
            One("fedavg", "local.learning_rate=0.00001"), One("fedavg", "local.learning_rate=0.5"),
        ]);
        var study = new Study(In("study"), [tuned, Arm("scaffold")], 2);
        var steps = new List<StudyStep>();
        var text = (await study.RunAsync(steps.Add, CancellationToken.None)).ToString();

        Assert.Equal((7, 3), (study.Runs, steps.Count(step => step.IsTrial)));
        Assert.All(steps.Where(step => step.IsTrial), step =>
            Assert.Equal((1_000_003UL, "validation"), (step.Run.Experiment.Seed, step.Run.Experiment.Evaluation.Split)));
        Assert.All(steps.Where(step => !step.IsTrial && step.Run.Arm == "fedavg"), step =>
            Assert.Equal((0.5, "test"), (step.Run.Experiment.Local.LearningRate, step.Run.Experiment.Evaluation.Split)));
        Assert.DoesNotContain("end of its list", text.ReplaceLineEndings(" "));
        Assert.Equal("0.5", StudyFile.Read(study.Folder)!.Arms[0].Search!.Chosen["local.learning_rate"]);
    }

    [Fact]
    public void TwoFilesWithTheSameExperiment_AreRejected()
    {
        var fault = Assert.Throws<InputException>(() => new Study(In("study"), [Arm("fedavg"), Arm("fedavg") with { File = "copy.yaml" }], 2));

        Assert.Contains("fedavg.yaml, copy.yaml: these files describe the same experiment", Assert.Single(fault.Faults));
    }

    [Fact]
    public async Task ArmsWithOtherTestSets_AreRunAndShown_ButNotCompared()
    {
        var study = new Study(In("study"), [Arm("fedavg"), Arm("scaffold", "data.test_fraction=0.1")], 2);

        var row = (await study.RunAsync(_ => { }, CancellationToken.None)).Results[1].Row;

        Assert.Contains("scaffold.yaml: data: the test set differs", Assert.Single(study.Warnings));
        Assert.Equal(("different test data", 2), (row.Wording, row.Results!.Length));
    }

    [Fact]
    public async Task TuningRunsByAccuracy_IgnoreTheStop_AndEqualCandidatesCountOnce()
    {
        string[] rates = ["0.05", "0.5", "5e-1"];
        Candidate[] candidates =
        [
            .. rates.Select(rate => One("fedavg", "rounds=20", "evaluation.stop_at_accuracy=0.3", $"local.learning_rate={rate}")),
        ];
        var study = new Study(In("study"), [new("fedavg", "fedavg.yaml", candidates)], 1, measure: Measure.Accuracy);

        await study.RunAsync(_ => { }, CancellationToken.None);

        Assert.Contains(study.Warnings, warning => warning.EndsWith("so the choice is among 2.", StringComparison.Ordinal));
        Assert.Equal("0.5", StudyFile.Read(study.Folder)!.Arms[0].Search!.Chosen["local.learning_rate"]);
        Assert.Equal([20, 20, 20, 20, 20], Directory.GetFiles(In("study/tuning"), "manifest.json", SearchOption.AllDirectories).Select(path => Manifest.Read(path).Rounds));
    }

    [Fact]
    public void TuningByACost_PrefersTheFastestCandidate_UnlessItMissesWithASeed()
    {
        using var folder = new StudyFolder();
        var arm = new PlannedArm("a", "a.yaml", [One("fedavg", "local.learning_rate=0.1"), One("fedavg", "local.learning_rate=0.5")]);
        var accurate = folder.Run("fedavg", 1, [0.1, 0.2, 0.3, 0.99]);
        var fast = folder.Run("fedavg", 1, [0.9, 0.9, 0.9, 0.9]);
        var missed = folder.Run("fedavg", 2, [0.8, 0.8, 0.8, 0.8]);
        var rounds = Measure.Parse("rounds_to:0.9");

        var twice = Search.Choose(arm with { TuningSeeds = 2 }, [accurate, fast, fast, missed], rounds).Tuning.Tried;

        Assert.Same(arm.Candidates[0], Search.Choose(arm, [accurate, fast]).Best);
        Assert.Same(arm.Candidates[1], Search.Choose(arm, [accurate, fast], rounds).Best);
        Assert.Equal(2, twice[0].Result!.Value, 12);
        Assert.True(twice[1].Missed);
        Assert.Contains("the best reached 80.0 %", Assert.Throws<InputException>(() => Search.Choose(arm, [missed, missed], rounds)).Message);
    }

    [Fact]
    public void LossesInOtherUnits_AreNotRanked()
    {
        using var folder = new StudyFolder();
        ScoredRun Trial(string loss, double value) => folder.Run("fedavg", 1, [1 - value], keys: $"data:\n  source: text\nmodel:\n  loss: {loss}\nevaluation:\n  objective: samples\n  clients: 10000\n");
        var arm = new PlannedArm("a", "a.yaml", [One("fedavg", "model.loss=logistic"), One("fedavg", "model.loss=cross_entropy")])
        {
            Untuned = One("fedavg").Experiment,
        };

        var (best, found) = Search.Choose(arm, [Trial("logistic", 1.4), Trial("cross_entropy", 3.6)]);

        Assert.Equal(("cross_entropy", "model.loss"), (best.Values["model.loss"], found.Unranked));
    }

    [Slow]
    [Fact]
    public async Task Verification_RepeatsTheRunsThatDiverged()
    {
        string[] regression = ["data={ source: synthetic, clients: 2, synthetic: { kind: least-squares, samples: 60, features: 3 } }", "model.loss=half_squared_error"];
        var wild = Arm("scaffold", [.. regression, "local.steps=20", "local.learning_rate=30"]);
        await new Study(In("study"), [Arm("fedavg", [.. regression, "local.learning_rate=0.01"]), wild], 2).RunAsync(_ => { }, CancellationToken.None);

        var honest = StudyVerification.Run(In("study/study.zip"), most: null, catalogue: null, CancellationToken.None);
        var file = Path.Combine(In("study"), StudyFile.Read(In("study"))!.Arms[1].Runs[0].Folder, "experiment.yaml");
        File.WriteAllText(file, File.ReadAllText(file).Replace("learning_rate: 30", "learning_rate: 0.01"));
        var edited = StudyVerification.Run(In("study"), most: null, catalogue: null, CancellationToken.None);

        Assert.Equal((4, 2, 0), (honest.Runs, honest.Diverged, honest.Differing.Count));
        Assert.Equal("scaffold, seed 3: it is recorded as diverged, but it does not diverge.", Assert.Single(edited.Differing));
    }

    [Fact]
    public async Task EachTuningSeed_IsAnotherSeed_AndNarrowsTheMarginOfATie()
    {
        Candidate[] candidates = [One("fedavg", "local.learning_rate=0.1"), One("fedavg", "local.learning_rate=0.5")];
        var study = new Study(In("study"), [new("fedavg", "fedavg.yaml", candidates) { TuningSeeds = 3 }], 1);
        var steps = new List<StudyStep>();

        await study.RunAsync(steps.Add, CancellationToken.None);

        var seeds = steps.Where(step => step.IsTrial).Select(step => step.Run.Experiment.Seed);
        Assert.Equal([1_000_003UL, 1_000_004UL, 1_000_005UL], seeds.Distinct().Order());

        // Each seed holds out 20 of the 200 samples.
        Assert.Equal(2.0 / 60, StudyFile.Read(study.Folder)!.Arms[0].Search!.TieMargin!.Value, 12);
    }

    [Fact]
    public void Tuning_ScoresTheLastQuarter_AndNotThePeak()
    {
        using var folder = new StudyFolder();
        var arm = new PlannedArm("a", "a.yaml", [One("fedavg", "local.learning_rate=0.5"), One("fedavg", "local.learning_rate=0.1")]);

        var (best, tuning) = Search.Choose(arm, [folder.Run("fedavg", 1, [0.1, 0.99, 0.6, 0.5]), folder.Run("fedavg", 1, [0.1, 0.2, 0.6, 0.7])]);

        Assert.Same(arm.Candidates[1], best);
        Assert.Equal([0.5, 0.7], tuning.Tried.Select(trial => trial.Result));
    }

    [Theory]
    [InlineData("rounds_to:0.9", 0.9)]
    [InlineData("rounds_to:0.91", null)]
    public void ATuningRun_KeepsAStopThatIsNotBelowItsTarget(string measure, double? expected)
    {
        var trial = Search.Trial(One("fedavg", "evaluation.stop_at_accuracy=0.9").Experiment, 1, Measure.Parse(measure));

        Assert.Equal(expected, trial.Evaluation.StopAtAccuracy);
    }

    private static PlannedArm Arm(string algorithm, params string[] sets) => new(algorithm, $"{algorithm}.yaml", [One(algorithm, sets)]);

    private static Candidate One(string algorithm, params string[] sets) => new(
        sets.ToDictionary(set => set.Split('=')[0], set => set.Split('=')[1]),
        ExperimentFile.Parse(Yaml, "study.yaml", [$"algorithm.name={algorithm}", .. sets]));

    private static HashSet<string> Hashes(string folder) =>
        [.. Directory.GetFiles(folder, "manifest.json", SearchOption.AllDirectories).Select(path => Manifest.Read(path).Hashes.Final!)];

    private string In(string name) => Path.Combine(_folder.Path, name);

    // Null where it was stopped, after so many runs.
    private static async Task<ArmComparison?> RunAsync(string folder, int seeds, int stopAfter, params string[] algorithms)
    {
        using var stop = new CancellationTokenSource();
        try
        {
            var study = new Study(folder, [.. algorithms.Select(algorithm => Arm(algorithm))], seeds);
            return (await study.RunAsync(step => { if (step.Done == stopAfter) stop.Cancel(); }, stop.Token)).Comparison;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
