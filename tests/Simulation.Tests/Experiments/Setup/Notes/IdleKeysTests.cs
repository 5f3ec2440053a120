namespace Starling.Simulation.Tests.Experiments.Setup.Notes;

/// <summary>A key that is said to have no effect leaves the result as it is.</summary>
public sealed class IdleKeysTests : IDisposable
{
    private const string Ring = "topology.kind=ring", OneEpoch = "local.epochs=1", NoSteps = "local.steps=null";
    private const string Clock = "devices={ kind: durations, seconds: [3, 1, 4, 1, 5, 9] }", Uniform = "algorithm.weighting=uniform";
    private const string Staleness = "schedule.staleness={ kind: polynomial }", OneCycle = "local.schedule.kind=one_cycle";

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
    [InlineData("local.momentum", "local.momentum=0.9", OneEpoch, NoSteps, "local.batch_size=256")]
    [InlineData("local.momentum", "local.momentum=0.9", "local.steps=1", "algorithm.name=dfedsam", Ring)]
    [InlineData("algorithm.theta", "algorithm.theta=0.5", "local.steps=1", "algorithm={ name: dfedavgm, theta: 0 }", Ring)]
    [InlineData("local.optimizer.lookahead", "local.optimizer.lookahead={}", "local.optimizer.kind=adam")]
    [InlineData("algorithm.gossip_steps", "algorithm.gossip_steps=4", "algorithm.name=dfedsam", "topology.kind=complete")]
    [InlineData("algorithm.gossip_steps", "algorithm.gossip_steps=4", "algorithm.name=dfedsam", "topology.kind=pairs")]
    [InlineData("local.schedule", "local.schedule={ kind: wsd, total: 100 }", "rounds=30")]
    [InlineData("local.schedule", "local.schedule={ kind: wsd }", "rounds=10")]
    [InlineData("schedule.staleness", Staleness, Clock, "schedule={ kind: buffered, size: 6 }")]
    [InlineData("schedule.staleness", Staleness, Clock, "schedule={ kind: asynchronous, concurrency: 1 }")]
    [InlineData("schedule.staleness", Staleness, Clock, "schedule={ kind: buffered, size: 3, concurrency: 3, refill: aggregation }")]
    [InlineData("local.optimizer.momentum", "local.optimizer.momentum=0.1", "local.optimizer.kind=momentum", OneCycle, "rounds=5")]
    [InlineData("local.optimizer.beta1", "local.optimizer.beta1=0.1", "local.optimizer.kind=adam", OneCycle, "rounds=5")]
    [InlineData("attack.z", "attack.z=100", "attack={ kind: alie, z: 0, count: 2 }", Uniform, "participation={ kind: uniform, count: 2 }")]
    [InlineData("compression.up.error_feedback", "compression.up.error_feedback=true")]
    [InlineData("evaluation.stop_at_accuracy", "evaluation.stop_at_accuracy=0.01", "evaluation.every=0")]
    [InlineData("evaluation.node_samples", "evaluation.node_samples=50")]
    [InlineData("evaluation.node_samples", "evaluation.node_samples=359", "algorithm.name=dfedavg", "topology={ kind: ring }")]
    public void AKeyWithoutEffect_IsNamed(string key, string set, params string[] common)
    {
        var (plain, idle) = (Run(common), Run([.. common, set]));

        Assert.DoesNotContain(plain.Setup!.Notes, note => note.Contains("has no effect", StringComparison.Ordinal));
        Assert.Contains(idle.Setup!.Notes, note => note.StartsWith($"{key}: has no effect", StringComparison.Ordinal));
        Assert.Equal(!key.StartsWith("evaluation", StringComparison.Ordinal), ListFindings(idle).Any(finding => finding.Topic == "no_effect"));
        Assert.Equal(plain.Records[^1].TestLoss!.Value, idle.Records[^1].TestLoss!.Value, 1e-6);
        Assert.Equal(idle.Setup.File.Hash, ExperimentSetup.Load(ExperimentFile.Load(Path.Combine(idle.Directory, "experiment.yaml"))).File.Hash);
    }

