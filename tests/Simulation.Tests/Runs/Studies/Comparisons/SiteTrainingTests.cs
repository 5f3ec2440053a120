namespace Starling.Simulation.Tests.Runs.Studies.Comparisons;

public sealed class SiteTrainingTests : IDisposable
{
    private static readonly ManifestSiteData _samples = new(1, "south", 10, new string('a', 80), null);
    private static readonly ManifestSiteUpdates _present = new(1, Aggregated: 4, Missed: 0);
    private static readonly ManifestSiteUpdates _absent = new(1, Aggregated: 0, Missed: 4);

    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false, "run-3 run-4 run-5")]
    [InlineData(true, "run-0 run-1 run-2")]
    public void ASiteThatTrainedOnlyOneArm_LeavesTheDifferenceWithoutAVerdict(bool isBaselineAffected, string repeated)
    {
        var baseline = isBaselineAffected ? CreateArm("a", _absent) : CreateArm("a", _present, _samples);
        var other = isBaselineAffected ? CreateArm("b", _present, _samples) : CreateArm("b", _absent);

        var table = new StudyTable(new([baseline, other], new()));

        var row = table.Comparison.Rows[1];
        Assert.Equal("incomparable", row.Verdict);
        Assert.Equal(["−21.0", "different sites"], new ArmLayout(table.Comparison).Cells(row).Skip(2).Take(2));
        Assert.Contains("21.0 (different sites)", table.Latex());
        Assert.Contains(table.Figure().Shapes, shape => shape is Label { Text: "different sites" });
        var note = table.Notes[0];
        Assert.StartsWith("b: cannot be compared with a, because client 1 (south) trained only one of them with seeds 0, 1, 2.", note);
        Assert.Contains($"delete the run directories {repeated}, and run", note);
    }

    [Theory]
    [InlineData(11, 'a', 'a', "different site data")]
    [InlineData(10, 'a', 'b', "different site data")]
    [InlineData(10, 'b', 'b', "worse")]
    public void OtherTrainingSamples_PreventAVerdict_IfTheirNumberOrHashProvesIt(int samples, char secret, char digest, string expected)
    {
        var changed = _samples with { Samples = samples, TrainHash = new string(secret, 16) + new string(digest, 64) };

        Assert.Equal(expected, Compare(CreateArm("b", _present, changed)).Wording);
    }

    [Fact]
    public void SamplesThatChangeDuringARun_PreventAVerdict() => Assert.Equal(
        "different site data", Compare(CreateArm("b", _present, _samples, _samples with { FirstRound = 3, Samples = 11 })).Wording);

    [Fact]
    public void SamplesThatTheDataSectionChanges_KeepTheVerdict()
    {
        var arm = CreateArm("b", [_present], [_samples with { Samples = 8 }], "data:\n  missing: drop\n");

        Assert.Equal("worse", Compare(arm).Wording);
    }

    [Fact]
    public void SomeMissedUpdates_KeepTheVerdict_WithALeadingNote()
    {
        var table = new StudyTable(new([CreateArm("a", _present, _samples), CreateArm("b", new(1, 3, 1), _samples)], new()));

        Assert.Equal("worse", table.Comparison.Rows[1].Wording);
        Assert.Contains(
            table.Notes,
            note => note.EndsWith(": 0 of 12 for a; 3 of 12 for b, by client 1 (south).", StringComparison.Ordinal));
    }

    [Fact]
    public void ASiteThatIsAbsentFromBothArms_KeepsTheVerdict() =>
        Assert.Equal("worse", new ArmComparison([CreateArm("a", _absent), CreateArm("b", _absent)], new()).Rows[1].Wording);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ASiteThatWasNotSelected_OrAnEarlierManifest_KeepsTheVerdict(bool isRecorded)
    {
        var arm = CreateArm("b", isRecorded ? [] : null, [_samples with { Samples = 11 }], keys: "");

        var table = new StudyTable(new([CreateArm("a", _present, _samples), arm], new()));

        Assert.Equal("worse", table.Comparison.Rows[1].Wording);
        Assert.DoesNotContain(table.Notes, note => note.Contains("missed", StringComparison.Ordinal));
    }

    [Fact]
    public void AnotherObstacle_IsNamedToo_AndHidesTheDifference()
    {
        var row = Compare(CreateArm("b", [_absent], [], "model:\n  parts:\n    personal: 1\n"));

        Assert.Null(row.Difference);
        Assert.Matches("trained only one of them.*Also, .*personal part is untrained", row.Obstacle!.Explanation);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void ASweep_ChecksTheSitesToo_WithOneArmOrTwo(string name)
    {
        var baseline = CreateArm("a", _present, _samples) with { Setting = CreateSetting("1") };
        var other = CreateArm("b", _absent) with { Name = name, Setting = CreateSetting(name == "a" ? "2" : "1") };

        var table = new StudyTable(new([baseline, other], new()));

        Assert.Contains("−21.0 (different sites)", table.ToString());
        Assert.Contains(table.Notes, note => note.Contains("12 of 12", StringComparison.Ordinal));
        Assert.DoesNotContain(table.Figure().Shapes, shape => shape is Label label && label.Text.StartsWith("Difference"));

        static Setting CreateSetting(string steps) => new(new Dictionary<string, string> { ["local.steps"] = steps });
    }

    private ArmRow Compare(Arm arm) => new ArmComparison([CreateArm("a", _present, _samples), arm], new()).Rows[1];

    private Arm CreateArm(string name, ManifestSiteUpdates updates, params ManifestSiteData[] data) =>
        CreateArm(name, [updates], data, keys: "");

    // Arm b is about 21 points below arm a. A site without data never joined.
    private Arm CreateArm(string name, ManifestSiteUpdates[]? updates, ManifestSiteData[] data, string keys)
    {
        double[] results = name == "a" ? [0.8, 0.8, 0.8] : [0.6, 0.59, 0.58];
        return new(name, [.. results.Select((result, seed) => _folder.Run("fedavg", (ulong)seed, [result], keys: keys, change: AddSites))]);

        Manifest AddSites(Manifest manifest) => manifest with
        {
            Hashes = manifest.Hashes with { Test = "test" },
            Sites = data is [] ? [] : [new(1, data, [], new Dictionary<string, double>())],
            SiteUpdates = updates,
        };
    }
}
