namespace Starling.Simulation.Tests.Rounds.Evaluation;

[Integration]
public sealed class Float32MetricsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("algorithm.name=fedavg")]
    [InlineData("algorithm.name=fedzo")]
    [InlineData("algorithm={ name: ifca, clusters: 2 }")]
    [InlineData("participation={ kind: power-of-choice, count: 2, candidates: 3 }")]
    public void AnMlp_ReportsTheLossesOfFloat64UpToRounding_AndTrainsAlike(string set)
    {
        var experiment = Load(set);

        var single = experiment.Run().Rounds;
        var exact = (experiment with { KeepsFloat64Metrics = true }).Run().Rounds;

        Assert.Equal(exact.Select(round => (round.StateHash, round.TestAccuracy)), single.Select(round => (round.StateHash, round.TestAccuracy)));
        Assert.Equal(1, single[^1].TrainLoss!.Value / exact[^1].TrainLoss!.Value, 1e-7);
        Assert.NotEqual(exact[^1].TrainLoss, single[^1].TrainLoss);
    }

    [Theory]
    [InlineData("seed=1", true)]
    [InlineData("model={ kind: linear }", false)]
    [InlineData("evaluation.stop_at_accuracy=0.9", true)]
    [InlineData("data.external_clients=1", false)]
    public void OnlyAPlainMlp_HasFloat32Metrics(string set, bool isFloat32)
    {
        var setup = ExperimentSetup.Load(Load(set));

        Assert.Equal(isFloat32, setup.HasFloat32Metrics);
    }

    [Fact]
    public void ASimulatedTestBed_StaysInFloat64() => Assert.False(Simulator.Load(Load("federation.test_bed=true")).HasFloat32Metrics);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void AStoredRun_KeepsItsPrecision_WhenItIsResumedAndVerified(bool isFloat32)
    {
        var folder = (Load("rounds=1") with { KeepsFloat64Metrics = !isFloat32 }).Run().Folder;

        Simulator.Resume(folder, new Recorder(), CancellationToken.None, rounds: 3);

        Assert.Equal(isFloat32, new Run(folder).Manifest.HasFloat32Metrics);
        Assert.Equal((Load("rounds=3") with { KeepsFloat64Metrics = !isFloat32 }).Run().Rounds[^1].TrainLoss, new Run(folder).Rounds[^1].TrainLoss);
        Assert.True(Stored.Verify(folder).Agrees);
    }

    [Fact]
    public void LogitsBeyondFloat32_HaveTheLossOfFloat64()
    {
        var setup = ExperimentSetup.Load(Load("seed=1"));
        var huge = Vector.Of([.. setup.Start.ToArray().Select(value => value * 1e25f)]);

        Assert.True(double.IsFinite(Evaluate(usesFloat32: true)));
        Assert.Equal(Evaluate(usesFloat32: false), Evaluate(usesFloat32: true));

        double Evaluate(bool usesFloat32) => new Evaluator([setup.Architecture.CreateNetwork()]) { UsesFloat32 = usesFloat32 }
            .Evaluate(huge, setup.Data.Train, (int[])[0, 1, 2], SampleResults.For(3)).MeanLoss;
    }

    private Experiment Load(string set) =>
        Sample.Load("rounds=2", "device=cpu", "model={ kind: mlp, hidden: [8] }", $"output.directory={_folder.Path}", set);
}
