using Starling.Simulation.Tests.Extending;
using Starling.Simulation.Tests.TorchModules;

namespace Starling.Simulation.Tests.Runs.Reuse;

/// <summary>Runs whose components come from this assembly, through a catalogue without a plug-in.</summary>
[Integration]
public sealed class AssemblyInputTests : IDisposable
{
    private const string Name = "Starling.Simulation.Tests.dll";

    private static readonly Catalogue _catalogue = Catalogue.BuiltIn with
    {
        Algorithms = [.. Catalogue.BuiltIn.Algorithms, OwnStart.Entry],
        Metrics = [.. Catalogue.BuiltIn.Metrics, WorstRecall.Metric],
        Models = [.. Catalogue.BuiltIn.Models, TestModule.CreateKind(() => TestModule.CreateCnn())],
    };

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("algorithm.name=own_start")]
    [InlineData("evaluation.metrics=[worst_recall]")]
    [InlineData("model.kind=net")]
    public void AComponent_RecordsItsAssemblyAndThoseThatItReferences(string set)
    {
        var versions = UserAssemblies.ListVersions(Parse(set))!;

        Assert.All([Name, "Starling.Testing.dll"], name => Assert.Matches("^[0-9a-f]{64}$", versions[name]));
        Assert.Empty(versions.Keys.Intersect(["Starling.Runs.dll", "TorchSharp.dll", "System.Runtime.dll"]));
    }

    [Fact]
    public void BuiltInComponents_RecordNothing()
    {
        var projects = Directory.GetDirectories(SourceTree.Path("src")).Select(folder => $"Starling.{Path.GetFileName(folder)}");

        Assert.Null(UserAssemblies.ListVersions(Parse("algorithm.name=fedavg")));
        Assert.DoesNotContain(projects.Except(["Starling.Client"]), name => UserAssemblies.IsOfUser(new(name)));
    }

    [Theory]
    [InlineData(Name, "edited", Name + " changed")]
    [InlineData("renamed.dll", "edited", "renamed.dll changed")]
    [InlineData(Name, "1-build", "the build of " + Name + " (its code cannot be compared) changed")]
    [InlineData(null, null, null)]
    public void AnotherVersion_ReachesEveryCaller_AndARunWithoutARecordStaysValid(string? name, string? version, string? reason)
    {
        var experiment = Parse("algorithm.name=own_start");
        var run = experiment.Run();
        var folder = new RunFolder(run.Folder);
        var assemblies = name is null ? null : new Dictionary<string, string> { [name] = version! };
        (run.Manifest with { Inputs = run.Manifest.Inputs! with { Assemblies = assemblies } }).Write(folder.Manifest);
        var check = new ReuseCheck(ExperimentSetup.Load(experiment));
        var stored = StoredRun.Read(folder)!;

        Assert.Equal(reason, check.IsUnchanged(stored) ? null : Assert.Single(check.ListReasons(stored)));
        ScoredRun[] seeds = [ScoredRun.Read(run.Folder), ScoredRun.Read((experiment with { Seed = 9 }).Run().Folder)];
        Assert.Equal(reason is null ? 1 : 2, Arm.GroupRuns(seeds, out _).Count);
        var verified = Stored.Verify(run.Folder, catalogue: _catalogue);
        Assert.Equal(reason is not null, verified.Notes.Any(note => note.Contains("changed since this run started")));
        var resumed = Simulator.Resume(run.Folder, new Recorder(), CancellationToken.None, catalogue: _catalogue, rounds: 3);
        Assert.Equal(reason is not null, resumed.Observations.Any(text => text.Contains("mixes two versions")));
    }

    private Experiment Parse(string set) => Runner.Parse(Sample.Text, ["rounds=2", $"output.directory={_folder.Path}", set], _catalogue);
}