    [Theory]
    [InlineData("local.momentum=0.9", OneEpoch, NoSteps)]
    [InlineData("local.steps=1", "local.optimizer={ kind: momentum, keep_state: true, lookahead: {} }")]
    [InlineData("local.optimizer={ kind: adam, lookahead: { steps: 3 } }")]
    [InlineData("algorithm={ name: dfedsam, gossip_steps: 2 }", Ring)]
    [InlineData("algorithm={ name: dfedsam, gossip_steps: 2 }", "topology.kind=complete", "participation={ kind: uniform, count: 4 }")]
    [InlineData("algorithm={ name: dfedsam, gossip_steps: 2 }", "topology.kind=one-peer-exponential")]
    [InlineData("algorithm.name=fedau", "participation={ kind: uniform, count: 5 }")]
    [InlineData("algorithm.name=fedau", Clock, "schedule.wait_for=5")]
    [InlineData("algorithm.name=mifa", "compression.up={ kind: top_k, k: 10 }")]
    [InlineData("local.schedule.kind=constant")]
    [InlineData("local.schedule.kind=wsd", "rounds=11")]
    [InlineData(Staleness, Clock, "schedule={ kind: buffered, size: 5 }")]
    [InlineData(Staleness, Clock, "schedule={ kind: buffered, size: 3, concurrency: 3 }")]
    [InlineData("local.optimizer.kind=momentum", OneCycle, "rounds=5")]
    [InlineData("attack={ kind: ipm, count: 2 }", Uniform, "participation={ kind: uniform, count: 2 }")]
    public void ANearbySetting_GetsNoFinding(params string[] sets) => Assert.Empty(IdleKeys.List(Load(sets)));

    [Theory]
    [InlineData("fedau is fedavg with uniform weights", "algorithm.name=fedau", Uniform)]
    [InlineData("mifa is fedavg with uniform weights", "algorithm.name=mifa", Uniform)]
    [InlineData("fedvarp is fedavg with uniform weights", "algorithm.name=fedvarp", Uniform)]
    [InlineData("econtrol compresses nothing", "algorithm.name=econtrol", "algorithm.name=dsgd")]
    [InlineData("ef compresses nothing", "algorithm.name=ef", "algorithm.name=dsgd")]
    [InlineData("the state of momentum is never used", "local.optimizer.kind=momentum", "local.momentum=0")]
    public void AnAlgorithmThatIsAPlainerOne_SaysSo(string outcome, string set, string plainSet)
    {
        var (plain, idle) = (Run(["local.steps=1", plainSet]), Run(["local.steps=1", set]));

        Assert.Contains(ListFindings(idle), finding => finding is { Topic: "no_effect", Severity: "warning" } && finding.Text.Contains(outcome));
        Assert.Equal(plain.Records[^1].TestLoss!.Value, idle.Records[^1].TestLoss!.Value, 1e-6);
    }

    [Theory]
    [InlineData(Clock, "schedule.kind=asynchronous")]
    [InlineData("participation={ kind: uniform, count: 1 }")]
    public void CollusionWithoutHonestUpdates_IsMisleading(params string[] sets)
    {
        var ipm = Run([Uniform, "rounds=12", "attack={ kind: ipm, epsilon: 10, count: 3 }", .. sets]);
        var alie = Run([Uniform, "rounds=12", "attack={ kind: alie, z: 100, count: 3 }", .. sets]);

        Assert.Equal(ipm.Records[^1].StateHash, alie.Records[^1].StateHash);
        Assert.All([ipm, alie], run => Assert.Contains(
            ListFindings(run), finding => finding.Severity == "misleading" && finding.Text.Contains("send only zeros")));
    }

    // With 10 of 3,400 clients, s = 1 − (1 − 10/3400)^50 = 0.137.
    [Theory]
    [InlineData("only 14 % of their weight, and it corrects little bias; select more clients per round, or set algorithm.server_learning_rate to about 7")]
    [InlineData("only 0.59 % of their weight even without a cut-off; select more clients per round, or raise rounds", "algorithm.interval_cutoff=null")]
    [InlineData(null, "algorithm.server_learning_rate=7")]
    [InlineData(null, "participation.count=50", "algorithm.server_learning_rate=0.1")]
    [InlineData(null, "algorithm.interval_cutoff=null", "rounds=300")]
    public void FedAuWithRareClients_GetsAFinding(string? ending, params string[] sets)
    {
        string[] population = ["data.clients=3400", "data.partition={ kind: pool, samples: 5 }", "participation={ kind: uniform, count: 10 }"];

        var findings = SetupFindings.Collect(Load(["algorithm.name=fedau", .. population, .. sets])).Where(finding => finding.Topic == "bias");

        Assert.Equal(ending is null ? [] : [ending], findings.Select(finding => finding.Text.Split("count with ")[1]));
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

    private static RunSetup Load(string[] sets) => ExperimentSetup.Load(Digits.Of("fedavg", ["rounds=2", .. sets]));

    private static RunFinding[] ListFindings(Recorder run) => new Run(run.Directory).Manifest.ListFindings();

    private Recorder Run(string[] sets)
    {
        var run = new Recorder();
        run.Run(Digits.In(_folder.Path, "fedavg", ["rounds=2", .. sets]));
        return run;
    }
}
