namespace Starling.Simulation.Tests.Rounds;

public sealed class AttackedAlgorithmsTests : IDisposable
{
    private const string SignFlip = "attack={ kind: sign_flip, count: 1, scale: 10 }";
    private const string Median = "aggregation.kind=median";
    private readonly Outcomes _runs = new();

    public static TheoryData<string> Classifiers =>
        [.. AlgorithmCatalogue.All.Where(entry => entry.NeedsModel is null).Select(entry => entry.Name)];

    public void Dispose() => _runs.Dispose();

    [Theory]
    [InlineData(SignFlip)]
    [InlineData(SignFlip, Median, "algorithm.gossip_steps=2")]
    [InlineData("local.optimizer={ kind: adam }", "local.schedule={ kind: cosine, clock: step }")]
    public void DFedSam_EqualsDFedAvgWithSam(params string[] sets) => Outcomes.AssertSameLosses(
        _runs.Run("dfedavg", ["local.optimizer.kind=sgd", .. sets, "local.optimizer.sam.rho=0.05"]),
        _runs.Run("dfedsam", [.. sets, "algorithm.rho=0.05"]));

    [Fact]
    public void DFedSam_ThatMixesFirst_IsHarmedByAnAttack_AndProtectedByTheMedian()
    {
        string[] sets = ["algorithm.order=combine_then_adapt", "data.partition={ kind: iid }", "rounds=20", SignFlip];

        // An untrained model has a loss of ln 10 = 2.3.
        Assert.InRange(_runs.Run("dfedsam", sets).Records[^1].TrainLoss!.Value, 2.4, double.MaxValue);
        Assert.InRange(_runs.Run("dfedsam", [.. sets, Median]).Records[^1].TrainLoss!.Value, 0, 2);
    }

    [Slow]
    [Theory]
    [MemberData(nameof(Classifiers))]
    public void FlippedLabels_RaiseTheTestLoss(string algorithm)
    {
        var honest = Train();
        var attacked = Train("attack={ kind: label_flip, clients: [1, 2, 3, 4, 5] }");

        // These two are evaluated at a model that the attackers hardly reach in five rounds.
        Assert.True(algorithm is "multiblock" or "dadao" || attacked.TestLoss > honest.TestLoss);
        Assert.NotEqual(honest.StateHash, attacked.StateHash);

        RoundRecord Train(params string[] sets)
        {
            var ledger = new MemoryLedger();
            var setup = ExperimentSetup.Load(Digits.Of(algorithm, ["evaluation.every=0", .. sets]));
            new RoundLoop(setup).Run(ledger, _ => { }, CancellationToken.None);
            return ledger.Records[^1];
        }
    }
}
