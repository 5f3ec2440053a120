namespace Starling.Simulation.Tests.Runs.Planning;

/// <summary>A plan simulates a bounded number of rounds, and extrapolates the others.</summary>
[Slow]
public sealed class LongPlanTests
{
    private const string Devices = "devices={ kind: log-normal, per_sample: 1ms }";

    [Fact]
    public void RepeatingCosts_StayExact()
    {
        var (one, many) = (Plan("rounds=1"), Plan("rounds=100000000"));

        Assert.Equal(100_000_000 * one.TotalUp, many.TotalUp);
        Assert.Null(many.Prediction.Uncertainty);
    }

    [Theory]
    [InlineData("schedule={ kind: asynchronous }")]
    [InlineData("participation={ kind: uniform, count: 3 }")]
    public void ExtrapolatedTimes_AreCloseToTheSimulatedOnes(string set)
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", "rounds=120000", Devices, set));

        var (plan, exact) = (RunPlan.Of(setup).Time!, TimePlan.Of(setup));

        Assert.True(plan.IsExtrapolated);
        Assert.Equal((exact.Rounds, exact.Updates), (plan.Rounds, plan.Updates));
        Assert.Equal(1, (double)(plan.Seconds / exact.Seconds)!, tolerance: 0.01);
    }

    [Fact]
    public void ACancelledPlan_Ends()
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg", "rounds=100000000", Devices));

        Assert.Throws<OperationCanceledException>(() => RunPlan.Of(setup, new CancellationToken(canceled: true)));
    }

    private static RunPlan Plan(params string[] sets) => RunPlan.Of(ExperimentSetup.Load(Digits.Of("fedavg", sets)));
}
