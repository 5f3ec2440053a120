namespace Starling.Simulation.Tests.Runs;

/// <summary>A run that goes on beyond its end becomes the run that had so many rounds from the start.</summary>
[Slow]
public sealed class LongerRunTests : IDisposable
{
    private const int Rounds = 7;

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Algorithms => Digits.Algorithms;

    [Long]
    [Theory]
    [MemberData(nameof(Algorithms))]
    public void EveryAlgorithm_GoesOnToTheLongerRun_InterruptedInBetween(string algorithm)
    {
        var whole = Run(algorithm, Rounds, "output.trajectory=true");
        var directory = Run(algorithm, 3, "output.trajectory=true");
        using var stop = new CancellationTokenSource();
        var recorder = new Recorder { Then = record => (record.Round == 5 ? stop : null)?.Cancel() };

        Assert.ThrowsAny<OperationCanceledException>(() => Simulator.Resume(directory, recorder, stop.Token, rounds: Rounds));
        Assert.Equal((3, "interrupted"), (recorder.RoundsDone, ManifestOf(directory).Status));
        Simulator.Resume(directory, new Recorder(), CancellationToken.None);

        AssertSame(whole, directory);
        Assert.All((string[])["model.npz", "trajectory.npz", "participation.npz", "clients.csv"], name =>
            Assert.Equal(File.ReadAllBytes(Path.Combine(whole, name)), File.ReadAllBytes(Path.Combine(directory, name))));
    }

    [Fact]
    public void InterruptedRun_GoesOnBeyondItsEnd()
    {
        using var stop = new CancellationTokenSource();
        var recorder = new Recorder { Then = record => (record.Round == 2 ? stop : null)?.Cancel() };
        var experiment = Digits.In(_folder.Path, "scaffold", "evaluation.every=2");
        Assert.ThrowsAny<OperationCanceledException>(() => new Simulator(TimeProvider.System).Run(experiment, recorder, stop.Token));
        Simulator.Resume(recorder.Directory, new Recorder(), CancellationToken.None, rounds: Rounds);

        AssertSame(Run("scaffold", Rounds), recorder.Directory);
    }

    [Theory]
    [InlineData("manifest.json")]
    [InlineData("experiment.yaml")]
    public void ProcessThatDies_WhileTheRunIsMadeLonger_LeavesARunToResume(string lastWritten)
    {
        var (whole, directory) = (Run("fedavg", Rounds), Run("fedavg", 3));
        var manifest = Path.Combine(directory, "manifest.json");
        (ManifestOf(directory) with { Status = "running", Hashes = ManifestOf(directory).Hashes with { Final = null } }).Write(manifest);
        if (lastWritten == "experiment.yaml")
            File.Copy(Path.Combine(whole, lastWritten), Path.Combine(directory, lastWritten), overwrite: true);
        Simulator.Resume(directory, new Recorder(), CancellationToken.None);

        AssertSame(lastWritten == "experiment.yaml" ? whole : Run("fedavg", 3), directory);
    }

    [Theory]
    [InlineData("", 3, "rounds: RUN_DIR already has 3 rounds; use a number greater than 3.")]
    [InlineData("", -1, "rounds: RUN_DIR already has 3 rounds; use a number greater than 3.")]
    [InlineData("evaluation.stop_at_accuracy=0.01", 9, "evaluation.stop_at_accuracy: ")]
    [InlineData("local.privacy={ kind: dp_sgd, clip: 1, target_epsilon: 5, delta: 0.001 }", 5, "local.privacy.target_epsilon: the noise depends on")]
    [InlineData("participation={ kind: trace, path: trace.csv }", 5, "trace.csv: the trace has 4 rounds, but the experiment has 5; ")]
    public void RunThatCannotGoOnSoFar_IsRefusedWithTheReason_AndStaysAsItIs(string set, int rounds, string reason)
    {
        var trace = _folder.Write("trace.csv", string.Concat(Enumerable.Repeat("1,1,1,1,0,1\n", 4)));
        var directory = Run("fedavg", 3, set.Replace("trace.csv", trace));
        var before = Contents(directory);

        var fault = Assert.Throws<InputException>(
            () => Simulator.Resume(directory, new Recorder(), CancellationToken.None, rounds: rounds));
        Assert.Contains(reason.Replace("RUN_DIR", directory), fault.Message);
        Assert.Equal(before, Contents(directory));
    }

