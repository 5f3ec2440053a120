namespace Starling.Simulation.Tests.Rounds.Metrics;

public sealed class RoundCostTests : IDisposable
{
    private const int Dense = 4 * Digits.Dim;
    private const string Devices = "devices={ kind: constant, per_sample: 1ms }";
    private const string Network = "network={ kind: constant, up: 1Mbit, down: 1Mbit }";

    // Every client has 50 samples, and computes 3 × 16 gradients per round.
    private const string EqualClients = "data.partition={ kind: iid }";
    private readonly Outcomes _runs = new();

    public void Dispose() => _runs.Dispose();

    [Fact]
    public void DiscardedUploads_CostAsMuchAsAggregatedOnes()
    {
        var run = _runs.Run("fedavg", EqualClients, Devices, Network, "schedule.wait_for=2");
        var study = ScoredRun.Read(run.Directory);

        Assert.Equal(new RoundCost(new(2 * Dense, 4 * Dense), new(2 * Dense, 4 * Dense), null, new(2 * 48, 4 * 48)), run.Records[0].Cost);
        Assert.Equal(5 * 12 * Dense, study.Total(Budget.Bytes));
        Assert.Equal(5 * 6 * 48, study.Total(Budget.Gradients));
        Assert.Equal(5 * 12 * Dense, RunPlan.Of(run.Setup!).Prediction.Total.SumBytes(isDecentralised: false));
    }

    [Fact]
    public void CancelledStragglers_CountTheWorkThatTheyHadDone()
    {
        var run = _runs.Run("fedavg", EqualClients, "devices={ kind: durations, seconds: [1, 1, 1, 1, 2, 4] }", "schedule.wait_for=4");

        Assert.All(run.Records, record => Assert.Equal(new Amount(4 * 48, 24 + 12), record.Cost.Gradients));
    }

    [Theory]
    [InlineData("seed=7")]
    [InlineData(Devices)]
    public void DropoutsOfSecureAggregation_HaveTrained(string clock)
    {
        var run = _runs.Run("fedavg", EqualClients, "secure_aggregation.drop_out=0.1", clock);

        Assert.Contains(run.Records, record => record.Participants < Digits.Clients);
        Assert.All(run.Records, record => Assert.Equal(6 * 48, record.Cost.Gradients?.Total));
    }

    [Fact]
    public void Gradients_AreUnknown_IfAnEarlierVersionDiscardedWork()
    {
        var stored = new RoundRecord { BytesDown = 8, Gradients = 5, Extra = new Dictionary<string, double> { ["wasted_down"] = 4 } };

        Assert.Null(stored.Cost.Gradients);
    }

    [Theory]
    [InlineData("econtrol", "participation={ kind: difficulty }", "rounds=6")]
    [InlineData("signsgd", "participation={ kind: power-of-choice, count: 2 }", EqualClients, "local.batch_size=10", Devices, Network)]
    [InlineData("dfedsam", "participation={ kind: uniform, count: 3 }")]
    public void Plan_HasTheCostsOfTheRun(string algorithm, params string[] sets)
    {
        var run = _runs.Run(algorithm, sets);
        var plan = RunPlan.Of(run.Setup!);

        Assert.Equal(run.Records.Average(record => record.Participants), plan.Participants);
        Assert.Equal(run.Records.Sum(record => record.BytesUp), plan.TotalUp);
        Assert.Equal(run.Records.Sum(record => record.BytesDown), plan.TotalDown);
        Assert.Equal(run.Records[^1].SimulatedSeconds, plan.Time?.Seconds);
    }
}
