using System.Globalization;

namespace Starling.Simulation.Tests.Runs;

[Integration]
public sealed class VerifyTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public void Verify_OfAnUntouchedRun_IsIdentical()
    {
        var result = Stored.Verify(Run());
        Assert.Equal((true, true, null), (result.SameKernels, result.Agrees, result.FirstDifference));
        Assert.Equal(result.RecordedHash, result.FinalHash);
    }

    [Fact]
    public void Verify_NamesTheFirstRoundThatDiffers()
    {
        var directory = Run();
        var metrics = Path.Combine(directory, "metrics.csv");
        var rows = MetricsCsv.Read(metrics).Select(r => r.Round >= 3 ? r with { StateHash = "0" } : r).ToArray();
        new MetricsCsv(metrics, rows).Dispose();
        var result = Stored.Verify(directory);
        Assert.Equal((false, 3), (result.Agrees, result.FirstDifference));
    }

    [Theory]
    [InlineData("train_loss")]
    [InlineData("test_accuracy")]
    [InlineData("bytes_up")]
    [InlineData("gradients")]
    public void Verify_ComparesEveryColumn(string column)
    {
        var directory = Run();
        EditMetric(directory, line: 2, column, cell => "1" + cell);

        Assert.Equal(2, Stored.Verify(directory).FirstDifference);
    }

    // Two processors gave 3.7385814 and 3.7385811 for one run, which is a ratio of 1 + 1e-7.
    [Theory]
    [InlineData("sharpness", 1, true, false)]
    [InlineData("sharpness", 1 + 1e-7, true, true)]
    [InlineData("sharpness", 1.002, false, false)]
    [InlineData("gradient_norm", 1 + 1e-7, false, false)]
    public void Verify_AcceptsRounding_OnlyInTheSharpness(string column, double factor, bool agrees, bool hasNote)
    {
        var directory = Run("evaluation.metrics=[gradient_norm, sharpness]");
        ScaleLastMetric(directory, column, factor);

        var result = Stored.Verify(directory);

        Assert.Equal((true, agrees), (result.SameKernels, result.Agrees));
        Assert.Equal(hasNote, result.Notes.Any(note => note.StartsWith("The sharpness matches only", StringComparison.Ordinal)));
    }

    // The kernel signature of such a model covers libtorch.
    [Fact]
    public void Verify_OfAModelOnLibtorch_AcceptsNoRounding()
    {
        var target = ComputeTarget.Host with { UsesAutograd = true };
        var recorder = new Recorder();
        var experiment = CreateExperiment("evaluation.metrics=[sharpness]");
        new Simulator(TimeProvider.System, target).Run(experiment, recorder, CancellationToken.None);
        Assert.True(Stored.Verify(recorder.Directory, target).Agrees);

        ScaleLastMetric(recorder.Directory, "sharpness", 1 + 1e-7);

        Assert.False(Stored.Verify(recorder.Directory, target).Agrees);
    }

    [Fact]
    public async Task Verify_OfAStudy_ReportsTheRoundedSharpnessOfALaterSeed()
    {
        var experiment = CreateExperiment("evaluation.metrics=[sharpness]");
        PlannedArm arm = new("scaffold", "scaffold.yaml", [new(new Dictionary<string, string>(), experiment)]);
        await new Study(_folder["study"], [arm], 2).RunAsync(_ => { }, CancellationToken.None);
        var manifests = Directory.GetFiles(_folder["study"], "manifest.json", SearchOption.AllDirectories);
        ScaleLastMetric(Path.GetDirectoryName(manifests.MaxBy(path => Manifest.Read(path).Seed))!, "sharpness", 1 + 1e-7);

        // The study keeps both runs, and records the hash of the edited file.
        File.Delete(_folder["study/study.json"]);
        await new Study(_folder["study"], [arm], 2).RunAsync(_ => { }, CancellationToken.None);

        var result = StudyVerification.Run(_folder["study"], most: null, catalogue: null, CancellationToken.None);

        Assert.Empty(result.Differing);
        Assert.Single(result.Notes, note => note.StartsWith("The sharpness matches only", StringComparison.Ordinal));
    }

    [Fact]
    public void Verify_OfAnotherKernel_ComparesLossesAlone()
    {
        var directory = Run();
        var path = Path.Combine(directory, "manifest.json");
        var manifest = Manifest.Read(path);
        (manifest with { KernelSignature = manifest.KernelSignature with { Kernels = "another" } }).Write(path);
        var result = Stored.Verify(directory);
        Assert.Equal((false, true, null), (result.SameKernels, result.Agrees, result.FirstDifference));
    }

    [Slow]
    [Fact]
    public void ARunThatOtherKernelsBegan_SaysSo()
    {
        var directory = _folder.Copy(SourceTree.Path("tests/stored/fb81eb63/fedau"), "runs/name/id");
        var recorder = new Recorder();
        Simulator.Resume(directory, recorder, CancellationToken.None);
        var verified = Stored.Verify(directory);

        Assert.StartsWith("The run started with different kernels", recorder.Setup!.Notes[0], StringComparison.Ordinal);
        Assert.True(Manifest.Read(Path.Combine(directory, "manifest.json")).MixedKernels);
        Assert.Equal((false, true), (verified.SameKernels, verified.Agrees));
    }

    [Fact]
    public void Verify_OfAnUnfinishedRun_IsRefused()
    {
        var directory = Run();
        var path = Path.Combine(directory, "manifest.json");
        var manifest = Manifest.Read(path);
        (manifest with { Status = "interrupted", Hashes = manifest.Hashes with { Final = null } }).Write(path);
        Assert.Contains("resume", Assert.Throws<InputException>(() => Stored.Verify(directory)).Message);
    }

    public void Dispose() => _folder.Dispose();

    private static void EditMetric(string directory, Index line, string column, Func<string, string> edit)
    {
        var metrics = Path.Combine(directory, "metrics.csv");
        var lines = File.ReadAllLines(metrics);
        var place = Array.IndexOf(lines[0].Split(','), column);
        var cells = lines[line].Split(',');
        cells[place] = edit(cells[place]);
        lines[line] = string.Join(',', cells);
        File.WriteAllText(metrics, string.Join('\n', lines) + "\n");
    }

    private static void ScaleLastMetric(string directory, string column, double factor) => EditMetric(
        directory, ^1, column, cell => (factor * double.Parse(cell, CultureInfo.InvariantCulture)).ToString(CultureInfo.InvariantCulture));

    private Experiment CreateExperiment(params string[] sets) => Digits.In(_folder.Path, "scaffold", [.. Digits.FourClients, .. sets]);

    private string Run(params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(CreateExperiment(sets));
        return recorder.Directory;
    }
}
