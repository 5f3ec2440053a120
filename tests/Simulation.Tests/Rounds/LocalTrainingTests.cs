namespace Starling.Simulation.Tests.Rounds;

/// <summary>Parameter groups, the sampling of batches, and the optimiser of a personal part.</summary>
public sealed class LocalTrainingTests : IDisposable
{
    private const string Personal = "model={ kind: mlp, hidden: [8], parts: { personal: 1 } }";
    private const string KeptAdam = "local.optimizer={ kind: adamw, keep_state: true }";
    private const string Doubled = "local.groups=[{ on: '*', rate_factor: 2 }]";
    private const string Decayed = "local.groups=[{ on: '*', weight_decay: 0.5 }]";

    private readonly Outcomes _runs = new();

    public static TheoryData<string> CoreAlgorithms => ["fedavg", "fedau", "fedspeed", "dfedsam", "onebit_adam", "econtrol"];

    public void Dispose() => _runs.Dispose();

    [Theory]
    [Long]
    [MemberData(nameof(Digits.Algorithms), MemberType = typeof(Digits))]
    public void AGroupOfAllTensors_EqualsThePlainKeyOrIsRejected(string algorithm)
    {
        foreach (var (groups, plain) in new[] { (Decayed, "local.weight_decay=0.5"), (Doubled, "local.learning_rate=0.1") })
        {
            if (Record.Exception(() => ExperimentSetup.Load(Digits.Of(algorithm, groups))) is { } rejection)
                Assert.StartsWith("local.groups: ", rejection.Message, StringComparison.Ordinal);
            else
                AssertCloseLosses(_runs.Run(algorithm, "rounds=3", plain), _runs.Run(algorithm, "rounds=3", groups));
        }
    }

    [Theory]
    [MemberData(nameof(CoreAlgorithms))]
    public void WeightDecayOfAGroup_ReplacesThatOfTheSection(string algorithm) => AssertCloseLosses(
        _runs.Run(algorithm, "rounds=3", "local.weight_decay=0.5"), _runs.Run(algorithm, "rounds=3", "local.weight_decay=2", Decayed));

    [Fact]
    public void ARateFactorOfZero_FreezesOnlyItsGroup() => Outcomes.AssertSameLosses(
        _runs.Run("fedavg", "model.parts={ frozen: '*bias' }", "local.momentum=0.9", "local.learning_rate=0.1"),
        _runs.Run("fedavg", "local.groups=[{ on: '*bias', rate_factor: 0 }, { on: '*', rate_factor: 2 }]", "local.momentum=0.9"));

    // Each of the six clients has 50 samples.
    [Theory]
    [InlineData(false, 2 * 300)]
    [InlineData(true, 2 * 6 * 48)]
    public void DropLast_LeavesOutTheShortBatchOfEachEpoch(bool drops, long gradients)
    {
        var local = $"local={{ epochs: 2, batch_size: 16, learning_rate: 0.1, drop_last: {(drops ? "true" : "false")} }}";

        Assert.Equal(gradients, _runs.Run("fedavg", "rounds=1", "data.partition={ kind: iid }", local).Records[0].Gradients);
    }

    [Fact]
    public void WithoutShuffling_FullBatchesFollowTheFileOrder()
    {
        var options = new LocalOptions { Steps = 3, BatchSize = 2, LearningRate = 1, Shuffle = false, DropLast = true };

        Assert.Equal([0, 1, 2, 3, 0, 1], DrawSamples(options, samples: 5));
    }

    [Fact]
    public void WeightedSamples_AreDrawnInProportion()
    {
        var options = new LocalOptions { Steps = 2000, BatchSize = 2, LearningRate = 1, SampleWeights = _ => [0, 3, 0, 1] };
        var drawn = DrawSamples(options, samples: 4);

        Assert.Equal([1, 3], drawn.Distinct().Order());
        Assert.InRange(drawn.Count(sample => sample == 1), 2900, 3100);
    }

    // With one client, the personal part is what the mean of all clients would be.
    [Theory]
    [InlineData("local.optimizer={ kind: adam }")]
    [InlineData(KeptAdam, "local.groups=[{ on: '*.bias', weight_decay: 0, rate_factor: 2 }]")]
    [InlineData("local.groups=[{ on: 1, weight_decay: 0.5, rate_factor: 2 }]")]
    public void APersonalPart_IsTrainedLikeTheRest(params string[] sets)
    {
        sets = [.. sets, Personal, "data.clients=1", "evaluation={ personalised: true, client_test_fraction: 0.2 }"];
        var personal = _runs.Run("fedavg", sets);
        var shared = _runs.Run("fedavg", [.. sets, "model.parts=null"]);

        Assert.Equal(ReadPersonalLoss(shared), ReadPersonalLoss(personal), 1e-4);
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("noloco")]
    public void ThePersonalOptimiser_KeepsItsStateInCheckpoints(string algorithm) =>
        _runs.AssertResumes(round: 2, algorithm, Personal, KeptAdam, Doubled, "local.drop_last=true", "local.batch_size=4");

    [Fact]
    public void ExternalClients_MustKnowTheKeys_AndApplyTheGroups()
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", Doubled, "local.drop_last=true", "local.shuffle=false", "data.clients=1"));
        var client = SiteSetup.Load(ExternalConfiguration.Write(setup), setup.Start.ToArray(), setup.Data.Train, ComputeTarget.Host);

        Assert.Equal(["local.groups", "local.drop_last", "local.shuffle", "corrections"], ExternalConfiguration.LaterKeys(setup));
        Assert.True(client.Runtime.Settings.Local is { SharedGroups: not null, DropLast: true, Shuffle: false });
    }

    [Theory]
    [InlineData("econtrol", "econtrol needs one learning rate for all parameters", Doubled)]
    [InlineData("fedavg", "local.groups[0].on: 'fc*' matches none of the tensors", "local.groups=[{ on: 'fc*' }]")]
    [InlineData("fedavg", "local.groups[1].on: all of these tensors belong to earlier", "local.groups=[{ on: '*' }, { on: '*bias' }]")]
    [InlineData("fedavg", "so it would get no batch", "local.drop_last=true", "local.batch_size=200", "local.steps=null", "local.epochs=1")]
    [InlineData("fedavg", "batch_size: full takes all samples", "local.drop_last=true", "local.batch_size=full")]
    public void ASettingThatCannotBeFollowed_IsRejected(string algorithm, string fault, params string[] sets) =>
        Assert.Contains(fault, Outcomes.Rejection(algorithm, sets), StringComparison.Ordinal);

    private static double ReadPersonalLoss(Recorder run)
    {
        using var npz = NpzReader.Open(Outcomes.In(run, "personal_clients.npz"));
        return npz.ReadAsDouble("personal_loss").Data[^1];
    }

    private static void AssertCloseLosses(Recorder expected, Recorder actual) =>
        Assert.Equal(1, actual.Records[^1].TrainLoss!.Value / expected.Records[^1].TrainLoss!.Value, 1e-4);

    private static List<int> DrawSamples(LocalOptions options, int samples)
    {
        var problem = new Problem(Vector.Of(new float[1]), new ParameterLayout().Add("w", [1]), 1, Survey.None);
        using var fit = new LocalFit(new(1, problem, new(7, 1, 0, 0), options), samples, []);
        return [.. Enumerable.Range(0, options.Steps!.Value).SelectMany(step => fit.GetBatch(step).Rows.ToArray())];
    }
}
