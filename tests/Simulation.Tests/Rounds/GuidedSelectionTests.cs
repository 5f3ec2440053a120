namespace Starling.Simulation.Tests.Rounds;

[Slow]
public sealed class GuidedSelectionTests : IDisposable
{
    private const string Devices = "devices={ kind: log-normal, per_sample: 1ms, sigma: 1, jitter: 0.2 }";
    private const string Network = "network={ kind: constant, up: 1Mbit, down: 8Mbit, latency: 2ms }";
    private const string PowerOfChoice = "participation={ kind: power-of-choice, count: 2, candidates: 4 }";
    private const string Oort = "participation={ kind: oort, count: 2, pacer_rounds: 2 }";
    private readonly Outcomes _runs = new();

    public void Dispose() => _runs.Dispose();

    [Fact]
    public void PowerOfChoice_WithAllClientsAsCandidates_IsHardestFirst()
    {
        var polled = _runs.Run("fedavg", "participation={ kind: power-of-choice, count: 3 }");
        var hardest = _runs.Run("fedavg", "participation={ kind: difficulty, order: hard_first, pacing: { kind: step, a: 1, b: 0.5 } }", "rounds=6");

        Assert.Equal(hardest.Records.Take(5).Select(r => (r.StateHash, r.BytesUp, r.BytesDown)), polled.Records.Select(r => (r.StateHash, r.BytesUp, r.BytesDown)));
    }

    [Theory]
    [InlineData("power-of-choice")]
    [InlineData("oort")]
    public void SelectingEverybody_IsFullParticipation_AndThePlanIsExact(string kind)
    {
        var run = _runs.Run("scaffold", Devices, Network, $"participation={{ kind: {kind}, count: 6 }}");

        Assert.Equal(_runs.Run("scaffold").Records.Select(r => r.StateHash), run.Records.Select(r => r.StateHash));
        Assert.Equal(run.Records[^1].SimulatedSeconds, RunPlan.Of(run.Setup!).Time!.Seconds);
    }

    [Theory]
    [InlineData(PowerOfChoice)]
    [InlineData(Oort)]
    public void AnInterruptedRun_EndsTheSame(string participation) => _runs.AssertResumes(7, "fedavg", participation, Devices, Network, "rounds=14");

    [Theory]
    [InlineData(PowerOfChoice)]
    [InlineData(Oort)]
    public void TheEventsAndTheTimeline_ShowTheClientsThatWereChosen_AndThePlanSaysThatItCannot(string participation)
    {
        var run = _runs.Run("fedavg", participation, Devices, Network);

        var chosen = Outcomes.Integers(run, "participation.npz", "trace").Index().Where(cell => cell.Item == 1).Select(cell => cell.Index % 6);
        var timeline = RunViews.Read(new(run.Directory))!.Timeline;
        Assert.Equal(chosen, Outcomes.Integers(run, "events.npz", "client").Select(client => (int)client));
        Assert.Equal(chosen, timeline.SelectMany(round => round.Updates).Select(update => update.Client));
        Assert.Equal((double)run.Records[^1].SimulatedSeconds!, timeline[^1].End, 1e-9);
        Assert.All(run.Records, record => Assert.InRange(record.Extra!["idle_share"], 0, 1));
        var plan = RunPlan.Of(run.Setup!);
        Assert.Equal((2, run.Records.Sum(r => r.BytesUp), run.Records.Sum(r => r.BytesDown)), (plan.Participants, plan.TotalUp, plan.TotalDown));
        Assert.Single(PlanRows.Create(run.Setup!, plan), row => row.Text.EndsWith("assumes uniform selection", StringComparison.Ordinal));
    }

    [Fact]
    public void Oort_WithOverSelection_EqualsALargerCount()
    {
        var larger = _runs.Run("fedavg", Oort, Devices, Network, "participation.count=3");

        var run = _runs.Run("fedavg", Oort, Devices, Network, "schedule={ over_selection: 1.5, wait_for: 3 }");

        Assert.Equal(larger.Records.Select(r => (r.StateHash, r.BytesUp, r.SimulatedSeconds)), run.Records.Select(r => (r.StateHash, r.BytesUp, r.SimulatedSeconds)));
    }

    [Fact]
    public void Oort_WithAbsentClientsAndStragglers_Resumes_AndItsTimelineShowsTheRun()
    {
        string[] sets =
            [Oort, Devices, Network, "rounds=14", "schedule={ over_selection: 1.5, wait_for: 2 }", "availability={ kind: on-off, on: 300ms, off: 200ms }"];

        var run = _runs.Run("fedavg", sets);

        var timeline = RunViews.Read(new(run.Directory))!.Timeline;
        Assert.Equal((double)run.Records[timeline.Count - 1].SimulatedSeconds!, timeline[^1].End, 1e-9);
        _runs.AssertResumes(7, "fedavg", sets);
    }

    [Fact]
    public void Oort_SelectsOnlyAvailableClients()
    {
        var kind = Algorithms.Participation.Oort.Kind;
        var oort = (Algorithms.Participation.Oort)kind.Create(kind.Values(("count", 3)), new(4, 9, new(1)));

        Assert.Equal([1, 3], new OortSelector(oort, [9, 1, 9, 1], new long[4]).Select([1, 3], overSelection: 1));
    }

    [Fact]
    public void Oort_TakesGivenDurations_AndExploresFastClientsFirst()
    {
        var run = _runs.Run(
            "fedavg", "participation={ kind: oort, count: 2, penalty: 50, percentile: 20 }", "devices={ kind: durations, seconds: [9, 1, 9, 9, 1, 9] }");

        Assert.Equal([1, 4], Outcomes.Integers(run, "events.npz", "client")[..2]);
    }

    [Theory]
    [InlineData(1, 15)]
    [InlineData(9, 5)]
    [InlineData(2, 10)]
    public void ThePacer_AdmitsSlowerClientsIfTheUtilityStalls(double third, int percentile)
    {
        var kind = Algorithms.Participation.Oort.Kind;
        var oort = (Algorithms.Participation.Oort)kind.Create(kind.Values(("count", 1), ("pacer_rounds", 1)), new(1, 9, new(1)));
        var selector = new OortSelector(oort, [1], [0]);

        // h is 0 in round 1, whose client is new. So the percentile first rises, then falls, and is 10 again before round 3.
        foreach (var utility in (double[])[1, 1, third])
            selector.Report([0], [utility]);

        Assert.Equal(percentile, selector.Percentile);
    }

    [Theory]
    [InlineData("participation.candidates: cannot choose 3 participants from 2", "participation={ kind: power-of-choice, count: 3, candidates: 2 }")]
    [InlineData("use an integer from 3 to 6", "participation={ kind: power-of-choice, count: 3, candidates: 7 }")]
    [InlineData("participation.count: cannot sample 7 of 6", "participation={ kind: oort, count: 7 }")]
    [InlineData("algorithm.weighting: participation.kind: oort has no known", Oort, "algorithm.weighting=inverse_probability")]
    [InlineData("schedule.late: participation.kind: oort discards late", Oort, Devices, "schedule={ late: use }")]
    public void BadInput_IsRejected(string error, params string[] sets) => Assert.Contains(error, Outcomes.Rejection("fedavg", sets));
}
