namespace Starling.Client.Tests;

/// <summary>Runs of 10 rounds, each trained with the fault that its name describes. Commit 5385dcb8 gave the hashes of 20 rounds.</summary>
[Integration]
public sealed class FaultyRunsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Slow]
    [Theory]
    [InlineData("downlink-feedback", "compression.down.error_feedback: ")]
    [InlineData("uplink-feedback", "compression.up.error_feedback: ")]
    [InlineData("stale-states", "schedule.staleness: ")]
    [InlineData("tracker-shares", "topology: with absent nodes")]
    [InlineData("shuffled-widths", "algorithm.widths: ")]
    [InlineData("edge-probability", "topology.p: ")]
    [InlineData("graph-header", "topology.path: ")]
    [InlineData("honest-nodes", "attack: ")]
    [InlineData("loss-sampling", "data.loss_samples: ")]
    public async Task AFaultInArithmetic_IsCorrectedFromTheNextRound_AndRecorded(string name, string fault)
    {
        var run = Copy(name);
        var rows = File.ReadAllLines(run.Metrics);
        var before = await Captured.RunAsync("verify", run.Path);

        var manifest = await Extend(run);
        var after = await Captured.RunAsync("verify", run.Path);

        Assert.Equal(rows, File.ReadLines(run.Metrics).Take(rows.Length));
        Assert.Equal(11, Assert.Single(manifest.Inputs!.Edits!).Round);
        Assert.StartsWith(fault, Assert.Single(manifest.Findings, IsKnownFault).Text);
        Assert.All([before, after], verified =>
        {
            Assert.StartsWith("differs", verified.Out);
            Assert.Contains(fault, verified.Error);
            Assert.Contains("commit 5385dcb8", verified.Error);
        });
    }

    [Theory]
    [InlineData("held-out-files", "5aa3586c86fb74dda759cc21319ac36f4e5fb4cbaa210f6138c3c459d52b88c1")]
    [InlineData("composed-names", "14e48dc2f9b895183fbbed50bc26d033325e2a95a630a97a40cf751ee4c7e7e4")]
    [InlineData("exact-features", "f29f8b272f49be1ee19cc0fe0928d6b5b4e4a456ec9b1eb18caae447c1661fac")]
    [InlineData("shuffled-groups", "2173425b0370e007f488576554bbf048786fae97d559dd927ed222837e83839e")]
    [InlineData("later-checks", "547b5b4be6b7afba946089f449411f129a4419da25727e4deb9515be591cad9f")]
    public async Task AFaultInTheSamples_Stays_AndTheRunIsNeverCalledIdentical(string name, string hash)
    {
        var run = Copy(name);

        var manifest = await Extend(run);
        var (code, output, _) = await Captured.RunAsync("verify", run.Path);

        Assert.Equal(hash, manifest.Hashes.Final);
        Assert.Null(manifest.Inputs?.Edits);
        Assert.Contains(manifest.Findings, IsKnownFault);
        Assert.Equal(ExitCode.Done, code);
        Assert.StartsWith("reproduced: every round matches, but the run has a known fault.", output);
    }

    [Fact]
    public async Task AnEarlierDefault_Stays_WithAWarning()
    {
        var manifest = await Extend(Copy("shuffled-nodes"));

        Assert.Equal("249959b0a602688ab433651f7c1de4d18eb31f20e7dad2271914f5ea1a636c8a", manifest.Hashes.Final);
        Assert.Contains(manifest.Findings, finding => finding is { Severity: Severities.Warning, Topic: Topics.EarlierDefault });
    }

    [Theory]
    [InlineData("held-out-files")]
    [InlineData("stale-states")]
    public async Task ItsExperimentFile_StartsACorrectedRun(string name)
    {
        var run = Copy(name);

        var (code, _, error) = await Captured.RunAsync(
            "run", run.Experiment, "--set", $"output.directory={_folder["new"]}", "--set", "data.sha256=null");

        Assert.True(code == ExitCode.Done, error);
        var corrected = Manifest.Read(Directory.GetFiles(_folder["new"], "manifest.json", SearchOption.AllDirectories).Single());
        Assert.DoesNotContain(corrected.Findings, IsKnownFault);
        Assert.NotEqual(Manifest.Read(run.Manifest).Hashes.Final, corrected.Hashes.Final);
    }

    private static bool IsKnownFault(RunFinding finding) => finding is { Severity: Severities.Misleading, Topic: Topics.EarlierVersion };

    private static async Task<Manifest> Extend(RunFolder run)
    {
        var (code, _, error) = await Captured.RunAsync("resume", run.Path, "--rounds", "20");
        Assert.True(code == ExitCode.Done, error);
        return Manifest.Read(run.Manifest);
    }

    private RunFolder Copy(string name)
    {
        var runs = _folder.Copy(StoredData.Locate("faulty-runs"), "runs");
        return new(Directory.GetDirectories($"{runs}/{name}").Single());
    }
}
