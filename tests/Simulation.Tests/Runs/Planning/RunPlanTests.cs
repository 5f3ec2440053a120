namespace Starling.Simulation.Tests.Runs.Planning;

public class RunPlanTests
{
    private const long Dense = 4 * Digits.Dim;

    /// <summary>Those whose rounds are alike.</summary>
    public static TheoryData<string> Algorithms =>
        [.. AlgorithmCatalogue.All.Where(entry => !entry.NeedsSingleUploads).Select(entry => entry.Name)];

    [Fact]
    public void FedAvg_SendsFourBytesPerParameterAndParticipant()
    {
        var plan = PlanOf(Digits.Of("fedavg", Digits.FourClients));
        Assert.Equal(4, plan.Participants);
        var traffic = Assert.Single(plan.Traffic);
        Assert.Equal(new(1, Dense, Dense, 4 * Dense, 4 * Dense), traffic);
        Assert.Equal(5 * 4 * Dense, plan.TotalUp);
        Assert.Equal(0, plan.Memory.ClientStates);
        Assert.Null(plan.Topology);
    }

    [Fact]
    public void Samples_AreThoseOfTheData()
    {
        var samples = PlanOf(Sample.Load("data.train_samples=302")).Samples;
        Assert.Equal(new(302, 359, 75, 76), samples);
    }

    [Fact]
    public void LocalSteps_OfEpochs_FollowTheSamples()
    {
        var text = Sample.Text.Replace("steps: 5", "epochs: 2", StringComparison.Ordinal);
        var plan = PlanOf(ExperimentFile.Parse(text, Sample.Path, ["data.train_samples=130"]));
        Assert.Equal(new(2, 4, 3), plan.LocalSteps);
    }

    [Fact]
    public void OneBitAdam_SendsLessAfterItsWarmUp()
    {
        var traffic = PlanOf(Digits.Of("onebit_adam")).Traffic;
        var signs = ((Digits.Dim + 7) / 8) + 4;
        Assert.Equal(
            [(1, Dense, Dense), (3, signs, Dense), (4, signs, signs)],
            traffic.Select(t => (t.FromRound, t.MessageUp, t.MessageDown)));
    }

    [Fact]
    public void CompressedBroadcast_IsDenseInTheFirstRoundAlone()
    {
        var plan = PlanOf(Digits.Of("fedavg", "compression.down.kind=sign"));
        Assert.Equal([(1, Dense), (2, ((Digits.Dim + 7) / 8) + 4)], plan.Traffic.Select(t => (t.FromRound, t.MessageDown)));
    }

    [Fact]
    public void Gossip_CountsEveryEdgeAndPhase()
    {
        var plan = PlanOf(Digits.Of("dfedavg"));
        Assert.Equal(Digits.Clients * 2 * Dense, Assert.Single(plan.Traffic).RoundUp);
        Assert.Equal((1 + (2 * Math.Cos(2 * Math.PI / Digits.Clients))) / 3, plan.Topology!.Lambda, 6);
        Assert.Equal(2 * Digits.Clients, plan.Topology.Messages);
    }

    [Fact]
    public void Memory_HoldsDataAndStates()
    {
        var memory = PlanOf(Digits.Of("scaffold")).Memory;
        Assert.Equal((300 + 359) * (64 + 4), memory.Data);
        Assert.InRange(memory.ClientState, Dense, Dense + 64);
        Assert.Equal(Digits.Clients * memory.ClientState, memory.ClientStates);
    }

    // Five rounds of two clients reach ten of the 100, each with a state of 2,608 bytes. The server has 5.2 kB.
    [Fact]
    public void TheRows_CountOnlyTheStatesOfClientsThatCanTakePart()
    {
        var setup = ExperimentSetup.Load(
            Digits.Of("fedspeed", "data.clients=100", "data.partition={ kind: iid }", "participation={ kind: uniform, count: 2 }"));
        var plan = RunPlan.Of(setup);

        var rows = PlanRows.Create(setup, plan).ToLookup(row => row.Name, row => row.Text);

        Assert.Contains("26.1 kB of client states", rows["memory"].Single());
        Assert.Contains("31.3 kB for the checkpoint", rows["disk"].Single());
        Assert.Contains("up to 31.3 kB", rows["run"].Single());
        Assert.Equal(100 * plan.Memory.ClientState, plan.Memory.ClientStates);
    }

    [Theory]
    [InlineData("random-regular, degree: 4", true)]
    [InlineData("small-world, k: 4, p: 0.9, placement: random", true)]
    [InlineData("erdos-renyi, p: 0.5", false)]
    public void OfRedrawnGraphsWithEquallyManyEdges_OneIsCounted(string graph, bool isCountedOnce)
    {
        var setup = ExperimentSetup.Load(Digits.Of("dfedavg", "rounds=30", $"topology={{ kind: {graph}, redraw_every: 1 }}"));

        var messages = Enumerable.Range(1, 30).Sum(round => setup.Mixing!.At(round, 0).Messages);

        Assert.Equal(messages * Dense, RunPlan.Of(setup).TotalUp);
        Assert.Equal(isCountedOnce, setup.Mixing!.HasConstantEdgeCount);
    }

    [Fact]
    public void Participants_OfProbabilities_AreTheirSum()
    {
        var plan = PlanOf(ExperimentFile.Parse(
            Sample.Text + "\nparticipation: { kind: bernoulli, probabilities: [0.5, 0.25, 1, 0.75] }", Sample.Path));
        Assert.Equal(2.5, plan.Participants);
    }

    [Slow]
    [Theory]
    [MemberData(nameof(Algorithms))]
    public void EveryAlgorithm_IsPlannedAsItRuns(string algorithm)
    {
        using var folder = new TempFolder();
        var experiment = Digits.In(folder.Path, algorithm);
        var plan = PlanOf(experiment);
        var run = new Recorder().Run(experiment);
        // How many exchanges are in a round is known of all rounds together, and of rounds that differ in turn the plan has the mean.
        Assert.All(run.Where(_ => AlgorithmCatalogue.All.Named(algorithm) is { IsAsynchronous: false, CycleOf: null }), record =>
        {
            var traffic = plan.Traffic.Last(t => t.FromRound <= record.Round);
            Assert.Equal((traffic.RoundUp, traffic.RoundDown), (record.BytesUp, record.BytesDown));
        });
        Assert.Equal((plan.TotalUp, plan.TotalDown), (run.Sum(r => r.BytesUp), run.Sum(r => r.BytesDown)));
    }

    private static RunPlan PlanOf(Experiment experiment) => RunPlan.Of(ExperimentSetup.Load(experiment));
}
