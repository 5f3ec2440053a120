using Starling.Runs.Studies.Records;

namespace Starling.Client.Tests;

/// <summary>What the commands make of runs and studies of earlier versions in tests/stored, which never change.</summary>
[Integration]
public sealed class EarlierRunsTests : IDisposable
{
    private const string SweepOfFormat6 = "--vary participation.probability=0.4,0.8 --measure auc --keep-checkpoints";

    private const string Faulty = "slots";

    private readonly TempFolder _folder = new();

    public static TheoryData<string> CompleteRuns =>
    [
        .. from version in (string[])["f680bdb3", "4fb2eeac", "dadfd328", "4f601473", "7d30e77a", "5864ecd0", "d3be95b8", "5385dcb8"]
           from folder in Directory.GetDirectories(StoredData.Locate($"{version}/complete")).Order(StringComparer.Ordinal)
           where Path.GetFileName(folder) != ".data" && !folder.EndsWith(Faulty, StringComparison.Ordinal)
           select $"{version}/complete/{Path.GetFileName(folder)}",
    ];

    public void Dispose() => _folder.Dispose();

    [Long]
    [Theory]
    [MemberData(nameof(CompleteRuns))]
    public async Task CompleteRun_IsReproduced(string name)
    {
        var run = Directory.GetDirectories(_folder.Copy(StoredData.Locate($"{name}"), $"runs/{Path.GetFileName(name)}")).Single();

        var (code, output, error) = await Captured.RunAsync("verify", run);

        Assert.True(code == ExitCode.Done, output + error);
        Assert.StartsWith("identical", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ARunWithAKnownFault_Differs_AndContinuesWithTheCorrection()
    {
        var complete = Directory.GetDirectories(StoredData.Locate($"4fb2eeac/complete/{Faulty}")).Single();
        var run = Directory.GetDirectories(_folder.Copy(StoredData.Locate($"4fb2eeac/interrupted/{Faulty}"), "runs/a")).Single();

        var verified = await Captured.RunAsync("verify", complete);
        var resumed = await Captured.RunAsync("resume", run);

        Assert.StartsWith("differs", verified.Out);
        Assert.All([verified.Error, resumed.Out], text => Assert.Contains("the compression error is fed back twice", text));
        Assert.Contains("The version of Starling changed before round", resumed.Out);
    }

    [Slow]
    [Theory]
    [InlineData("f680bdb3", "")]
    [InlineData("f680bdb3", "study.zip")]
    [InlineData("4fb2eeac", "study.zip")]
    [InlineData("dadfd328", "study.zip")]
    [InlineData("4f601473", "study.zip")]
    [InlineData("7d30e77a", "study.zip")]
    [InlineData("5864ecd0", "study.zip")]
    [InlineData("d3be95b8", "study.zip")]
    [InlineData("d3be95b8", "study.zip", "cost")]
    [InlineData("5385dcb8", "study.zip")]
    [InlineData("5385dcb8", "study.zip", "flat")]
    public async Task FinishedStudy_IsVerified(string version, string file, string name = "finished")
    {
        var study = _folder.Copy(StoredData.Locate($"{version}/studies/{name}"), "study");

        var (code, output, error) = await Captured.RunAsync("verify", Path.Combine(study, file));

        Assert.True(code == ExitCode.Done, output + error);
    }

    [Fact]
    public async Task AStudyOfFormat2_IsVerified()
    {
        var (code, output, error) = await Captured.RunAsync("verify", SourceTree.Path("tests/stored/f80c614a/study.zip"));

        Assert.True(code == ExitCode.Done, output + error);
        Assert.StartsWith("identical: every round of 6 runs", output, StringComparison.Ordinal);
    }

    // The hashes of its files decide which runs a study reuses, so the corrected runs are stored next to the faulty ones.
    [Fact]
    public async Task AStudyWithFaultyRuns_IsNotIdentical_AndReusesNoneOfThem()
    {
        var stored = SourceTree.Path("tests/stored/c6559b6f-study");
        var study = _folder["study"];
        string[] faulty = ["heterofl", "random", "sequence"];
        await System.IO.Compression.ZipFile.ExtractToDirectoryAsync($"{stored}/study.zip", study);
        var earlier = faulty.SelectMany(arm => Directory.GetDirectories($"{study}/{arm}")).ToArray();

        var verified = await Captured.RunAsync("verify", $"{stored}/study.zip");
        var arms = faulty.Append("ifca").Select(arm => $"{stored}/{arm}.yaml");
        var continued = await Captured.RunAsync(["run", .. arms, "--seeds", "2", "--out", study]);

        Assert.StartsWith("differs", verified.Out);
        Assert.All(["algorithm.widths: ", "data.groups: ", "topology.p: ", "topology.path: "], fault => Assert.Contains(fault, verified.Error));
        Assert.True(continued.Code == ExitCode.Done, continued.Error);
        Assert.All(faulty, arm => Assert.Equal(4, Directory.GetDirectories($"{study}/{arm}").Length));
        Assert.All(earlier, run => Assert.DoesNotContain(Path.GetFileName(run), File.ReadAllText($"{study}/runs.csv")));
    }

    // Its arms are one experiment evaluated in two ways, one whose loss explodes and one that diverges.
    [Fact]
    public async Task AStudyWithMisleadingRows_IsVerified_WithANoteOnItsTables()
    {
        var (code, output, error) = await Captured.RunAsync("verify", SourceTree.Path("tests/stored/4ece789c/study.zip"));

        Assert.True(code == ExitCode.Done, output + error);
        Assert.StartsWith("identical: every round of 12 runs is bit-identical, the 3 that diverged did so again", output, StringComparison.Ordinal);
        Assert.Contains("An earlier version made the stored tables, and today's rules give others.", error);
    }

    [Theory]
    [InlineData("4fb2eeac", "--vary data.partition.alpha=0.5,5 --measure test_loss")]
    [InlineData("dadfd328", "--vary topology.kind=ring,complete", "test_accuracy")]
    [InlineData("4f601473", SweepOfFormat6)]
    [InlineData("5864ecd0", "--vary local.partial_work.probability=0,0.9 --keep-checkpoints")]
    public async Task InterruptedStudy_ResumesToTheTableOfTheFinishedOne(string version, string options, string? earlierMeasure = null)
    {
        var stored = StoredData.Locate($"{version}");
        var study = _folder.Copy($"{stored}/studies/interrupted", "study");
        var runs = Directory.GetFiles(study, "manifest.json", SearchOption.AllDirectories);
        var hadFloat32 = Array.ConvertAll(runs, manifest => Manifest.Read(manifest).HasFloat32Metrics);

        var (code, _, error) = await Captured.RunAsync(
            ["run", $"{stored}/experiments/arm-a.yaml", $"{stored}/experiments/arm-b.yaml", "--seeds", "2", "--out", study, .. options.Split(' ')]);

        Assert.True(code == ExitCode.Done, error);
        var tables = earlierMeasure is null ? study : _folder["earlier"];
        if (earlierMeasure is not null)
            await Captured.RunAsync("compare", study, "--measure", earlierMeasure, "--out", tables);
        AssertHasStoredColumns($"{stored}/studies/finished/table.csv", $"{tables}/table.csv");
        Assert.All(runs, manifest => Assert.Equal("complete", Manifest.Read(manifest).Status));
        Assert.Equal(hadFloat32, runs.Select(manifest => Manifest.Read(manifest).HasFloat32Metrics));
    }

    [Theory]
    [InlineData("f680bdb3", "--tune local.learning_rate=0.1,0.3")]
    [InlineData("7d30e77a", "--tune local.learning_rate=0.02,0.2 --measure auc --keep-checkpoints")]
    public async Task InterruptedTuning_EndsWithTheTrialsOfTheFinishedOne_AndWidensItsGrid(string version, string options)
    {
        var stored = StoredData.Locate($"{version}");
        var study = _folder.Copy($"{stored}/studies/interrupted", "study");
        var runs = Directory.GetFiles(study, "manifest.json", SearchOption.AllDirectories);

        var (code, _, error) = await Captured.RunAsync(
            ["run", $"{stored}/experiments/arm-a.yaml", $"{stored}/experiments/arm-b.yaml", "--seeds", "2", "--out", study, .. options.Split(' ')]);

        Assert.True(code == ExitCode.Done, error);
        var (before, after) = (StudyFile.Read($"{stored}/studies/finished")!.Arms, StudyFile.Read(study)!.Arms);
        Assert.Equal(before.SelectMany(ListScores), after.SelectMany(ListScores));
        Assert.All(after, arm => Assert.Contains(arm.Search!.Tried, trial => trial.IsAdded));
        Assert.All(runs, manifest => Assert.True(File.Exists(manifest), manifest));

        static IEnumerable<double?> ListScores(StudyArm arm) => arm.Search!.Listed.Select(trial => trial.Result);
    }

    [Slow]
    [Fact]
    public async Task InterruptedSweepOfFormat10_IsTunedByTodaysRules()
    {
        const string Options = "--seeds 2 --vary algorithm.name=fedavg,fedspeed --vary local.steps=2,6 --measure gradient_norm "
            + "--tune local.learning_rate=0.05,0.2 --tune-seeds 2 --keep-checkpoints";
        var stored = StoredData.Locate("d3be95b8");
        var study = _folder.Copy($"{stored}/studies/interrupted", "study");

        var (code, _, error) = await Captured.RunAsync(["run", $"{stored}/experiments/arms.yaml", "--out", study, .. Options.Split(' ')]);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains("every tuning candidate diverged or learned nothing", error);
        Assert.All(
            Directory.GetFiles($"{stored}/studies/interrupted", "manifest.json", SearchOption.AllDirectories),
            manifest => Assert.True(File.Exists(manifest.Replace($"{stored}/studies/interrupted", study)), manifest));
    }

    // The best round lies before the interruption, so its model must come from the checkpoint.
    [Slow]
    [Fact]
    public async Task InterruptedRun_KeepsItsEarlierBestModel()
    {
        var run = Directory.GetDirectories(_folder.Copy(StoredData.Locate("d3be95b8/interrupted/best-early"), "runs/best-early")).Single();
        var complete = Directory.GetDirectories(StoredData.Locate("d3be95b8/complete/best-early")).Single();

        var (code, _, error) = await Captured.RunAsync("resume", run);

        Assert.True(code == ExitCode.Done, error);
        Assert.Equal(File.ReadAllBytes($"{complete}/best.safetensors"), File.ReadAllBytes($"{run}/best.safetensors"));
    }

    [Slow]
    [Fact]
    public async Task AStudyWithKeptCheckpoints_IsExtended()
    {
        var study = _folder.Copy(StoredData.Locate("4f601473/studies/finished"), "study");
        string[] arms = [StoredData.Locate("4f601473/experiments/arm-a.yaml"), StoredData.Locate("4f601473/experiments/arm-b.yaml")];
        string[] command = ["run", .. arms, "--seeds", "2", "--set", "rounds=16", .. SweepOfFormat6.Split(' '), "--out"];

        var (code, output, error) = await Captured.RunAsync([.. command, study]);
        await Captured.RunAsync([.. command, _folder["new"]]);

        Assert.True(code == ExitCode.Done, error);
        Assert.Contains("8 to extend", output + error);
        Assert.Equal(File.ReadAllText(_folder["new/table.csv"]), File.ReadAllText($"{study}/table.csv"));
    }

    [Fact]
    public async Task AStudyWhoseArmsStopAtAnAccuracy_IsVerified()
    {
        var (code, output, error) = await Captured.RunAsync("verify", StoredData.Locate("4f601473/studies/stopping/study.zip"));

        Assert.True(code == ExitCode.Done, output + error);
    }

    [Theory]
    [InlineData("4f601473", "table-auto", "new-patients.csv")]
    [InlineData("7d30e77a", "gap-markers", "new-rows.csv")]
    public async Task AModelOfARawTable_GivesItsStoredPredictions(string version, string name, string rows)
    {
        var run = Directory.GetDirectories(StoredData.Locate($"{version}/complete/{name}")).Single();

        var (_, output, _) = await Captured.RunAsync("predict", run, StoredData.Locate($"{version}/experiments/{rows}"));

        Assert.Equal(File.ReadAllText(StoredData.Locate($"{version}/predictions.csv")), output);
    }

    [Slow]
    [Fact]
    public async Task InterruptedSweepOfFormat11_ResumesToTheTableOfTheFinishedOne()
    {
        const string Options = "--seeds 2 --vary topology.kind=ring,isolated --vary algorithm.name=dfedavg,dfedsam "
            + "--measure min_node_accuracy --tune local.learning_rate=0.05,0.2 --keep-checkpoints";
        var stored = StoredData.Locate("5385dcb8");
        var study = _folder.Copy($"{stored}/studies/interrupted", "study");

        var (code, _, error) = await Captured.RunAsync(["run", $"{stored}/experiments/studies/graphs.yaml", "--out", study, .. Options.Split(' ')]);

        Assert.True(code == ExitCode.Done, error);

        // Its isolated nodes are tuned to chance level, which did not prevent a test then.
        var table = File.ReadAllText($"{study}/table.csv").Replace(",incomparable,", ",,");
        Assert.Equal(File.ReadAllText($"{stored}/studies/finished/table.csv"), table);
    }

    [Slow]
    [Fact]
    public async Task TheyAreVerifiedComparedReportedAndShown()
    {
        var old = _folder.Copy(SourceTree.Path("tests/stored/fb81eb63/complete/fedau"), "runs/old/a");
        var later = _folder.Copy(SourceTree.Path("tests/stored/6918131/complete/fedau"), "runs/later/b");

        Assert.StartsWith("agrees: training losses match within 0.1 %. Other kernels", (await Captured.RunAsync("verify", old)).Out, StringComparison.Ordinal);
        Assert.StartsWith("identical", (await Captured.RunAsync("verify", later)).Out, StringComparison.Ordinal);

        var (code, lines, _) = await Captured.RunAsync("compare", old, later, "--json", "--out", _folder["figures"]);
        Assert.Equal(ExitCode.Done, code);
        Assert.Matches(@"""rounds"":300,.*""test_accuracy"":0\.9582\d*,""best_test_accuracy"":0\.9721", lines);
        Assert.Matches(@"""rounds"":100,.*""test_accuracy"":0\.9108\d*,""best_test_accuracy"":0\.9498", lines);

        // The first version left no views.json; to resume its run makes it.
        Assert.Contains($"`starling resume {old}` regenerates it", (await Captured.RunAsync("report", old)).Error, StringComparison.Ordinal);
        Assert.EndsWith(
            "6248864dbfddfba560d7d645618e4d20f6a0e3784f2820bb20316685278ac819\n", (await Captured.RunAsync("resume", old)).Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Done, (await Captured.RunAsync("report", old, later)).Code);

        await using var page = await PageServer.StartAsync(_folder["runs"], 0);
        using var http = new HttpClient(new AsOwner());
        var listed = await http.GetStringAsync($"{page.Url}v1/experiments/newest");
        Assert.Equal(2, listed.Split("\"complete\"").Length - 1);
    }

    // Today's table may have further columns.
    private static void AssertHasStoredColumns(string stored, string current)
    {
        Assert.Empty(ReadCells(stored).Except(ReadCells(current)));
        Assert.Equal(File.ReadAllLines(stored).Length, File.ReadAllLines(current).Length);

        static IEnumerable<string> ReadCells(string path)
        {
            var rows = Array.ConvertAll(File.ReadAllLines(path), line => line.Split(','));
            return rows.Index().SelectMany(row => rows[0].Zip(row.Item, (name, cell) => $"{name} of row {row.Index}: {cell}"));
        }
    }
}
