namespace Starling.Simulation.Tests.Runs.Best;

/// <summary><c>output.best</c> in one process. Servers are tested in BestRecordsTests and OutputOptionTests.</summary>
public sealed class BestRoundsTests : IDisposable
{
    // With these steps, the metrics go up and down.
    private static readonly string[] _noisy = ["rounds=8", "local.learning_rate=8", "local.batch_size=2", "output.trajectory=true"];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedau")]
    [InlineData("fedspeed")]
    [InlineData("dfedsam")]
    [InlineData("onebit_adam")]
    [InlineData("econtrol")]
    public void TheBestModel_IsThatOfTheShorterRun_AndChangesNoResult(string algorithm)
    {
        var run = Run(algorithm, [.. _noisy, "output.best=test_loss"]);
        var plain = Run(algorithm, _noisy);

        var best = run.Rounds.MinBy(round => round.TestLoss)!;
        Assert.Equal(new("test_loss", best.Round, best.TestLoss!.Value), run.Manifest.Best);
        Assert.Equal(Flatten(Run(algorithm, [.. _noisy, $"rounds={best.Round}"]).Model), Flatten(run.BestModel!));
        Assert.Equal(plain.FinalHash, run.FinalHash);
        Assert.Equal((null, null), (plain.Manifest.Best, plain.BestModel));
        Assert.Empty(Directory.GetFiles(plain.Folder, "best*", SearchOption.AllDirectories));
    }

    [Fact]
    public void AnEarlierRound_IsItsRowOfTheTrajectory_AndOnlyItsModelStaysInTheCheckpoint()
    {
        var run = Run("fedavg", [.. _noisy, "output.best=test_loss", "output.checkpoint_seconds=0"]);

        var round = run.Manifest.Best!.Round;
        using var npz = NpzReader.Open(Path.Combine(run.Folder, "trajectory.npz"));
        Assert.InRange(round, 2, 7);
        Assert.Equal(npz.ReadAsSingle("params").Data.AsSpan((round - 1) * Digits.Dim, Digits.Dim).ToArray(), Flatten(run.BestModel!));
        Assert.Equal([$"best-{round}.bin"], Directory.GetFiles(Path.Combine(run.Folder, "checkpoint"), "best*").Select(Path.GetFileName));
    }

    [Fact]
    public void TheEarliestRound_WinsATie()
    {
        var run = Run("fedavg", "local.learning_rate=1e-30", "output.best=test_accuracy");

        Assert.Single(run.Rounds.DistinctBy(round => round.TestAccuracy));
        Assert.Equal(1, run.Manifest.Best!.Round);
    }

    [Fact]
    public void AFormerLastRound_DoesNotCountInALongerRun()
    {
        var straight = Run("fedavg", [.. _noisy, "output.best=test_loss"]).Manifest.Best!;
        string[] sets = [.. _noisy, "output.best=test_loss", $"evaluation.every={straight.Round - 1}"];
        var shorter = Run("fedavg", [.. sets, $"rounds={straight.Round}"]);
        Assert.Equal(straight, shorter.Manifest.Best);

        Simulator.Resume(shorter.Folder, new Recorder(), CancellationToken.None, rounds: 8);

        var (extended, whole) = (new Run(shorter.Folder), Run("fedavg", sets));
        Assert.Equal(whole.Manifest.Best, extended.Manifest.Best);
        Assert.Equal(Flatten(whole.BestModel!), Flatten(extended.BestModel!));
    }

    [Fact]
    public void ADamagedModel_StopsTheResume()
    {
        var run = Run("fedavg", "output.best=test_loss");
        var path = Directory.GetFiles(Path.Combine(run.Folder, "checkpoint"), "best*").Single();
        var bytes = File.ReadAllBytes(path);
        bytes[^1] ^= 1;
        File.WriteAllBytes(path, bytes);

        var error = Assert.Throws<InputException>(() => Simulator.Resume(run.Folder, new Recorder(), CancellationToken.None, rounds: 9));

        Assert.Contains("the model of the best round is missing or damaged", error.Message);
        Assert.Equal(run.Manifest.Best, new Run(run.Folder).Manifest.Best);
    }

    [Fact]
    public void ARunThatDiverges_KeepsItsBestModel()
    {
        var recorder = new Recorder();
        var experiment = Digits.In(
            _folder.Path, "fedavg", "rounds=200", "local.learning_rate=30", "output.best=train_loss",
            "data={ source: synthetic, clients: 3, synthetic: { kind: least-squares, samples: 12, features: 4 } }",
            "model={ kind: linear, loss: half_squared_error }");

        Assert.Throws<DivergedException>(() => new Simulator(TimeProvider.System).Run(experiment, recorder, CancellationToken.None));

        var folder = new RunFolder(recorder.Directory);
        Assert.Equal(1, Manifest.Read(folder.Manifest).Best!.Round);
        Assert.True(File.Exists(folder.BestModel));
    }

    [Theory]
    [InlineData("fedavg", "test_accuracy", "", "optimistic")]
    [InlineData("fedavg", "test_accuracy", "evaluation.split=validation", "")]
    [InlineData("fedavg", "train_loss", "", "")]
    [InlineData("dfedsam", "mean_node_accuracy", "evaluation.split=validation", "another score")]
    [InlineData("ditto", "personal_accuracy", "evaluation={ personalised: true, client_test_fraction: 0.2, split: validation }", "another score")]
    [InlineData("fedavg", "train_loss", "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }", "ε does not cover")]
    public void AFinding_SaysWhatTheValueMeans(string algorithm, string column, string set, string expected)
    {
        var run = Run(algorithm, ["rounds=1", "data.partition={ kind: iid }", $"output.best={column}", .. set == "" ? [] : new[] { set }]);

        var findings = run.Manifest.ListFindings().Where(finding => finding.Topic == "best_model").ToArray();
        Assert.Equal(expected == "" ? 0 : 1, findings.Length);
        Assert.All(findings, finding => Assert.Contains(expected, finding.Text));
    }

    [Theory]
    [InlineData("accuracy", "output.best: 'accuracy' is not a built-in evaluation column")]
    [InlineData("rounds_to:0.9", "is not a built-in evaluation column")]
    [InlineData("test_loss:max", "lower values of test_loss are better")]
    [InlineData("f1_macro", "output.best: this experiment does not record f1_macro")]
    [InlineData("test_dice:max", "does not record test_dice")]
    [InlineData("sharpness", "only the last round has a value")]
    public void AColumnThatTheRunLacks_IsRejectedBeforeAnythingIsWritten(string column, string fault)
    {
        var error = Assert.Throws<InputException>(() => Run("fedavg", $"output.best=\"{column}\""));

        Assert.Contains(fault, error.Message);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [InlineData(double.NaN)]
    [InlineData(double.NegativeInfinity)]
    [InlineData(0.5)]
    public void ALossThatIsNotFinite_OrEqual_IsNotTheBest(double loss)
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", "output.best=test_loss"));

        var rounds = Starling.Runs.Best.BestRounds.Create(setup, [new() { Round = 1, TestLoss = 0.5 }, new() { Round = 2, TestLoss = loss }]);

        Assert.Equal(1, rounds!.Stored!.Round);
    }

    private static float[] Flatten(IReadOnlyList<Starling.Files.Tensors.SafeTensor> tensors) =>
        [.. tensors.SelectMany(tensor => tensor.Data.ToArray())];

    private Run Run(string algorithm, params string[] sets) =>
        new(new Simulator(TimeProvider.System).Run(Digits.In(_folder.Path, algorithm, sets), new Recorder(), CancellationToken.None).Directory);
}
