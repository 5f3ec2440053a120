namespace Starling.Simulation.Tests.Runs.Reuse;

/// <summary>After any sequence of changes, a study has the runs of a new directory, and has trained only what it had to.</summary>
[Slow]
public sealed class RandomChangesTests : IDisposable
{
    private static readonly Func<EditedProject, EditedProject>[] _changes =
    [
        project => project with { Seeds = project.Seeds + 1 },
        project => project with { Values = project.Values + 1 },
        project => project with { Arms = project.Arms + 1 },
        project => project with { Rounds = project.Rounds + 1 },
        project => project with { Rounds = project.Rounds + 2 },
        project => project with { Code = project.Code + 1 },
        project => project with { Settings = project.Settings + 1 },
        project => project with { Data = project.Data + 1 },
        project => project with { Code = 0, Settings = 0 },
        project => project with { Weights = project.Weights + 1 },
        project => project with { Rows = project.Rows + 1 },
        project => project with { Main = project.Main + 1 },
        project => project with { Layers = project.Layers + 1 },
        project => project with { KeepsCheckpoints = !project.KeepsCheckpoints },
    ];

    private readonly TempFolder _folder = new();
    private readonly List<(string Inputs, int Rounds, bool HasCheckpoint)> _trained = [];
    private readonly Dictionary<(string Inputs, int Rounds), int> _interruptedAt = [];

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public Task AStudy_TrainsExactlyTheMissingRuns(int seed) => AtomicFile.SkipFlushesIn(_folder.Path, async () =>
    {
        var random = new Random(seed);
        var changes = _changes.ToArray();
        random.Shuffle(changes);
        var project = new EditedProject(_folder) { KeepsCheckpoints = seed % 2 == 1, HasOwnModel = seed > 1 };
        await RunAndCheckAsync(project);
        foreach (var (step, change) in changes.Index())
        {
            project = change(project);
            if (random.Next(2) == 0)
            {
                await InterruptAsync(project, afterRuns: random.Next(1, 3));
                InterruptWithinRun(project, random.GetItems(project.LoadArms(), 1)[0]);

                // The next change then meets an unfinished study.
                if (random.Next(2) == 0)
                    continue;
            }

            await RunAndCheckAsync(project);
            await project.Plan($"new-{step}").RunAsync(_ => { }, CancellationToken.None);
            Assert.Equal(ListHashes($"new-{step}"), ListHashes("study"));
            Assert.Equal(File.ReadAllText(_folder[$"new-{step}/runs.csv"]), File.ReadAllText(_folder["study/runs.csv"]));
        }
    });

    private async Task RunAndCheckAsync(EditedProject project)
    {
        var study = project.Plan("study");
        var forecast = study.Forecast(CancellationToken.None);
        var missing = new List<int>();
        await study.RunAsync(step => missing.Add(RecordRun(project, step)), CancellationToken.None);

        Assert.Equal(missing.Count(rounds => rounds == 0), forecast.CountRuns(RunAction.Keep));
        Assert.Equal(missing.Count(rounds => rounds == project.Rounds), forecast.CountRuns(RunAction.Train));
        Assert.Equal(missing.Sum(), Math.Round(study.Worked * study.Runs * project.Rounds));
        Assert.Equal(_trained.Count + _interruptedAt.Count, new KnownRuns(study.Folder).Count);
    }

    // The project trains one run at a time, so no other has started by then.
    private async Task InterruptAsync(EditedProject project, int afterRuns)
    {
        using var stop = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => project.Plan("study").RunAsync(Stop, stop.Token));

        void Stop(StudyStep step)
        {
            RecordRun(project, step);
            if (step.Done == afterRuns)
                stop.Cancel();
        }
    }

    // Leaves a run as a study does that is stopped after one more round of it.
    private void InterruptWithinRun(EditedProject project, PlannedArm arm)
    {
        var output = arm.Experiment.Output with { Directory = _folder["study"] };
        var experiment = arm.Experiment with { Seed = (ulong)project.Seeds - 1, Output = output };
        var inputs = project.DescribeInputs(new(arm.Name, experiment) { Setting = arm.Setting });
        var missing = CountMissingRounds(inputs, project.Rounds);
        if (missing < 2)
            return;
        using var stop = new CancellationTokenSource();
        var recorder = new Recorder { Then = _ => stop.Cancel() };
        Assert.ThrowsAny<OperationCanceledException>(() => new Simulator(TimeProvider.System).RunMissing(experiment, new(output.Directory), recorder, stop.Token));
        _interruptedAt[(inputs, project.Rounds)] = project.Rounds - missing + 1;
    }

    private int CountMissingRounds(string inputs, int rounds)
    {
        var usable = _trained.Where(run => run.Inputs == inputs && (run.Rounds == rounds || run.HasCheckpoint));
        return rounds - usable.Select(run => run.Rounds).Append(_interruptedAt.GetValueOrDefault((inputs, rounds))).Max();
    }

    // Returns the number of rounds that the run should have needed.
    private int RecordRun(EditedProject project, StudyStep step)
    {
        var inputs = project.DescribeInputs(step.Run);
        var missing = CountMissingRounds(inputs, project.Rounds);
        _interruptedAt.Remove((inputs, project.Rounds));
        Assert.True(step.IsReused == (missing == 0), $"{inputs} was wrongly {(step.IsReused ? "kept" : "repeated")}.");
        if (missing > 0)
            _trained.Add((inputs, project.Rounds, project.KeepsCheckpoints));
        return missing;
    }

    private ManifestHashes[] ListHashes(string study) =>
        [.. StudyFile.Read(_folder[study])!.ReadArms(_folder[study]).SelectMany(arm => arm.Runs).Select(run => run.Manifest.Hashes)];
}
