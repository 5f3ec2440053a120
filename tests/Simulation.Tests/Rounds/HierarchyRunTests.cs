namespace Starling.Simulation.Tests.Rounds;

/// <summary>Client-edge-cloud aggregation. The recorded case p1-hierarchy-sites checks its rule and its clock.</summary>
public sealed class HierarchyRunTests : IDisposable
{
    private const string Two = "hierarchy={ edge_servers: 2, cloud_every: 2 }", Full = "local.batch_size=full";
    private const string Devices = "devices={ kind: log-normal, per_sample: 1ms, sigma: 1, jitter: 0.3 }";
    private const string Links = "kind: constant, up: 1Mbit, down: 2Mbit, latency: 1ms, jitter: 0.2";
    private const string Sites =
        $"network={{ {Links}, sites: [{{ clients: 2, up: 1Mbit, down: 1Mbit }}, {{ clients: 4, up: 2Mbit, down: 3Mbit, latency: 9ms }}] }}";

    private static readonly string[] _timed = ["hierarchy={ cloud_every: 3 }", Devices, Sites, "participation={ kind: uniform, count: 2 }"];
    private readonly TempFolder _folder = new();

    public static TheoryData<string> Algorithms => [.. AlgorithmCatalogue.All.Where(entry => entry.TakesHierarchy).Select(entry => entry.Name)];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Algorithms))]
    public void OneEdgeServer_EqualsTheFlatAlgorithm(string algorithm)
    {
        string[] sets =
        [
            .. Digits.FourClients, "compression.up={ kind: top_k, k: 50, error_feedback: true }",
            "data.groups={ count: 2, by: labels, from_round: 3 }",
        ];

        Assert.Equal(Model(algorithm, sets), Model(algorithm, ["hierarchy={ edge_servers: 1, cloud_every: 2 }", .. sets]));
    }

    [Fact]
    public void PrivacyAndFineTuning_AreThoseOfTheFlatAlgorithm()
    {
        string[] sets =
        [
            "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }", "rounds=2",
            "evaluation={ personalised: true, client_test_fraction: 0.2, fine_tune: { steps: 1, learning_rate: 0.1 } }",
        ];

        var (flat, edge) = (Run(sets).Records[^1].Extra!, Run([.. sets, "hierarchy={ edge_servers: 3, cloud_every: 1 }"]).Records[^1].Extra!);

        Assert.Equal((flat["epsilon"], flat["personal_accuracy"]), (edge["epsilon"], edge["personal_accuracy"]));
    }

    [Theory]
    [InlineData("samples")]
    [InlineData("uniform")]
    public void ACloudRoundEveryRound_EqualsTheFlatAlgorithm(string weighting)
    {
        var set = $"algorithm={{ name: fedavg, weighting: {weighting}, server_learning_rate: 1.5 }}";

        AssertClose(Model("fedavg", set), Model("fedavg", set, "hierarchy={ edge_servers: [1, 3, 2], cloud_every: 1 }"));
    }

    [Fact]
    public void OneClientPerEdgeServer_EqualsFedAvgWithMoreLocalSteps() => AssertClose(
        Model("fedavg", Full, "rounds=2", "local.steps=9"),
        Model("fedavg", Full, "rounds=6", "hierarchy={ edge_servers: 6, cloud_every: 3 }"));

    [Fact]
    public void ACount_SplitsTheClientsAsEvenlyAsPossible() => Assert.Equal(
        Model("fedavg", "hierarchy={ edge_servers: [1, 2, 1, 2], cloud_every: 2 }"),
        Model("fedavg", "hierarchy={ edge_servers: 4, cloud_every: 2 }"));

    [Fact]
    public void MoreThan255EdgeServers_CanBeStored()
    {
        var run = Run("data.partition={ kind: iid }", "data.clients=300", "rounds=1", "hierarchy={ edge_servers: 300, cloud_every: 1 }");

        Assert.Equal(300 * 4 * Digits.Dim, run.Records[0].Extra!["cloud_bytes_up"]);
    }

    [Theory]
    [InlineData(Devices, "seed=7")]
    [InlineData("devices={ kind: durations, seconds: [3, 1, 4, 1, 5, 9] }", "seed=7")]
    [InlineData(Devices, $"network={{ {Links} }}")]
    public void WithinAnEdgeServer_RoundsTakeAsLongAsWithOneServer(string devices, string network)
    {
        string[] sites = network.StartsWith("network", StringComparison.Ordinal) ? ["network.sites=[{ clients: 6, up: 1bit, down: 1bit }]"] : [];

        var flat = Run(devices, network);
        var edge = Run([devices, network, .. sites, "hierarchy={ edge_servers: 1, cloud_every: 6 }"]);

        Assert.Equal(flat.Records.Select(Timing), edge.Records.Select(Timing));

        static object Timing(RoundRecord r) => (r.SimulatedSeconds, r.Extra!["critical_client"], Math.Round(r.Extra["idle_share"], 12));
    }

    [Fact]
    public void ThePlanAndTheBudgetOfAStudy_CountBothTiers()
    {
        var run = Run([.. _timed, "rounds=7"]);
        var plan = RunPlan.Of(run.Setup!);

        Assert.Equal((7 * 2 * 4L * Digits.Dim, 2 * 2 * 4L * Digits.Dim), (plan.TotalDown, plan.CloudBytes));
        Assert.Equal(run.Records[^1].SimulatedSeconds, plan.Time!.Seconds);
        Assert.Equal(plan.TotalUp + plan.TotalDown + (2 * plan.CloudBytes), ScoredRun.Read(run.Directory).Total(Budget.Bytes));
        Assert.Equal(2 * plan.CloudBytes, RunViews.Read(new(run.Directory))!.Traffic.Cloud);
    }

    [Fact]
    public void ParallelismAndAnInterrupt_ChangeNothing() => Interruption.AssertSameRounds(Digits.In(_folder.Path, "moon", _timed), after: 2);

    [Theory]
    [InlineData("hierarchy.edge_servers=7", "hierarchy.edge_servers: with 6 clients, some of 7 edge servers have none; use at most 6.")]
    [InlineData("hierarchy.edge_servers=[3, 0, 3]", "hierarchy.edge_servers[1]: 0 is out of range")]
    [InlineData("hierarchy.edge_servers=[3, 4]", "hierarchy.edge_servers: the groups have 7 clients in total, but there are 6")]
    [InlineData("hierarchy={ cloud_every: 2 }", "hierarchy.edge_servers: missing")]
    [InlineData("hierarchy={ edge_servers: 2 }", "hierarchy.cloud_every: missing")]
    [InlineData(Sites, "hierarchy.edge_servers: the groups have 3, 3 clients, but network.sites have 2, 4")]
    [InlineData($"network={{ {Links} }}", "network.sites: missing")]
    [InlineData("algorithm.name=scaffold", "is not supported with scaffold; remove it, or use one of fedavg, fedprox, moon, fedntd, fedsam")]
    [InlineData("algorithm.weighting=uniform_all", "algorithm.weighting: hierarchy does not define uniform_all")]
    public void SettingsThatDoNotFit_AreRejected(string set, string fault) =>
        Assert.Contains(fault, Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("fedavg", Two, Devices, set))).Message);

    private static void AssertClose(float[] expected, float[] actual) =>
        Assert.InRange(expected.Zip(actual, (a, b) => Math.Abs(a - b)).Max(), 0, 2e-7);

    private static float[] Model(string algorithm, params string[] sets)
    {
        var loop = new RoundLoop(ExperimentSetup.Load(Digits.Of(algorithm, sets)));
        loop.Run(new MemoryLedger(), _ => { }, CancellationToken.None);
        return loop.Rounds.Models.Model.ToArray();
    }

    private Recorder Run(params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, "fedavg", sets));
        return recorder;
    }
}
