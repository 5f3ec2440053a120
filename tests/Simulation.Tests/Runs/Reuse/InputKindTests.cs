namespace Starling.Simulation.Tests.Runs.Reuse;

/// <summary>Changes each kind of entry in the record of a run, and checks what every user of the comparison makes of it.</summary>
[Integration]
public sealed class InputKindTests : IDisposable
{
    private static readonly string _other = new('0', 64);

    private static readonly Dictionary<InputKind, Row> _rows = new()
    {
        [InputKind.NamedFile] = new(
            "data.csv", run => run with { Inputs = run.Inputs! with { Files = new Dictionary<string, string> { ["data.csv"] = _other } } }),
        [InputKind.Module] = new("mine.py", run => run with
        {
            Inputs = run.Inputs! with { Modules = new Dictionary<string, ModuleVersion> { ["mine.py"] = new(_other) } },
        }),
        [InputKind.PlugIn] = new(
            "mine.py", run => run with { Program = run.Program! with { Sha256 = _other }, Inputs = run.Inputs! with { Modules = null } }),
        [InputKind.OpenedFile] = new("settings.json", run => run with
        {
            Program = run.Program! with
            {
                OpenedFiles = new Dictionary<string, string>(run.Program.OpenedFiles!) { ["<plug-in>/settings.json"] = _other },
            },
        }),
        [InputKind.Edits] = new("mine.py", run => run with
        {
            Inputs = run.Inputs! with { Edits = [new(2, new Dictionary<string, string> { ["mine.py"] = _other })] },
        })
        {
            IsNamedByVerify = false,
        },
        [InputKind.LayerGraph] = new("the layer graph", run => run with { Inputs = run.Inputs! with { LayerGraph = _other } }),
        [InputKind.Constants] = OfSeed("the model's constants", run => run with { Inputs = run.Inputs! with { Constants = _other } }),
        [InputKind.Samples] = OfSeed("the samples", run => run with { Hashes = run.Hashes with { Data = _other } }),
        [InputKind.Partition] = OfSeed("the partition", run => run with { Hashes = run.Hashes with { Partition = _other } }),
        [InputKind.InitialParameters] = OfSeed("the initial parameters", run => run with { Hashes = run.Hashes with { Initial = _other } }),
        [InputKind.Keys] = OfNoVersion("the version of Starling", run => run with { Hashes = run.Hashes with { Experiment = _other } }),
        [InputKind.Kernels] = OfNoVersion("the kernel signature", run => run with { KernelSignature = new("other", null) }),
        [InputKind.Python] = OfNoVersion(reason: null, run => run with { Inputs = run.Inputs! with { Python = "other" } }),
    };

    private readonly TempFolder _folder = new();

    // The frozen tensors are a key of the file, so they have a test of their own. AssemblyInputTests has the assemblies, and
    // ModuleSettingsTests the trial.
    public static TheoryData<string> Kinds =>
        [.. Enum.GetNames<InputKind>().Except([nameof(InputKind.FrozenTensors), nameof(InputKind.Assembly), nameof(InputKind.Trial)])];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task AChangedEntry_ReachesEveryCaller(string name)
    {
        var kind = Enum.Parse<InputKind>(name);
        var row = _rows[kind];
        var project = new EditedProject(_folder) { HasOwnModel = true, Seeds = 2, KeepsCheckpoints = true };
        await project.Plan("study").RunAsync(_ => { }, CancellationToken.None);
        var runs = ReadArms()[1].Runs;
        var folder = new RunFolder(runs[0].Folder);
        row.Change(runs[0].Manifest).Write(folder.Manifest);
        var changed = ScoredRun.Read(folder.Path);
        var original = ScoredRun.From("original", runs[0].Manifest, runs[0].ExperimentText, MetricsCsv.Read(folder.Metrics));

        Assert.Equal(kind, Assert.Single(changed.Inputs.ListChanges(original.Inputs)).Kind);
        Assert.Equal(row.Name is null ? [] : [$"{row.Name} changed"], project.Plan("study").Forecast(CancellationToken.None).Reasons);
        Assert.Equal(row.WarnsInTable, InputWarnings.Collect(ReadArms()).Any(text => text.StartsWith(row.Name!)));
        AssertRows(row.IsVersion, changed, original);
        AssertRows(row.SplitsSeeds, changed, runs[1]);
        var verified = Stored.Verify(folder.Path, catalogue: project.LoadPlugIn());
        Assert.Equal(row.IsNamedByVerify, verified.Notes.Contains($"{row.Name} changed since this run started."));
        Assert.Equal(kind is not (InputKind.Kernels or InputKind.Python), verified.SameKernels);
        var resumed = Simulator.Resume(folder.Path, new Recorder(), CancellationToken.None, catalogue: project.LoadPlugIn(), rounds: 3);
        var isNamedByResume = row.IsNamedByVerify || kind == InputKind.Edits;
        Assert.Equal(isNamedByResume, resumed.Observations.Any(text => text.StartsWith($"{row.Name} changed before round 3")));
    }

    [Fact]
    public void FrozenTensors_AreComparedWithinASeed()
    {
        var run = CreateRun(seed: 0, "a");

        Assert.Equal("the frozen tensors", Assert.Single(run.Inputs.ListChanges(CreateRun(seed: 0, "b").Inputs)).Label);
        AssertRows(areSeparate: true, run, CreateRun(seed: 0, "b"));
        AssertRows(areSeparate: false, run, CreateRun(seed: 1, "b"));

        static ScoredRun CreateRun(int seed, string hash) =>
            ScoredRun.Diverged($"{seed}{hash}", $"name: task\nseed: {seed}\nmodel:\n  kind: Task\n  base_sha256: {hash}\n", []);
    }

    private static void AssertRows(bool areSeparate, params ScoredRun[] runs)
    {
        var listed = runs.Select(run =>
            ListedRun.From(run.Folder, run.Folder, "complete", run.ExperimentText, RunCurves.None) with { Inputs = run.Inputs });

        Assert.Equal(areSeparate ? 2 : 1, Arm.GroupRuns(runs, out _).Count);
        Assert.Equal(areSeparate ? 2 : 1, ListedRun.SeparateVersions([.. listed]).DistinctBy(run => run.Group).Count());
    }

    private static Row OfSeed(string name, Func<Manifest, Manifest> change) => new(name, change) { SplitsSeeds = false, WarnsInTable = false };

    private static Row OfNoVersion(string? reason, Func<Manifest, Manifest> change) =>
        OfSeed("", change) with { Name = reason, IsVersion = false, IsNamedByVerify = false };

    private IReadOnlyList<Arm> ReadArms() => StudyFile.Read(_folder["study"])!.ReadArms(_folder["study"]);

    /// <param name="Name">What a study names as changed, or null if it keeps the run.</param>
    private sealed record Row(string? Name, Func<Manifest, Manifest> Change)
    {
        public bool WarnsInTable { get; init; } = true;

        /// <summary>Whether two runs of one seed get different rows.</summary>
        public bool IsVersion { get; init; } = true;

        /// <summary>Whether runs of different seeds do.</summary>
        public bool SplitsSeeds { get; init; } = true;

        public bool IsNamedByVerify { get; init; } = true;
    }
}
