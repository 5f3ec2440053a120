namespace Starling.Simulation.Tests.Experiments.Reading;

public sealed class SecureRulesTests
{
    private const string Secure = "secure_aggregation={}", Devices = "devices={ kind: constant, per_sample: 1ms }";
    private const string Links = "network={ kind: constant, down: 8Mbit, up: 8Mbit, latency: 1s }", Outside = "data.external_clients=3";

    private static readonly Dictionary<string, string> _refused = new (string Why, string[] Names)[]
    {
        ("compresses updates", ["ef", "ef21", "ef21_sgdm", "econtrol", "signsgd", "onebit_adam"]),
        ("adapters", ["flexlora"]),
        ("decodes individual updates", ["gradient_coding", "sequential_coding"]),
        ("clips each individual update", ["dp_fedavg"]),
        ("one at a time", ["fedasync"]),
        ("feature weights", ["fzoos"]),
        ("sums of norms", ["dual_averaging"]),
        ("different models", ["heterofl", "fedrolex", "ifca"]),
        ("rounds individual gradients", ["zero"]),
        ("own point", ["optex"]),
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
        Assert.Matches($"algorithm.name: secure_aggregation needs .*, but {algorithm} .*{why}", fault);
    }

    [Theory]
    [InlineData("aggregation: median needs individual updates", "aggregation.kind=median", "algorithm.weighting=uniform")]
    [InlineData("aggregation.bucketing: bucketing needs individual updates", "aggregation.bucketing=2", "algorithm.weighting=uniform")]
    [InlineData("attack.kind: alie needs individual updates", "attack={ kind: alie, count: 1 }", "algorithm.weighting=uniform")]
    [InlineData("attack.kind: ipm needs individual updates", "attack={ kind: ipm, count: 1 }", "algorithm.weighting=uniform")]
    [InlineData("federation.max_update_norm: this setting needs individual updates", "federation.max_update_norm=5")]
    [InlineData("compression.up: secure_aggregation needs dense updates, but sign compresses them", "compression.up={ kind: sign }")]
    [InlineData("algorithm.fragments: secure_aggregation needs dense updates, but this setting uploads only part of the model", "algorithm={ name: diloco, fragments: 2 }")]
    [InlineData("schedule.kind: secure_aggregation needs synchronous rounds", Devices, "schedule.kind=asynchronous")]
    [InlineData("schedule.late: the masks", Devices, "schedule={ deadline: 1s, late: use }")]
    [InlineData("schedule.wait_for: secure aggregation needs at least 3 clients (federation.min_clients), but there are 2", Devices, "schedule.wait_for=2")]
    [InlineData("devices.kind: secure_aggregation needs separate times for messages", "devices={ kind: durations, seconds: [1, 1, 1, 1, 1, 1] }")]
    [InlineData("network.all_reduce: secure_aggregation hides updates from a server, but all_reduce has no server", Devices, Links, "network.all_reduce=ring")]
    [InlineData("phase_seconds: 1.5 s is shorter than a round trip of up to 2 s", Devices, Links, "secure_aggregation.phase_seconds=1.5")]
    [InlineData("participation.kind: difficulty needs the loss of every client, but secure_aggregation does not protect it", "participation={ kind: difficulty }")]
    [InlineData("participation.kind: secure_aggregation needs several clients per round to hide their updates, but walk has one", "participation={ kind: walk }", "topology.kind=ring")]
    [InlineData("algorithm.weighting: with secure_aggregation, each client weights its own", "algorithm.weighting=inverse_probability")]
    [InlineData("federation.min_clients: a sum of one or two updates does not hide them", "federation.min_clients=2")]
    [InlineData("data.clients: secure aggregation needs at least 7 clients (federation.min_clients), but there are 6", "federation.min_clients=7")]
    [InlineData("data.external_clients: secure aggregation needs at least 3 clients (federation.min_clients), but there are 2", "data.external_clients=2", "algorithm.weighting=uniform")]
    [InlineData("participation.count: secure aggregation needs at least 3 clients (federation.min_clients), but there are 2", "participation={ kind: uniform, count: 2 }")]
    [InlineData("participation: secure aggregation needs at least 3 clients (federation.min_clients), but there are 2", "participation={ kind: uniform, fraction: 0.3 }")]
    [InlineData("participation: a round can have 4097 participants", "data.external_clients=4091", "algorithm.weighting=uniform")]
    [InlineData("secure_aggregation.bits: 8 is not allowed; use 16 or 32", "secure_aggregation.bits=8")]
    [InlineData("secure_aggregation.bits: 24 is not allowed", "secure_aggregation.bits=24")]
    [InlineData("secure_aggregation.max_samples: missing", Outside)]
    [InlineData("secure_aggregation.max_samples: the limit is 10, but client", "secure_aggregation.max_samples=10")]
    [InlineData("drop_out: dropouts cannot be simulated with external clients", Outside, "secure_aggregation={ drop_out: 0.1, max_samples: 999 }")]
    [InlineData("algorithm.name: fedgda_gt needs every client in every round, but a secure round cannot be retried", Outside, "algorithm={ name: fedgda_gt }")]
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
            ("secure aggregation", "10 clients, 7 must not drop out; quantization step 0.00012; 1.2 kB up and 2.1 kB down of overhead per participant"),
            PlanRows.Create(quickstart, RunPlan.Of(quickstart)));
        Assert.Contains("secure_aggregation: all 3 clients must complete the protocol, so a round is discarded if one drops out", three.Notes);
    }

    [Theory]
    [InlineData("bits: with 129 participants, each has only ±127 quantization levels", "secure_aggregation.bits=16", "data={ source: digits, clients: 129 }")]
    [InlineData("simulated clients itself, so they do not help to hide", Outside, "algorithm.weighting=uniform")]
    public void WhatMaySurprise_IsNoted(string note, params string[] sets) => Assert.Contains(
        ExperimentSetup.Load(Digits.Of("fedavg", [Secure, .. sets])).Notes, found => found.Contains(note, StringComparison.Ordinal));
}
