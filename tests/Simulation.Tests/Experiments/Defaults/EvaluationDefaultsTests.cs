namespace Starling.Simulation.Tests.Experiments.Defaults;

/// <summary>A large run estimates two columns before its last round, and evaluates about 100 times. No result depends on that.</summary>
[Slow]
public sealed class EvaluationDefaultsTests : IDisposable
{
    // 12,000 training samples and 3,000 test samples, times 368,000 parameters.
    private const string Large =
        """
        rounds: 3
        data: { source: synthetic, clients: 4, synthetic: { classes: 4, features: 4, samples: 15000 } }
        model: { kind: mlp, hidden: [600, 600] }
        local: { steps: 1, batch_size: 8, learning_rate: 0.05 }
        algorithm: { name: fedavg }
        """;

    private static readonly string[] _gossip = ["algorithm.name=dfedavg", "topology.kind=ring"];
    private static readonly string[] _exact = ["data.loss_samples=all", "evaluation.node_samples=all"];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void OnlyTheEstimatedColumnsOfEarlierRounds_DifferFromFullEvaluation()
    {
        var (estimated, exact) = (Train(_gossip), Train([.. _gossip, .. _exact]));

        Assert.Equal(exact.FinalHash, estimated.FinalHash);
        Assert.Equal(exact.Rounds.Select(row => (row.TestLoss, row.TestAccuracy)), estimated.Rounds.Select(row => (row.TestLoss, row.TestAccuracy)));
        Assert.Equal(ListValues(exact)[^1], ListValues(estimated)[^1]);
        Assert.NotEqual(exact.Rounds[0].TrainLoss, estimated.Rounds[0].TrainLoss);
        Assert.NotEqual(exact.Rounds[0].MeanNodeAccuracy, estimated.Rounds[0].MeanNodeAccuracy);
        Assert.Equal(exact.Rounds[0].TrainLoss!.Value, estimated.Rounds[0].TrainLoss!.Value, tolerance: 0.05);
        Assert.Equal(exact.Rounds[0].MeanNodeAccuracy!.Value, estimated.Rounds[0].MeanNodeAccuracy!.Value, tolerance: 0.05);
    }

    [Fact]
    public void AnExtendedRun_HasTheRowsOfOneThatWasLongerFromTheStart()
    {
        var shorter = Train([.. _gossip, "rounds=2", "parallelism=2"]);

        Simulator.Resume(shorter.Folder, new Silent(), CancellationToken.None, rounds: 3);

        Assert.Equal(ListValues(Train([.. _gossip, "parallelism=1"])), ListValues(new(shorter.Folder)));
    }

    [Fact]
    public void ARunThatStopsAtAnAccuracy_HasAnExactLastRow()
    {
        var stopped = Train("evaluation.stop_at_accuracy=0.01");

        Assert.Equal(ListValues(Train("rounds=1")), ListValues(stopped));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false, "data.loss_samples=all")]
    [InlineData(false, false, "data.loss_samples=100")]
    [InlineData(false, false, "output.best=train_loss")]
    [InlineData(false, false, "evaluation.per_client=true")]
    [InlineData(false, false, "evaluation.metrics=[gradient_norm]")]
    [InlineData(false, false, "model.hidden=[8]")]
    [InlineData(true, true, "algorithm.name=dfedavg", "topology.kind=ring")]
    [InlineData(true, false, "algorithm.name=dfedavg", "topology.kind=ring", "evaluation.stop_at_accuracy=0.9")]
    [InlineData(true, false, "algorithm.name=dfedavg", "topology.kind=ring", "output.best=mean_node_accuracy")]
    public void AColumnThatDecides_IsExact(bool estimatesLoss, bool estimatesNodes, params string[] sets)
    {
        var columns = Estimates.ListColumns(Resolve(sets));

        Assert.Equal((estimatesLoss, estimatesNodes), (columns.Contains("train_loss"), columns.Contains("mean_node_accuracy")));
    }

    [Theory]
    [InlineData("1", "rounds=199")]
    [InlineData("10", "rounds=1050")]
    [InlineData("1", "rounds=1050", "evaluation.every=1")]
    [InlineData("1", "rounds=1050", "model.hidden=[8]")]
    [InlineData("1", "rounds=1050", "output.best=test_accuracy")]
    [InlineData("1", "rounds=1050", "evaluation.stop_at_accuracy=0.9")]
    public void ALongRun_IsEvaluatedAboutAHundredTimes_AlsoOnAServer(string every, params string[] sets)
    {
        var submitted = ExperimentFile.ParseSubmitted(new ResolvedFile(Parse(sets)).Text, _folder.Path, Catalogue.BuiltIn);

        Assert.Equal(every, Configuration.Of(Resolve(sets)).ToDictionary()["evaluation.every"]);
        Assert.Equal(Resolve(sets), ExperimentSetup.Load(submitted).File.Text);
    }

    [Fact]
    public void AProgramThatSetsEvery_KeepsItsValue()
    {
        var experiment = Parse("rounds=1000");

        var changed = experiment with { Evaluation = experiment.Evaluation with { Every = 1 } };

        Assert.Equal(1, ExperimentSetup.Load(changed).Experiment.Evaluation.Every);
    }

    [Fact]
    public void AFileWithoutTheMarks_StaysExact_WhenItIsResumedOrRepeated()
    {
        var resolved = Resolve([.. _gossip, .. _exact]);
        var stored = ExperimentFile.ParseStored(resolved, _folder.Path, new("0.4.0", null, true), Catalogue.BuiltIn);

        Assert.DoesNotContain("all", resolved.Split([' ', '\n']));
        Assert.Equal(resolved, ExperimentSetup.Load(stored).File.Text);
        Assert.Equal(resolved, ExperimentSetup.Load(ExperimentFile.Parse(resolved, _folder["experiment.yaml"])).File.Text);
    }

    [Fact]
    public void AComparison_ScoresOnlyTheLastRowOfEstimates_AndGivesNoTarget()
    {
        Run[] runs = [Train("rounds=8", "name=a"), Train("rounds=8", "name=b", "local.learning_rate=0.1", "data.loss_samples=all")];
        var arms = Arm.GroupRuns([.. runs.Select(run => ScoredRun.Read(run.Folder))], out _);

        var comparison = new ArmComparison(arms, new() { Measure = Measure.TrainLoss });

        Assert.Equal(runs.Select(run => run.Rounds[^1].TrainLoss), comparison.Rows.Select(row => row.Mean));
        Assert.Null(comparison.Scores[0].Target);
        var failure = Assert.Throws<InputException>(() => new ArmComparison(arms, new() { Measure = Measure.Parse("rounds_to:train_loss=2") }));
        Assert.Contains("--set data.loss_samples=all", failure.Message);
    }

    private static (double? Loss, double? Nodes)[] ListValues(Run run) => [.. run.Rounds.Select(row => (row.TrainLoss, row.MeanNodeAccuracy))];

    private Experiment Parse(params string[] sets) => ExperimentFile.Parse(Large, _folder["large.yaml"], sets);

    private string Resolve(string[] sets) => ExperimentSetup.Load(Parse(sets)).File.Text;

    private Run Train(params string[] sets) => new(new Simulator(TimeProvider.System).Run(Parse(sets), new Silent(), CancellationToken.None).Directory);

    private sealed class Silent : IRunObserver
    {
        public void Started(RunSetup setup, string directory, int roundsDone)
        {
        }

        public void RoundFinished(RoundRecord record)
        {
        }

        public void Observed(IReadOnlyList<string> observations)
        {
        }
    }
}
