namespace Starling.Simulation.Tests.Rounds;

[Slow]
public sealed class SecureRunTests : IDisposable
{
    private const string Secure = "secure_aggregation={}", Silent = "secure_aggregation={ drop_out: 0.1 }";
    private const string Devices = "devices={ kind: log-normal, per_sample: 1ms, sigma: 0.5, jitter: 0.1 }";
    private const string Network = "network={ kind: constant, down: 8Mbit, up: 1Mbit, latency: 10ms, jitter: 0.2 }";

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Allowed =>
        [.. AlgorithmCatalogue.All.Where(entry => !entry.RulesOut(Trait.SecureSum)).Select(entry => entry.Name)];

    public static TheoryData<string, string[]> Variants => new()
    {
        { "fedavg", ["secure_aggregation.bits=16", "participation={ kind: uniform, count: 5 }"] },
        { "fedavg", ["participation={ kind: bernoulli, probability: 0.6 }", "compression.down={ kind: sign, error_feedback: true }"] },
        { "fedavg", ["attack={ kind: sign_flip, count: 1 }", "model.parts={ personal: [bias] }"] },
        { "scaffold", [Devices, Network, "compression.down={ kind: top_k, k: 65 }"] },
        { "scaffold", [Devices, Network, "compression.down={ kind: top_k, k: 65 }", "schedule={ wait_for: 5, drop_out: 0.05 }"] },
        { "fedavg", [Devices, Network, "network.server={ up: 2Mbit, sharing: max_min }", "availability={ kind: on-off, on: 3s, off: 1s }"] },
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Allowed))]
    public void EveryAlgorithm_EndsWhereItDoesWithout_AndSendsWhatWasPlanned(string algorithm)
    {
        var (plain, secure) = (Run(algorithm), Run(algorithm, "secure_aggregation={ range: 64 }"));

        Assert.All(secure.Records, record => Assert.Equal((6, 0, 0), (record.Participants, record.Extra!["cut"], record.Extra["silent"])));
        Assert.NotEqual(plain.Model, secure.Model);

        // A step is 4·10⁻⁶ of an update. FedZO's differences of losses magnify any change of the last bits.
        var (moved, apart) = (Distance(plain.Model, plain.Setup.Start.ToArray()), Distance(plain.Model, secure.Model));
        Assert.InRange(apart / moved, 0, algorithm == "fedzo" ? 0.1 : 0.01);
        AssertPlanned(secure);
    }

    [Theory]
    [MemberData(nameof(Allowed))]
    public void EveryAlgorithm_WithSilentClients_IsTheTraceOfThoseInTheSum(string algorithm)
    {
        if (AlgorithmCatalogue.All.Named(algorithm).NeedsFullParticipation)
        {
            Assert.Contains("needs every client in every round", Assert.Throws<InputException>(() => Digits.Of(algorithm, Silent)).Message);
            return;
        }

        var silent = Run(algorithm, Silent, "rounds=12");
        var trace = Path.Combine(_folder.Path, "trace.csv");
        File.WriteAllLines(trace, silent.Outcomes.Select(outcome =>
            string.Join(',', Enumerable.Range(0, Digits.Clients).Select(client => outcome.Participants.Contains(client) ? 1 : 0))));
        var traced = Run(algorithm, Secure, "rounds=12", $"participation={{ kind: trace, path: {trace} }}");

        Assert.Equal([0, 5, 6], silent.Records.Select(record => record.Participants).Distinct().Order());
        Assert.Equal(traced.Records.Select(record => record.StateHash), silent.Records.Select(record => record.StateHash));
        AssertPlanned(silent);
    }

    [Theory]
    [MemberData(nameof(Variants))]
    public void Run_WithOtherThreadsAndAnInterrupt_IsTheSame_AndAsPlanned(string algorithm, string[] sets)
    {
        Experiment With(int threads) => Digits.In(_folder.Path, algorithm, [Silent, "rounds=12", $"parallelism={threads}", .. sets]);
        using var stop = new CancellationTokenSource();
        var (whole, halves) = (new Recorder(), new Recorder { Then = record => (record.Round == 5 ? stop : null)?.Cancel() });
        var records = whole.Run(With(1));
        Assert.ThrowsAny<OperationCanceledException>(() => new Simulator(TimeProvider.System).Run(With(2), halves, stop.Token));
        Simulator.Resume(halves.Directory, new Recorder(), CancellationToken.None);

        Assert.Equal(Rows(whole), Rows(halves));
        Assert.All((string[])["model.npz", "participation.npz", "clients.csv"], name =>
            Assert.Equal(File.ReadAllBytes(Path.Combine(whole.Directory, name)), File.ReadAllBytes(Path.Combine(halves.Directory, name))));
        Assert.True(Stored.Verify(halves.Directory).Agrees);
        Assert.Contains(records, record => record.Participants > 0 && record.Extra!["silent"] > 0);
        Assert.Equal(records.Sum(record => record.BytesUp), SumOf(Path.Combine(whole.Directory, "clients.csv"), "bytes_up"));
        AssertPlanned(new(whole.Setup!, records, [], []));

        static IEnumerable<string> Rows(Recorder run) => MetricsCsv.Read(Path.Combine(run.Directory, "metrics.csv"))
            .Select(row => MetricsCsv.Line(row with { WallSeconds = 0, EvaluationSeconds = 0 }, "cut", "silent", "lost", "idle_share"));
    }

    [Fact]
    public void Clock_ThatClosesNoRoundEarly_ChangesNeitherStatesNorBytes()
    {
        string[] sets = [Silent, "rounds=12", "compression.down={ kind: sign }"];
        var timed = Run("scaffold", [.. sets, Devices, Network]).Records;
        var scheduled = Run("scaffold", [.. sets, Devices, Network, "schedule={ deadline: 1000s }"]).Records;

        Assert.Equal(Run("scaffold", sets).Records.Select(Sent), timed.Select(Sent));
        Assert.Equal(timed.Select(record => (Sent(record), record.SimulatedSeconds)), scheduled.Select(record => (Sent(record), record.SimulatedSeconds)));

        static (string, long, long) Sent(RoundRecord record) => (record.StateHash, record.BytesUp, record.BytesDown);
    }

    // 48 ms of work, eight latencies, and a microsecond per byte: 2,600 + 840 + 420 down, 130 + 432 + 2,616 + 192 up.
    // Through a server's link as fast, the six uploads take six times as long.
    [Theory]
    [InlineData("{}", 0.135230)]
    [InlineData("{ up: 8Mbit }", 0.152080)]
    [InlineData("{ up: 8Mbit, sharing: max_min }", 0.152080)]
    public void Round_LastsFourExchanges(string server, double seconds)
    {
        var record = OnEvenLinks($"network.server={server}").Records[0];

        Assert.Equal(seconds, (double)record.SimulatedSeconds!, 1e-7);
        Assert.Equal((6 * 3370, 6 * 3860), (record.BytesUp, record.BytesDown));
    }

    // The keys are there after 70.73 ms. Five clients then take 22.952 ms for their updates, and 20.16 ms for their shares.
    [Fact]
    public void Client_ThatLeavesAfterItsKeys_IsSilent_AndWaitedFor()
    {
        var file = Path.Combine(_folder.Path, "there.csv");
        File.WriteAllText(file, "client,from_s,to_s\n0,0,0.075\n");
        var run = OnEvenLinks($"availability={{ kind: trace, path: {file} }}", "secure_aggregation.phase_seconds=2");

        Assert.Equal((2.113842m, 1, 1), (run.Records[0].SimulatedSeconds, run.Records[0].Extra!["silent"], run.Records[0].Extra!["lost"]));
        Assert.Equal([1, 2, 3, 4, 5], run.Outcomes[0].Participants);
    }

    [Fact]
    public void Round_ThatAsksTooFew_HasNoParticipants_AndSendsNothing()
    {
        string[] sets = ["rounds=12", "participation={ kind: bernoulli, probability: 0.6 }"];
        var drawn = Run("fedavg", sets).Records.Select(record => record.Participants).ToArray();
        var records = Run("fedavg", [.. sets, Secure, "federation.min_clients=4"]).Records;

        Assert.Contains(3, drawn);
        Assert.Equal(drawn.Select(count => count < 4 ? (0, false) : (count, true)), records.Select(r => (r.Participants, r.BytesDown > 0)));
    }

    [Fact]
    public void Run_InWhichElementsAreCut_SaysSo_AndShowsBothColumns()
    {
        var recorder = new Recorder();
        var records = recorder.Run(Digits.In(_folder.Path, "fedavg", "secure_aggregation={ range: 0.001 }"));
        var curves = RunCurves.Read(Path.Combine(recorder.Directory, "metrics.csv"), isDecentralised: false);

        Assert.InRange(records[0].Extra!["cut"], 0.1, 0.9);
        Assert.StartsWith(
            "In 5 of 5 rounds, more than 0.1 % of the update elements", Manifest.Read(Path.Combine(recorder.Directory, "manifest.json")).Observations[0]);
        Assert.Equal([("cut", true), ("silent", false)], curves.Metrics.Select(curve => (curve.Name, curve.IsShare)));
    }

    [Theory]
    [InlineData("fedavg", "participation={ kind: uniform, fraction: 0.6 }", "secure_aggregation={ bits: 16, drop_out: 0.1 }")]
    [InlineData("scaffold", Secure)]
    public void ExternalClient_MakesTheIntegersOfASimulatedOne(string algorithm, params string[] sets)
    {
        var setup = ExperimentSetup.Load(Digits.Of(algorithm, sets));
        var data = setup.Data.Train.Subset(setup.Data.Partition.Samples(2).Span);
        var outside = SiteSetup.Load(ExternalConfiguration.Write(setup), setup.Start.ToArray(), data, ComputeTarget.Host);
        var broadcast = new FederatedServer(setup.Federated).Open(1, [2]);
        var f = setup.ObjectiveOf(new(setup.Architecture, setup.Architecture.CreateNetwork(), setup.Data.Train), 2);

        Assert.Equal(
            setup.Federated.Local(null, broadcast, 2, f, default).Message.Bytes.ToArray(),
            ((FederatedRuntime)outside.Runtime).Local(null, broadcast, 2, outside.Objective, default).Message.Bytes.ToArray());
        Assert.Contains("secure_aggregation", ExternalConfiguration.LaterKeys(setup));
    }

    private static Ran OnEvenLinks(params string[] sets) => Run("fedavg", [
        Secure, "rounds=1", "data.partition={ kind: iid }", "devices={ kind: constant, per_sample: 1ms }",
        "network={ kind: constant, down: 8Mbit, up: 8Mbit, latency: 10ms }", .. sets]);

    private static Ran Run(string algorithm, params string[] sets)
    {
        var setup = ExperimentSetup.Load(Digits.Of(algorithm, ["evaluation.every=0", .. sets]));
        var (loop, ledger) = (new RoundLoop(setup), new Ledger());
        loop.Run(ledger, _ => { }, CancellationToken.None);
        return new(setup, ledger.Records, ledger.Outcomes, loop.Rounds.Models.Model.ToArray());
    }

    private static void AssertPlanned(Ran run)
    {
        var plan = RunPlan.Of(run.Setup);

        Assert.Equal((run.Records.Sum(record => record.BytesUp), run.Records.Sum(record => record.BytesDown)), (plan.TotalUp, plan.TotalDown));
        Assert.Equal(run.Records[^1].SimulatedSeconds, plan.Time?.Seconds);
        Assert.Equal(run.Records.Average(record => record.Participants), plan.Participants, 1e-9);
    }

    private static long SumOf(string path, string column)
    {
        var rows = Array.ConvertAll(File.ReadAllLines(path), line => line.Split(','));
        return rows[1..].Sum(row => long.Parse(row[Array.IndexOf(rows[0], column)], System.Globalization.CultureInfo.InvariantCulture));
    }

    private static double Distance(float[] a, float[] b) => Math.Sqrt(a.Zip(b, (x, y) => (double)(x - y) * (x - y)).Sum());

    private sealed record Ran(RunSetup Setup, IReadOnlyList<RoundRecord> Records, IReadOnlyList<RoundOutcome> Outcomes, float[] Model);

    private sealed class Ledger : IRoundLedger
    {
        private readonly List<RoundRecord> _records = [];

        public IReadOnlyList<RoundRecord> Records => _records;

        public List<RoundOutcome> Outcomes { get; } = [];

        public void Commit(RoundRecord record, double[]? details, RoundOutcome outcome, RoundEngine rounds, bool last) => Outcomes.Add(outcome);

        public void Record(RoundRecord record) => _records.Add(record);
    }
}
