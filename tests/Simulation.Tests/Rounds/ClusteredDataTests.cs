namespace Starling.Simulation.Tests.Rounds;

[Slow]
public sealed class ClusteredDataTests : IDisposable
{
    private const string Rotated = "data.groups={ count: 4, by: rotation }";
    private const string Personalised = "evaluation={ personalised: true, client_test_fraction: 0.2 }";
    private readonly Outcomes _runs = new();

    public void Dispose() => _runs.Dispose();

    // The expected values are numpy.rot90(numpy.arange(18).reshape(2, 3, 3), turns, axes=(1, 2)).
    [Theory]
    [InlineData(1, new[] { 2, 5, 8, 1, 4, 7, 0, 3, 6 })]
    [InlineData(2, new[] { 8, 7, 6, 5, 4, 3, 2, 1, 0 })]
    [InlineData(3, new[] { 6, 3, 0, 7, 4, 1, 8, 5, 2 })]
    public void EachChannel_IsRotatedCounterClockwise(byte turns, int[] expected)
    {
        var images = Dataset.OfFloats([.. Enumerable.Range(0, 36).Select(i => (float)(i % 18))], 18, [0, 1], 2, new(2, 3, 3));
        var found = new double[18];

        images.Rotated([0, turns]).Subset([1]).GatherDouble([0], found);

        Assert.Equal(expected.Concat(expected.Select(pixel => pixel + 9)).Select(pixel => (double)pixel), found);
    }

    [Fact]
    public void SamplesOfAClient_FollowItsGroup_AndCommonTestSamplesTheirIndex()
    {
        var plain = ExperimentSetup.Load(Digits.Of("fedavg", Personalised)).Data;

        var run = _runs.Run("fedavg", Personalised, "data.groups={ count: 4, by: labels }", "data.order=index", "rounds=1");

        var data = run.Setup!.Data;
        Assert.Equal(["0", "1", "2", "3", "0", "1"], Outcomes.Column(run, "group"));
        Assert.Equal(plain.Test!.Labels.ToArray().Select((y, j) => (y + (j % 4)) % 10), data.Test!.Labels.ToArray());
        Assert.All(Enumerable.Range(0, Digits.Clients), client =>
        {
            Assert.All(data.Partition.Samples(client).ToArray(), row => Assert.Equal(Shifted(row), data.Train.Labels[row]));
            Assert.All(data.ClientTests!.Partition.Samples(client).ToArray(), row => Assert.Equal(Shifted(row), data.ClientTests.Samples.Labels[row]));

            int Shifted(int row) => (plain.Train.Labels[row] + (client % 4)) % 10;
        });
    }

    [Fact]
    public void TheSecondOfTwoGroups_IsUpsideDown()
    {
        var (upright, turned) = (new float[64], new float[64]);

        ExperimentSetup.Load(Digits.Of("fedavg")).Data.Test!.Gather([1], upright);
        ExperimentSetup.Load(Digits.Of("fedavg", "data.groups={ count: 2, by: rotation }")).Data.Test!.Gather([1], turned);

        Assert.Equal(Enumerable.Reverse(upright), turned);
    }

    [Theory]
    [InlineData("ditto", Personalised)]
    [InlineData("dfedavg", "data.normalise=true", "topology.placement=index")]
    [InlineData("fedavg", "participation={ kind: power-of-choice, count: 1 }")]
    [InlineData("fedavg", "evaluation.split=validation")]
    public void RoundsBeforeTheDrift_AreThoseWithoutGroups(string algorithm, params string[] sets)
    {
        var plain = _runs.Run(algorithm, [.. sets, "data.order=random"]).Records.Select(Result).ToArray();

        var drifting = _runs.Run(algorithm, [.. sets, "data.groups={ count: 4, by: rotation, from_round: 3 }"]).Records.Select(Result).ToArray();

        Assert.Equal(plain[..2], drifting[..2]);
        Assert.True(plain[2].StateHash != drifting[2].StateHash && plain[2].TestLoss != drifting[2].TestLoss);

        static (string StateHash, double? TrainLoss, double? TestLoss, double?, double?) Result(RoundRecord r) =>
            (r.StateHash, r.TrainLoss, r.TestLoss, r.MeanNodeAccuracy, r.Extra?.GetValueOrDefault("personal_accuracy"));
    }

    [Theory]
    [InlineData("uniform")]
    [InlineData("samples")]
    public void Ifca_WithOneCluster_IsFedAvg(string weighting)
    {
        string[] sets = [Rotated, $"algorithm.weighting={weighting}", "local.optimizer={ kind: adam }", .. Digits.FourClients];

        Assert.Equal(
            _runs.Run("fedavg", sets).Records.Select(r => r.TrainLoss), _runs.Run("ifca", [.. sets, "algorithm.clusters=1"]).Records.Select(r => r.TrainLoss));
    }

    [Fact]
    public void Ifca_RejectsAModelThatAlwaysStartsTheSame()
    {
        var (experiment, model) = (Digits.Of("ifca"), ExperimentSetup.Load(Digits.Of("ifca")).Architecture);
        var constant = model with { Initial = [Initialiser.Constant(1), Initialiser.Constant(0)] };

        Assert.Contains("always starts from", Assert.Throws<InputException>(() => ClusterSetup.FurtherModels(experiment, constant)).Message);
    }

    [Fact]
    public void Ifca_ResumesAcrossADrift() => _runs.AssertResumes(2, "ifca", Personalised, "data.groups={ count: 3, by: labels, from_round: 4 }");

    [Theory]
    [InlineData("data.groups.count: 3 groups cannot be rotated", "data.groups={ count: 3, by: rotation }")]
    [InlineData("data.groups.count: 10 classes allow only 10", "data.groups={ count: 11, by: labels }")]
    [InlineData("data.groups.by: rotation needs images", "data={ source: synthetic, clients: 6, synthetic: { kind: fedprox, alpha: 0, beta: 0 } }", Rotated)]
    [InlineData("data.groups: several clients hold the same sample", "data.partition={ kind: pool, samples: 9 }", Rotated)]
    [InlineData("data.groups: several clients hold the same sample", "data.partition={ kind: dirichlet-per-client, alpha: 0.1, refill: true }", Rotated)]
    public void BadInput_IsRejected(string error, params string[] sets) => Assert.Contains(error, Outcomes.Rejection("fedavg", sets));
}