    [Theory]
    [InlineData("dp_fedavg", "algorithm={ name: dp_fedavg, clip: 1, target_epsilon: 5, delta: 0.001 }")]
    [InlineData("fedavg", "local.privacy={ kind: dp_sgd, clip: 1, target_epsilon: 5, delta: 0.001 }")]
    public void RunWithAnEpsilonToKeep_IsRunAnewWithNoiseForMoreRounds(string algorithm, string privacy)
    {
        var directory = Run(algorithm, 3, privacy);

        var fault = Assert.Throws<InputException>(() => Simulator.Resume(directory, new Recorder(), CancellationToken.None, rounds: 6)).Message;
        var (file, sets) = (fault.Split("starling run ")[1].Split(' ')[0], fault.TrimEnd('`', '.').Split(" --set ")[1..]);
        var longer = ExperimentSetup.Load(ExperimentFile.Load(file, sets));

        Assert.Equal(6, longer.Experiment.Rounds);
        Assert.InRange(longer.Privacy!.After(6)!.Epsilon, 4.99, 5);
    }

    [Fact]
    public void TraceThatIsLongEnough_GoesOn()
    {
        var trace = "participation={ kind: trace, path: " + _folder.Write("trace.csv", "1,1,1,1,0,1\n1,0,1,1,0,1\n1,1,1,0,0,1\n0,1,1,1,0,1\n") + " }";
        var directory = Run("fedavg", 3, trace);
        Simulator.Resume(directory, new Recorder(), CancellationToken.None, rounds: 4);
        AssertSame(Run("fedavg", 4, trace), directory);
    }

    [Fact]
    public void AccuracyThatOnlyTheLastRoundWasAskedFor_DoesNotEndTheLongerRun()
    {
        string[] sets = ["evaluation.every=4", "evaluation.stop_at_accuracy=0.01"];
        var directory = Run("fedavg", 3, sets);
        Simulator.Resume(directory, new Recorder(), CancellationToken.None, rounds: Rounds);
        AssertSame(Run("fedavg", Rounds, sets), directory);
        Assert.Equal(4, ManifestOf(directory).Rounds);
    }

    [Fact]
    public void RunWithoutACheckpoint_CannotGoOn()
    {
        var directory = Run("fedavg", 3);
        File.Delete(Path.Combine(directory, "checkpoint", "state.bin"));
        var fault = Assert.Throws<InputException>(() => Simulator.Resume(directory, new Recorder(), CancellationToken.None, rounds: Rounds));
        Assert.Contains($"starling run {directory}/experiment.yaml --set rounds=7", fault.Message);
    }

    public void Dispose() => _folder.Dispose();

    private static Manifest ManifestOf(string directory) => Manifest.Read(Path.Combine(directory, "manifest.json"));

    private static Dictionary<string, string> Contents(string directory) => Directory.GetFiles(directory, "*", SearchOption.AllDirectories)
        .ToDictionary(file => file, file => Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(File.ReadAllBytes(file))));

    // Everything but wall times.
    private static void AssertSame(string expected, string actual)
    {
        Assert.Equal(Rows(expected), Rows(actual));
        Assert.Equal((ManifestOf(expected).Hashes, "complete"), (ManifestOf(actual).Hashes, ManifestOf(actual).Status));
        Assert.Equal(File.ReadAllText(Path.Combine(expected, "experiment.yaml")), File.ReadAllText(Path.Combine(actual, "experiment.yaml")));
    }

    private static IEnumerable<string> Rows(string directory) => MetricsCsv.Read(Path.Combine(directory, "metrics.csv"))
        .Select(row => MetricsCsv.Line(row with { WallSeconds = 0, EvaluationSeconds = row.EvaluationSeconds > 0 ? 1 : 0 }));

    // Evaluates every second round, and the last one because it is the last.
    private string Run(string algorithm, int rounds, params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(
            _folder.Path, algorithm, ["evaluation.every=2", $"rounds={rounds}", .. sets.Where(set => set != "")]));
        return recorder.Directory;
    }
}
