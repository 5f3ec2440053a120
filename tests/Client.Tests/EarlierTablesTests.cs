using System.Globalization;
using Starling.Runs.Studies.Records;

namespace Starling.Client.Tests;

/// <summary>Runs and studies of commit 5385dcb8 on tables and graphs that are now read in another way, or rejected.</summary>
[Integration]
public sealed class EarlierTablesTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _stored;

    public EarlierTablesTests() => _stored = _folder.Copy(StoredData.Locate("5385dcb8-tables"), "stored");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("plain", null)]
    [InlineData("prices", null)]
    [InlineData("sites", null)]
    [InlineData("latin", null)]
    [InlineData("mixed", null)]
    [InlineData("dates", null)]
    [InlineData("case", "differ only in letter case")]
    [InlineData("listed", "differ only in letter case")]
    [InlineData("splits", "names mark them as test")]
    [InlineData("copies", "copies of training samples")]
    [InlineData("validation", "copies of training samples")]
    [InlineData("order", "not numbered by the numbers in their names")]
    [InlineData("labels", "not numbered by the numbers in their names")]
    [InlineData("ids", "counts the rows")]
    [InlineData("behind", "starts with a quote")]
    public void AStoredRun_RepeatsItsHash_AndNamesItsFault(string name, string? fault)
    {
        var run = LocateRun(name);
        var experiment = ExperimentFile.LoadStored($"{run}/experiment.yaml", catalogue: null);
        var setup = ExperimentSetup.Load(experiment);

        var repeated = Runner.Run(experiment with { Output = experiment.Output with { Directory = _folder["again"] } });

        Assert.Equal(Manifest.Read($"{run}/manifest.json").Hashes.Final, Manifest.Read($"{repeated.Folder}/manifest.json").Hashes.Final);
        Assert.Equal(File.ReadAllText($"{run}/experiment.yaml"), setup.File.Text);
        var faults = setup.ListStoredFindings().Where(finding => finding.Topic == Topics.EarlierVersion).ToArray();
        Assert.Equal(fault is null ? 0 : 1, faults.Length);
        Assert.All(faults, finding => Assert.Contains(fault!, finding.Text));
    }

    [Theory]
    [InlineData("inches")]
    [InlineData("open")]
    public async Task ARunThatLostRowsToAQuote_Opens_ButMustBeRepeated(string name)
    {
        Assert.Equal(ExitCode.Done, (await Captured.RunAsync("compare", LocateRun(name), LocateRun("plain"))).Code);
        foreach (var command in new[] { ["verify"], new[] { "resume", "--rounds", "5" } })
        {
            var (code, _, error) = await Captured.RunAsync([.. command, LocateRun(name)]);

            Assert.NotEqual(ExitCode.Done, code);
            Assert.Matches("(?s)quote.*lost the rows.*must be repeated", error);
        }
    }

    [Theory]
    [InlineData("plain", "data.normalise=false")]
    [InlineData("prices", "data.normalise={ targets: [0, 1] }")]
    public async Task TheUpgradeKey_GivesTheEarlierHash_AndAStudyKeepsIt(string name, string set)
    {
        var earlier = Manifest.Read($"{LocateRun(name)}/manifest.json").Hashes.Final;
        Assert.NotEqual(earlier, await TrainAsync($"{_stored}/{name}.yaml"));
        Assert.Equal(earlier, await TrainAsync($"{_stored}/{name}.yaml", "--set", set));
        Assert.Equal(earlier, await TrainAsync($"{LocateRun(name)}/experiment.yaml"));

        var study = $"{_stored}/{name}-study";
        var (code, _, error) = await Captured.RunAsync("run", $"{_stored}/{name}.yaml", "--vary", "local.steps=2,3", "--seeds", "2", "--out", study);

        Assert.True(code == ExitCode.Done, error);
        Assert.Contains("it keeps data.normalise", error);
        Assert.Equal(4, Directory.GetFiles(study, "manifest.json", SearchOption.AllDirectories).Length);
    }

    [Theory]
    [InlineData("prices")]
    [InlineData("case")]
    public async Task AStoredModel_PredictsAsBefore(string name) => Assert.Equal(
        File.ReadAllText($"{_stored}/{name}-predicted.csv"),
        (await Captured.RunAsync("predict", LocateRun(name), $"{_stored}/{name}.csv")).Out.ReplaceLineEndings("\n"));

    // The targets are 3 + a − b.
    [Fact]
    public async Task AModelOfStandardisedTargets_PredictsInTheirUnit_AndPassesItsScaleOn()
    {
        var model = SourceTree.Path("tests/stored/model-record-3.safetensors");
        var rows = _folder.Write("new.csv", "b,a\n0,0\n1,3\n");

        var predicted = (await Captured.RunAsync("predict", model, rows)).Out.Split('\n')[1..3];
        var (_, run, _) = await Captured.RunAsync(
            "run", $"{_stored}/prices.yaml", "--set", "data.normalise=null", "--set", $"model.init={{ path: '{model}' }}", "--quiet", "--out", _folder["runs"]);

        Assert.Equal([3, 5], predicted.Select(value => Math.Round(double.Parse(value, CultureInfo.InvariantCulture), 2)));
        Assert.InRange(new Run(run.Trim()).Rounds[0].TestLoss!.Value, 0, 1e-4);
    }

    [Fact]
    public async Task AStudy_NeedsTheKey_IfOnlySomeRunsWouldBeNormalised()
    {
        var arm = _folder.Write("stored/private.yaml", File.ReadAllText($"{_stored}/plain.yaml")
            .Replace("steps: 2", "steps: 2, privacy: { kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }"));
        string[] command = ["run", $"{_stored}/plain.yaml", arm, "--seeds", "1", "--out", _folder["study"]];

        Assert.Contains("only some runs of this study would be", (await Captured.RunAsync(command)).Error);
        Assert.Equal(ExitCode.Done, (await Captured.RunAsync([.. command, "--set", "data.normalise=false"])).Code);
    }

    [Fact]
    public async Task InAStudy_AColumnOfClients_IsNoFeatureOfAnyRun()
    {
        var (code, _, error) = await Captured.RunAsync(
            "run", $"{_stored}/case.yaml", "--seeds", "1", "--out", _folder["study"], "--vary", "data.partition={ kind: iid },{ kind: column, column: ward }");

        Assert.True(code == ExitCode.Done, error);
        var runs = StudyFile.Read(_folder["study"])!.Arms.Select(arm => new Run(_folder[$"study/{arm.Runs[0].Folder}"]));
        Assert.Equal([1, 1], runs.Select(run => Manifest.Read($"{run.Folder}/manifest.json").Normalisation!.Mean.Count));
    }

    private string LocateRun(string name) => Directory.GetDirectories($"{_stored}/runs/{name}").Single();

    private async Task<string?> TrainAsync(params string[] arguments)
    {
        var (code, output, error) = await Captured.RunAsync(["run", .. arguments, "--quiet", "--out", _folder["runs"]]);
        Assert.True(code == ExitCode.Done, error);
        return Manifest.Read(Path.Combine(output.Trim(), "manifest.json")).Hashes.Final;
    }
}
