namespace Starling.Simulation.Tests.Runs;

[Integration]
public sealed class ResumeTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public static TheoryData<string> Algorithms => Digits.Algorithms;

    [Long]
    [Theory]
    [ClassData(typeof(CoreAlgorithms))]
    public void ACoreAlgorithm_EndsInTheSameBitsAfterAnInterrupt(string algorithm) => EveryAlgorithm_EndsInTheSameBitsAfterAnInterrupt(algorithm);

    [Slow]
    [Theory]
    [MemberData(nameof(Algorithms))]
    public void EveryAlgorithm_EndsInTheSameBitsAfterAnInterrupt(string algorithm)
    {
        var metrics = AlgorithmCatalogue.All.Named(algorithm).NeedsModel is null ? "metrics: [f1], " : "";
        var experiment = Digits.In(_folder.Path, algorithm, "output.trajectory=true", $"evaluation={{ {metrics}per_client: true }}");
        var whole = new Recorder();
        whole.Run(experiment);
        var directory = Interrupted(experiment, afterRound: 2);
        var rest = new Recorder();
        Simulator.Resume(directory, rest, CancellationToken.None);

        Assert.Equal(2, rest.RoundsDone);
        Assert.Equal(Known(whole.Directory), Known(directory));
        Assert.All((string[])["model.npz", "trajectory.npz", "evaluation.npz", "participation.npz", "clients.csv"], name =>
            Assert.Equal(File.ReadAllBytes(Path.Combine(whole.Directory, name)), File.ReadAllBytes(Path.Combine(directory, name))));
    }

    [Fact]
    public void RunOnWhichAProcessWorks_IsLeftAlone()
    {
        var directory = Interrupted(Digits.In(_folder.Path, "fedavg"), afterRound: 2);
        StarlingException? refused = null;
        Simulator.Resume(directory, new Recorder
        {
            Then = _ => refused ??= Assert.Throws<StarlingException>(
                () => Simulator.Resume(directory, new Recorder(), CancellationToken.None)),
        }, CancellationToken.None);

        Assert.StartsWith($"{directory}: this run is locked by another process (process {Environment.ProcessId} on ", refused!.Message);
        Assert.Equal(5, MetricsCsv.Read(Path.Combine(directory, "metrics.csv")).Count);
    }

    [Fact]
    public void InterruptedRun_SaysSoInItsManifest()
    {
        var manifest = Manifest.Read(Path.Combine(Interrupted(Digits.In(_folder.Path, "fedavg"), afterRound: 3), "manifest.json"));
        Assert.Equal(("interrupted", 3, null), (manifest.Status, manifest.Rounds, manifest.Hashes.Final));
    }

    [Theory]
    [InlineData("second", "second")]
    [InlineData(null, "unknown")]
    public void ResumedRun_ListsTheCommitsThatComputedItsEarlierRounds(string? recorded, string listed)
    {
        var folder = new RunFolder(Interrupted(Digits.In(_folder.Path, "fedavg"), afterRound: 3));
        (Manifest.Read(folder.Manifest) with { Commit = recorded, EarlierCommits = ["first"] }).Write(folder.Manifest);

        Simulator.Resume(folder.Path, new Recorder(), CancellationToken.None);

        var manifest = Manifest.Read(folder.Manifest);
        Assert.Equal(BuildIdentity.Commit, manifest.Commit);
        Assert.Equal(new[] { "first", listed }.Where(commit => commit != BuildIdentity.Commit), manifest.EarlierCommits);
    }

    [Fact]
    public void RunThatAStudyResumes_ListsTheCommitThatStartedIt()
    {
        var experiment = Digits.In(_folder.Path, "fedavg");
        var folder = new RunFolder(Interrupted(experiment, afterRound: 3));
        (Manifest.Read(folder.Manifest) with { Commit = "first" }).Write(folder.Manifest);

        new Simulator(TimeProvider.System).RunMissing(experiment, new(experiment.Output.Directory), new Recorder(), CancellationToken.None);

        Assert.Equal(["first"], Manifest.Read(folder.Manifest).EarlierCommits);
    }

    [Fact]
    public void InterruptedRun_HasObservationsInItsManifest()
    {
        var directory = Interrupted(Digits.In(_folder.Path, "fedavg", "participation={ kind: bernoulli, probability: 0.01 }"), afterRound: 3);

        var observations = Manifest.Read(Path.Combine(directory, "manifest.json")).Observations;
        Assert.Contains(observations, observation => observation.Contains("rounds had no participants", StringComparison.Ordinal));
    }

    [Fact]
    public void CompleteRun_ResumesToItself()
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, "scaffold"));
        var (metrics, manifest) = (Metrics(recorder), Manifest.Read(Path.Combine(recorder.Directory, "manifest.json")));
        var rest = new Recorder();
        var result = Simulator.Resume(recorder.Directory, rest, CancellationToken.None);
        Assert.Empty(rest.Records);
        Assert.Equal(manifest.Hashes.Final, result.FinalHash);
        Assert.Equal(metrics, Metrics(recorder));
        Assert.Equal(manifest.WallSeconds, Manifest.Read(Path.Combine(recorder.Directory, "manifest.json")).WallSeconds);
    }

    [Fact]
    public void RunThatLostItsLastRow_HasItFromTheCheckpoint_WithItsWallTime()
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, "scaffold", "evaluation.metrics=[recall]"));
        var rows = Metrics(recorder);
        File.WriteAllLines(Path.Combine(recorder.Directory, "metrics.csv"), rows[..^1]);
        Simulator.Resume(recorder.Directory, new Recorder(), CancellationToken.None);

        var records = MetricsCsv.Read(Path.Combine(recorder.Directory, "metrics.csv"));
        Assert.Equal(rows.Length - 1, records.Count);
        Assert.InRange(records[^1].WallSeconds, 1e-9, recorder.Records[^1].WallSeconds);
        Assert.Equal(recorder.Records[^1].Extra, records[^1].Extra);
    }

    [Fact]
    public void RunWithoutItsCheckpointFolder_StartsAgainFromItsBeginning()
    {
        var experiment = Digits.In(_folder.Path, "scaffold", "output.trajectory=true");
        var whole = new Recorder();
        whole.Run(experiment);
        var directory = Interrupted(experiment, afterRound: 2);
        Directory.Delete(Path.Combine(directory, "checkpoint"), recursive: true);
        var rest = new Recorder();
        Simulator.Resume(directory, rest, CancellationToken.None);

        Assert.Equal(0, rest.RoundsDone);
        Assert.Equal(Known(whole.Directory), Known(directory));
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("dfedavg")]
    public void ResolvedExperiment_RunsToTheSameHash(string algorithm)
    {
        var (first, second) = (new Recorder(), new Recorder());
        first.Run(Digits.In(_folder.Path, algorithm));
        second.Run(ExperimentFile.Load(Path.Combine(first.Directory, "experiment.yaml")));
        Assert.Equal(Path.GetDirectoryName(first.Directory), Path.GetDirectoryName(second.Directory));
        Assert.Equal(Known(first.Directory), Known(second.Directory));
        Assert.Equal(
            Manifest.Read(Path.Combine(first.Directory, "manifest.json")).Hashes,
            Manifest.Read(Path.Combine(second.Directory, "manifest.json")).Hashes);
    }

    [Fact]
    public void ResolvedExperiment_WithInputs_NeedsTheRunDirectoryAlone()
    {
        var golden = Path.Combine(Tests.Golden.GoldenCase.Root, "p3-fedau-trace-k4");
        var (first, second) = (new Recorder(), new Recorder());
        first.Run(ExperimentFile.Load(Path.Combine(golden, "experiment.yaml"), ["rounds=5", "output.directory=" + _folder.Path]));
        var moved = Path.Combine(_folder.Path, "moved", "name", "id");
        Directory.CreateDirectory(Path.GetDirectoryName(moved)!);
        Directory.Move(first.Directory, moved);
        second.Run(ExperimentFile.Load(Path.Combine(moved, "experiment.yaml")));
        Assert.Equal(Known(moved), Known(second.Directory));
        Assert.Equal(3, Directory.GetFiles(Path.Combine(second.Directory, "inputs")).Length);
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(0.99)]
    public void DamagedCheckpoint_IsRefused(double place)
    {
        var (directory, checkpoint) = WithCheckpoint();
        var bytes = File.ReadAllBytes(checkpoint);
        bytes[(int)(place * bytes.Length)] ^= 1;
        File.WriteAllBytes(checkpoint, bytes);
        Assert.Contains("checksum", FaultOf(directory));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    [InlineData(60)]
    [InlineData(200)]
    public void CheckpointThatWasCutOff_IsRefused(int length)
    {
        var (directory, checkpoint) = WithCheckpoint();
        File.WriteAllBytes(checkpoint, File.ReadAllBytes(checkpoint)[..length]);
        Assert.Contains(checkpoint, FaultOf(directory));
        using var closed = File.Open(checkpoint, FileMode.Open, FileAccess.ReadWrite, FileShare.None);
    }

    [Fact]
    public void CheckpointOfANewerVersion_IsRefused_AndStaysAsItIs()
    {
        var (directory, checkpoint) = WithCheckpoint();
        byte[] newer = [.. "starling-checkpoint-10\n"u8, 1, 2, 3];
        File.WriteAllBytes(checkpoint, newer);

        Assert.StartsWith($"{checkpoint}: this checkpoint was written by a newer version of Starling", FaultOf(directory));
        Assert.Equal(newer, File.ReadAllBytes(checkpoint));
    }

    [Fact]
    public void CheckpointOfAnotherExperiment_IsRefused()
    {
        var (directory, checkpoint) = WithCheckpoint();
        var other = Interrupted(Digits.In(_folder.Path, "fedavg", "seed=8"), 2);
        File.Copy(Path.Combine(other, "checkpoint", "state.bin"), checkpoint, overwrite: true);
        Assert.Contains("another experiment", FaultOf(directory));
    }

    [Fact]
    public void MissingDirectory_IsNamed() => Assert.Contains("nowhere", FaultOf(Path.Combine(_folder.Path, "nowhere")));

    [Theory]
    [InlineData("manifest.json", false)]
    [InlineData("manifest.json", true)]
    [InlineData("metrics.csv", false)]
    [InlineData("metrics.csv", true)]
    public void RunWithoutAFile_SaysHowToHaveItAgain(string name, bool empty)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, "fedavg"));
        var (directory, file) = (recorder.Directory, Path.Combine(recorder.Directory, name));
        var whole = File.ReadAllText(file);
        File.Delete(file);
        if (empty)
            File.Create(file).Dispose();
        var message = $"{file}: this file is missing or empty; `starling resume {directory}` regenerates it or tells you what is needed.";

        Assert.Equal(message, Assert.Throws<InputException>(() => Stored.Verify(directory)).Message);
        Assert.Equal(message, Assert.Throws<InputException>(() => RunReport.Read(directory)).Message);
        Assert.Equal(message, Assert.Throws<InputException>(() => RunComparison.Load([directory])).Message);
        if (name == "metrics.csv")
        {
            Assert.StartsWith($"{file}: rows before round 5 are missing; delete ", FaultOf(directory));
            File.Delete(Path.Combine(directory, "checkpoint", "state.bin"));
        }

        Simulator.Resume(directory, new Recorder(), CancellationToken.None);
        Assert.Equal(whole.Split('\n').Length, File.ReadAllText(file).Split('\n').Length);
    }

    public void Dispose() => _folder.Dispose();

    private static string FaultOf(string directory) =>
        Assert.Throws<InputException>(() => Simulator.Resume(directory, new Recorder(), CancellationToken.None)).Message;

    private static string[] Known(string directory) =>
        [.. MetricsCsv.Read(Path.Combine(directory, "metrics.csv")).Select(r => $"{r.Round} {r.TrainLoss} {r.BytesUp} {r.StateHash} {string.Join(' ', r.Extra ?? new Dictionary<string, double>())}")];

    private (string Directory, string Checkpoint) WithCheckpoint()
    {
        var directory = Interrupted(Digits.In(_folder.Path, "fedavg"), afterRound: 2);
        return (directory, Path.Combine(directory, "checkpoint", "state.bin"));
    }

    private static string[] Metrics(Recorder recorder) => File.ReadAllLines(Path.Combine(recorder.Directory, "metrics.csv"));

    private static string Interrupted(Experiment experiment, int afterRound)
    {
        using var stop = new CancellationTokenSource();
        var recorder = new Recorder { Then = record => (record.Round == afterRound ? stop : null)?.Cancel() };
        Assert.ThrowsAny<OperationCanceledException>(() => new Simulator(TimeProvider.System).Run(experiment, recorder, stop.Token));
        return recorder.Directory;
    }
}
