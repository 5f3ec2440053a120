namespace Starling.Simulation.Tests.Experiments.Setup.Notes;

/// <summary>A key that is said to have no effect leaves the result as it is.</summary>
public sealed class IdleKeysTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("data.augment", "data.augment={}")]
    [InlineData("data.augment", "data.augment={ crop_share: 0.5 }")]
    [InlineData("data.augment.crop", "data.augment={ crop: 2, crop_share: 0 }")]
    [InlineData("data.augment.crop_share", "data.augment.crop_share=0.5", "data.augment={ flip: true }")]
    [InlineData("local.momentum", "local.momentum=0.9", "local.steps=1")]
    [InlineData("algorithm.mu", "algorithm.mu=5", "local.steps=1", "algorithm={ name: fedprox, mu: 0 }")]
    [InlineData("local.schedule.step_size", "local.schedule={ kind: step, step_size: 2 }")]
    [InlineData("local.schedule.milestones", "local.schedule={ kind: multistep, milestones: [6, 9], clock: step }")]
    [InlineData("compression.up.error_feedback", "compression.up.error_feedback=true")]
    [InlineData("evaluation.stop_at_accuracy", "evaluation.stop_at_accuracy=0.01", "evaluation.every=0")]
    [InlineData("evaluation.node_samples", "evaluation.node_samples=50")]
    [InlineData("evaluation.node_samples", "evaluation.node_samples=359", "algorithm.name=dfedavg", "topology={ kind: ring }")]
    public void AKeyWithoutEffect_IsNamed(string key, string set, params string[] common)
    {
        var (plain, idle) = (Run(common), Run([.. common, set]));

        Assert.DoesNotContain(plain.Setup!.Notes, note => note.Contains("has no effect", StringComparison.Ordinal));
        Assert.Contains(idle.Setup!.Notes, note => note.StartsWith($"{key}: has no effect", StringComparison.Ordinal));
        Assert.Equal(plain.Records[^1].TestLoss!.Value, idle.Records[^1].TestLoss!.Value, 1e-6);
        Assert.Equal(idle.Setup.File.Hash, ExperimentSetup.Load(ExperimentFile.Load(Path.Combine(idle.Directory, "experiment.yaml"))).File.Hash);
    }

    [Fact]
    public void LossSamples_ApplyToEverySource_AndLeaveTrainingAlone()
    {
        var (all, few) = (Run([]), Run(["data.loss_samples=60"]));

        Assert.Equal(all.Records[^1].StateHash, few.Records[^1].StateHash);
        Assert.NotEqual(all.Records[^1].TrainLoss, few.Records[^1].TrainLoss);
        Assert.Contains("data.loss_samples: train_loss is estimated from one in every 5 samples of each client.", few.Setup!.Notes);
        Assert.DoesNotContain("loss_samples", all.Setup!.File.Text);
    }

    private Recorder Run(string[] sets)
    {
        var run = new Recorder();
        run.Run(Digits.In(_folder.Path, "fedavg", ["rounds=2", .. sets]));
        return run;
    }
}
