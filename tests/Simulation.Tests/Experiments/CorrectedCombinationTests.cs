namespace Starling.Simulation.Tests.Experiments;

public sealed class CorrectedCombinationTests
{
    private const string Devices = "devices={ kind: durations, seconds: [1, 1, 1, 4, 4, 4] }";
    private const string Four = "participation={ kind: uniform, count: 4 }";
    private const string Uniform = "algorithm.weighting=uniform";
    private const string Feedback = "{ kind: top_k, k: 65, error_feedback: true }";

    [Theory]
    [InlineData("downlink-feedback", "fedavg", $"compression.down={Feedback}")]
    [InlineData("uplink-feedback", "scaffold", $"compression.up={Feedback}")]
    [InlineData("stale-states", "econtrol", Devices, "schedule={ kind: buffered, size: 2, staleness: { kind: polynomial } }")]
    [InlineData("tracker-shares", "gradient_tracking", "topology={ kind: exponential }", Four)]
    [InlineData("honest-nodes", "dfedavg", "attack={ kind: sign_flip, clients: [0] }")]
    public void StoredRunWithoutItsCorrection_TrainsAsANewOne_AndHasAFinding(string correction, string algorithm, params string[] sets)
    {
        var experiment = Digits.Of(algorithm, sets);
        var today = ExperimentSetup.Load(experiment);
        var earlier = ExperimentSetup.Load(Stored.WithoutCorrections(experiment));
        var resumed = ExperimentSetup.Load(Stored.WithoutCorrections(experiment) with { Corrections = new([correction]) });

        Assert.Contains($"corrections: [{correction}]", today.File.Text);
        Assert.Equal(today.File.Hash, resumed.File.Hash);
        Assert.Equal(today.Notes, resumed.Notes);
        Assert.NotEqual(today.File.Hash, earlier.File.Hash);
        Assert.Equal(Train(today).Model.ToArray(), Train(earlier).Model.ToArray());
        var finding = Assert.Single(earlier.ListStoredFindings().Except(today.ListStoredFindings()));
        Assert.Equal((Severities.Misleading, Topics.EarlierVersion), (finding.Severity, finding.Topic));
    }

    [Theory]
    [InlineData("secure_aggregation.bits: with 16 bits", "scaffold", "secure_aggregation={ bits: 16 }")]
    public void MisleadingCombination_GetsANote(string start, string algorithm, params string[] sets) =>
        Assert.Contains(Load(algorithm, sets).Notes, note => note.StartsWith(start, StringComparison.Ordinal));

    [Fact]
    public void Krum_WithTooFewUpdates_UsesTheMedian()
    {
        string[] sets = [Uniform, Devices, "schedule={ wait_for: 3 }"];
        var krum = Load("fedavg", [.. sets, "aggregation={ kind: krum, attackers: 1 }"]);
        var median = Load("fedavg", [.. sets, "aggregation={ kind: median }"]);

        Assert.Contains(krum.Notes, note => note.EndsWith("coordinate-wise median", StringComparison.Ordinal));
        Assert.Equal(Train(median).Model.ToArray(), Train(krum).Model.ToArray());
    }

    [Fact]
    public void MeanModel_LeavesOutTheAttackers()
    {
        var models = Train(Load("dfedavg", "attack={ kind: sign_flip, clients: [0, 1], scale: 5 }", "aggregation={ kind: median }"));
        var honest = models.NodeModels.Skip(2).Select(model => model.ToArray()).ToArray();

        Assert.Equal(Enumerable.Range(0, Digits.Dim).Select(j => (float)honest.Average(x => (double)x[j])), models.Model.ToArray());
    }

    [Fact]
    public void Choco_IsRejectedOnlyIfNodesAreAbsent()
    {
        Assert.Empty(Load("choco_sgd", "participation={ kind: uniform, count: 6 }").Notes);
        Assert.StartsWith("participation: choco_sgd needs every node", Assert.Throws<InputException>(() => Load("choco_sgd", Four)).Message);
    }

    [Fact]
    public void IdleShare_OfNodesThatLagBehind_IsAFraction()
    {
        var setup = Load("dfedsam", "rounds=60", Devices, "participation={ kind: uniform, count: 3 }");

        var plan = TimePlan.Of(setup, timing => Assert.InRange(timing.Values["idle_share"], 0, 1));

        Assert.Equal(60, plan.Rounds);
    }

    private static RunSetup Load(string algorithm, params string[] sets) => ExperimentSetup.Load(Digits.Of(algorithm, sets));

    private static IModels Train(RunSetup setup)
    {
        var loop = new RoundLoop(setup);
        loop.Run(new MemoryLedger(), _ => { }, CancellationToken.None);
        return loop.Rounds.Models;
    }
}
