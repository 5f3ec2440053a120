namespace Starling.Simulation.Tests.Experiments.Reading;

public sealed class SecureRulesTests
{
    private const string Secure = "secure_aggregation={}", Devices = "devices={ kind: constant, per_sample: 1ms }";
    private const string Links = "network={ kind: constant, down: 8Mbit, up: 8Mbit, latency: 1s }", Outside = "data.external_clients=3";

    private static readonly Dictionary<string, string> _refused = new (string Why, string[] Names)[]
    {
        ("short upload", ["ef", "ef21", "ef21_sgdm", "econtrol", "signsgd", "onebit_adam"]),
        ("adapters", ["flexlora"]),
        ("decodes single updates", ["gradient_coding", "sequential_coding"]),
        ("clips each update", ["dp_fedavg"]),
        ("one by one", ["fedasync"]),
        ("weights of features", ["fzoos"]),
        ("sums of norms", ["dual_averaging"]),
        ("no server", [.. AlgorithmCatalogue.All.Where(entry => entry.Kind == AlgorithmKind.Gossip).Select(entry => entry.Name)]),
    }.SelectMany(group => group.Names.Select(name => (name, group.Why))).ToDictionary();

    public static TheoryData<string> Algorithms => Digits.Algorithms;

    [Theory]
    [MemberData(nameof(Algorithms))]
    public void EveryAlgorithm_IsLoaded_OrRefusedWithItsReason(string algorithm)
    {
        if (!_refused.TryGetValue(algorithm, out var why))
        {
            Assert.NotNull(ExperimentSetup.Load(Digits.Of(algorithm, Secure)).Secure);
            return;
        }

        var fault = Assert.Single(Assert.Throws<InputException>(() => Digits.Of(algorithm, Secure)).Faults);
        Assert.Matches($"algorithm.name: {algorithm} cannot be used with secure_aggregation: .*{why}", fault);
    }

    [Theory]
    [InlineData("aggregation: median looks at single updates", "aggregation.kind=median", "algorithm.weighting=uniform")]
    [InlineData("aggregation.bucketing: it looks at single updates", "aggregation.bucketing=2", "algorithm.weighting=uniform")]
    [InlineData("attack.kind: alie looks at single updates", "attack={ kind: alie, count: 1 }", "algorithm.weighting=uniform")]
    [InlineData("attack.kind: ipm looks at single updates", "attack={ kind: ipm, count: 1 }", "algorithm.weighting=uniform")]
    [InlineData("federation.max_update_norm: it looks at single updates", "federation.max_update_norm=5")]
    [InlineData("compression.up: a masked update is dense", "compression.up={ kind: sign }")]
    [InlineData("algorithm.fragments: their point is a short upload", "algorithm={ name: diloco, fragments: 2 }")]
    [InlineData("schedule.kind: secure_aggregation adds up the updates of a round together", Devices, "schedule.kind=asynchronous")]
    [InlineData("schedule.late: the masks", Devices, "schedule={ deadline: 1s, late: use }")]
    [InlineData("schedule.wait_for: 2 clients are fewer than the 3", Devices, "schedule.wait_for=2")]
    [InlineData("devices.kind: durations do not tell", "devices={ kind: durations, seconds: [1, 1, 1, 1, 1, 1] }")]
    [InlineData("network.all_reduce: there is no server", Devices, Links, "network.all_reduce=ring")]
    [InlineData("phase_seconds: it is 1.5, and a round trip takes up to 2 s", Devices, Links, "secure_aggregation.phase_seconds=1.5")]
    [InlineData("participation.kind: with difficulty every client reports its loss", "participation={ kind: difficulty }")]
    [InlineData("participation.kind: walk has one client in a round", "participation={ kind: walk }", "topology.kind=ring")]
    [InlineData("algorithm.weighting: with secure_aggregation a client weighs its own", "algorithm.weighting=inverse_probability")]
    [InlineData("federation.min_clients: a sum of one or two hides nobody", "federation.min_clients=2")]
    [InlineData("data.clients: 6 clients are fewer than the 7", "federation.min_clients=7")]
    [InlineData("data.external_clients: 2 clients are fewer than the 3", "data.external_clients=2", "algorithm.weighting=uniform")]
    [InlineData("participation.count: 2 clients are fewer than the 3", "participation={ kind: uniform, count: 2 }")]
    [InlineData("participation: 2 clients are fewer than the 3", "participation={ kind: uniform, fraction: 0.3 }")]
    [InlineData("participation: a round may have 4097 participants", "data.external_clients=4091", "algorithm.weighting=uniform")]
    [InlineData("secure_aggregation.bits: 8 is not allowed; use 16 or 32", "secure_aggregation.bits=8")]
    [InlineData("secure_aggregation.bits: 24 is not allowed", "secure_aggregation.bits=24")]
    [InlineData("secure_aggregation.max_samples: missing", Outside)]
    [InlineData("secure_aggregation.max_samples: it is 10, and client", "secure_aggregation.max_samples=10")]
    [InlineData("drop_out: external clients fall silent by themselves", Outside, "secure_aggregation={ drop_out: 0.1, max_samples: 999 }")]
    [InlineData("algorithm.name: fedgda_gt needs every client in every round, and a secure sum", Outside, "algorithm={ name: fedgda_gt }")]
    public void WhatWouldMakeThePromiseOrANumberFalse_IsRefused(string fault, params string[] sets) => Assert.Contains(
        Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("fedavg", [Secure, .. sets]))).Faults,
        found => found.Contains(fault, StringComparison.Ordinal));

    [Fact]
    public void EmptySection_HasDefaults_AndIsReadBackFromTheResolvedFile()
    {
        var experiment = Digits.Of("fedavg", Secure);

        Assert.Equal((new SecureAggregationSection(8, 32, null, 60, 0), 3), (experiment.SecureAggregation, experiment.Federation.MinClients));
        Assert.Equal(experiment, ExperimentFile.Parse(ResolvedExperimentWriter.Write(experiment, path => path), "digits.yaml"));
        Assert.DoesNotContain(ExperimentSetup.Load(experiment).Notes, note => note.Contains("federation", StringComparison.Ordinal));
    }

    [Fact]
    public void Plan_SaysWhoMustStay_AndWarnsWhereAllMust()
    {
        var quickstart = ExperimentSetup.Load(ExperimentFile.Load(SourceTree.Path("examples/quickstart.yaml"), [Secure]));
        var three = ExperimentSetup.Load(Digits.Of("fedavg", Secure, "data.clients=3"));

        Assert.Contains(
            ("secure sum", "10 clients, 7 must stay; steps of 0.00012; 1.2 kB up and 2.1 kB down more per participant"),
            PlanRows.Of(quickstart, RunPlan.Of(quickstart)));
        Assert.Contains("secure_aggregation: all 3 clients must stay, so that a round is void where one falls silent", three.Notes);
    }

    [Theory]
    [InlineData("bits: 129 participants leave each only 127 steps", "secure_aggregation.bits=16", "data={ source: digits, clients: 129 }")]
    [InlineData("max_samples: updates are not weighted", "secure_aggregation.max_samples=5", "algorithm.weighting=uniform")]
    [InlineData("simulated clients itself, so that they hide nobody", Outside, "algorithm.weighting=uniform")]
    public void WhatMaySurprise_IsNoted(string note, params string[] sets) => Assert.Contains(
        ExperimentSetup.Load(Digits.Of("fedavg", [Secure, .. sets])).Notes, found => found.Contains(note, StringComparison.Ordinal));
}
