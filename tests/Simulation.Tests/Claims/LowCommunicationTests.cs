using Starling.Simulation.Tests.Timing.Schedules;

namespace Starling.Simulation.Tests.Claims;

/// <summary>DiLoCo and its kin, and rounds whose clients add up among themselves.</summary>
[Slow]
public sealed class LowCommunicationTests : IDisposable
{
    private const string Devices = "devices={ kind: constant, per_sample: 125us }";
    private const string Links = "network={ kind: constant, up: 8Mbit, down: 8Mbit, latency: 2ms }";
    private const string Ring = "network.all_reduce=ring";
    private const string Site = "up: 4Mbit, down: 4Mbit, latency: 20ms }";
    private const string Sites = $"network.sites=[{{ clients: 2, {Site}, {{ clients: 2, {Site}]";
    private const string Streaming = "algorithm={ name: diloco, fragments: 3, delay: 1, alpha: 0.5 }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // Five steps of 2 ms, and a ring of 18 ms: 99 features and 10 classes are 1,000 parameters.
    [Theory]
    [InlineData(0, 84)]
    [InlineData(2, 72)]
    [InlineData(4, 60)]
    public void AnExchange_TravelsWhileClientsWorkOn(int delay, int milliseconds)
    {
        var rows = Enumerable.Range(0, 64).Select(row => $"{string.Join(',', Enumerable.Range(row, 99).Select(i => i % 7))},{row % 10}\n");
        var data = _folder.Write("data.csv", $"{string.Concat(Enumerable.Range(0, 99).Select(i => $"x{i},"))}label\n{string.Concat(rows)}");
        var experiment = Digits.Of(
            "diloco", Devices, Links, Ring, "rounds=3", "local.steps=5", $"algorithm.delay={delay}",
            $"data={{ source: csv, path: {data}, label: label, clients: 4, test_fraction: 0 }}");

        Assert.Equal(milliseconds / 1000m, TimePlan.Of(ExperimentSetup.Load(experiment)).Seconds);
    }

    [Theory]
    [InlineData("grace: 20ms", "67.2 B0; 134.4 B0; 201.6 B0")]
    [InlineData("grace: 20ms, late: use", "67.2 B0; 114.4 A1 B0; 181.6 B0; 228.8 A1 B0")]
    [InlineData("grace: 60ms", "102.4 A0 B0")]
    public void AQuorum_WaitsALittleForTheOthers(string keys, string events)
    {
        var setup = ExperimentSetup.Load(Golden("t2-grace", $"schedule={{ kind: rounds, wait_for: 1, {keys} }}"));
        Assert.Equal(events, ScheduleHarness.Events(setup, events.Split(';').Length));
    }

    [Theory]
    [InlineData(Ring)]
    [InlineData("network.all_reduce=halving")]
    [InlineData("network.all_reduce=hierarchical", Sites)]
    [InlineData("network.all_reduce=star", "network.root=2")]
    public void APattern_ChangesNoBit_AndGoesOnAfterAnyRoundOnAnyThreads(params string[] pattern)
    {
        var plain = Run("diloco", "data.clients=4", Streaming);
        var timed = Digits.In(_folder.Path, "diloco", ["data.clients=4", Streaming, Devices, Links, .. pattern, "parallelism=7", "rounds=1"]);
        var recorder = new Recorder();
        recorder.Run(timed);
        for (var rounds = 2; rounds <= 5; rounds++)
            Simulator.Resume(recorder.Directory, recorder, CancellationToken.None, rounds: rounds);
        var plan = RunPlan.Of(ExperimentSetup.Load(timed with { Rounds = 5 }));

        Assert.Equal(plain.Select(round => round.StateHash), recorder.Records.Select(round => round.StateHash));
        Assert.Equal(plan.Time!.Seconds, recorder.Records[^1].SimulatedSeconds);
        Assert.Equal(plan.TotalUp, recorder.Records.Sum(round => round.BytesUp));
        Assert.Equal(plan.TotalUp, ScoredRun.Read(recorder.Directory).Total(Budget.Bytes));
        Assert.Equal(8 * Digits.Dim * 3, recorder.Records.Take(3).Sum(round => round.BytesDown));
    }

    [Theory]
    [InlineData("{ name: diloco }")]
    [InlineData("{ name: diloco }", "devices={ kind: durations, seconds: [3, 1, 4, 1, 5, 9] }", "schedule={ kind: buffered, size: 3, staleness: { kind: none } }")]
    [InlineData("{ name: fedopt, weighting: uniform, server_learning_rate: 0.7, optimizer: { kind: delayed_nesterov, buffer: 1 } }")]
    public void WithoutFragmentsOrBuffer_ItIsNesterovToTheBit(string algorithm, params string[] sets)
    {
        const string Nesterov = "algorithm={ name: fedopt, weighting: uniform, server_learning_rate: 0.7, optimizer: { kind: nesterov } }";
        Assert.Equal(Models(Digits.Of("fedopt", [Nesterov, .. sets]))[^1], Models(Digits.Of("fedopt", [$"algorithm={algorithm}", .. sets]))[^1]);
    }

    // The optimum is 104.6.
    [Fact]
    public void OneNumberAfterEachStep_EndsNearTheOptimum() => Assert.InRange(
        Losses(Golden(
            "p3-diloco-streaming", "rounds=4000", "evaluation.every=0", "local={ steps: 1, batch_size: full, learning_rate: 0.004 }",
            "algorithm={ name: diloco, fragments: 50, momentum: 0, server_learning_rate: 1 }"))[^1],
        105.2, 105.4);

    // Then x is the mean of models that are trained apart: two rounds of three steps end where one of six does.
    [Fact]
    public void ClientsThatKeepTheirOwn_NeverHearOfEachOther()
    {
        string[] alone = ["algorithm={ name: diloco, alpha: 1, momentum: 0, server_learning_rate: 1 }", "local.batch_size=full"];
        AssertClose(Models(Digits.Of("diloco", [.. alone, "local.steps=6"]))[0], Models(Digits.Of("diloco", alone))[1]);
    }

    [Fact]
    public void MomentumOnLateUpdates_Overshoots_UnlessItIsDelayed()
    {
        var plain = Losses(Golden("p3-delayed-nesterov", "rounds=600", "algorithm.optimizer={ kind: nesterov }"));
        Assert.True(plain[^1] > 400 && plain[500..].Average() > plain[300..400].Average(), $"{plain[^1]}");
        Assert.InRange(Losses(Golden("p3-delayed-nesterov", "rounds=600"))[^1], 113.5, 114.5);
    }

    [Fact]
    public void NodesWithEqualData_StayEqual_AndMoveByHeavyBall()
    {
        string[] equal = ["data.partition={ kind: pool, samples: 300 }", "local.batch_size=full"];
        const string HeavyBall = "algorithm={ name: fedavgm, weighting: uniform, server_learning_rate: 0.7, beta1: 0.5 }";
        Assert.All(Run("noloco", equal), round => Assert.InRange(round.ConsensusDistance!.Value, 0, 1e-12));
        AssertClose(Models(Digits.Of("fedavg", [HeavyBall, .. equal]))[^1], Models(Digits.Of("noloco", equal))[^1]);
    }

    // f_i = ½ (x − b_i)²: the mean of all Δ_i depends on the mean of all φ_i alone.
    [Theory]
    [InlineData("random")]
    [InlineData("circle")]
    public void TheMeanOfAllNodes_MovesByHeavyBall_WhateverThePairs(string order)
    {
        var data = _folder.Write("data.csv", "x,y\n1,1\n1,-2\n1,7\n1,4\n1,0\n1,8\n");
        var means = Models(Digits.Of(
            "noloco", $"data={{ source: csv, path: {data}, label: y, clients: 6, test_fraction: 0, normalise: false }}",
            $"topology.order={order}",
            "model={ kind: linear, bias: false, loss: half_squared_error, init: zeros }", "local={ steps: 1, batch_size: full, learning_rate: 0.5 }"));
        var (x, m) = (0.0, 0.0);
        foreach (var mean in means)
        {
            m = (0.5 * m) + (0.7 * 0.5 * (3 - x));
            x += m;
            Assert.Equal(x, mean[0], 1e-5);
        }
    }

    // Five fragments of 130 numbers.
    [Theory]
    [InlineData("{ kind: top_k, fraction: 1 }", 8 * 130, true)]
    [InlineData("{ kind: top_k, fraction: 1, tensors: per_tensor }", 8 * 130, true)]
    [InlineData("{ kind: top_k, fraction: 0.1, error_feedback: true }", 8 * 13, false)]
    [InlineData("{ kind: rand_k, k: 13 }", 4 * 13, false)]
    [InlineData("{ kind: qsgd, levels: 7 }", 4 + 65, false)]
    public void EachFragment_IsCompressedByItself(string compressor, int bytes, bool losesNothing)
    {
        var rounds = Run("diloco", "rounds=12", "algorithm.fragments=5", $"compression.up={compressor}");
        Assert.All(rounds, round => Assert.Equal(Digits.Clients * bytes, round.BytesUp));
        Assert.True(rounds[^1].TrainLoss < rounds[0].TrainLoss);
        Assert.Equal(losesNothing, Run("diloco", "rounds=12", "algorithm.fragments=5")[^1].TrainLoss == rounds[^1].TrainLoss);
    }

    [Theory]
    [InlineData("ring, 10 steps and 4.3 kB per client and round; clients compute")]
    [InlineData("it saves nothing with 6 clients", "compression.up={ kind: top_k, fraction: 0.2 }")]
    public void ThePlan_SaysWhatTheExchangeCosts(string text, params string[] sets)
    {
        var setup = ExperimentSetup.Load(Digits.Of("diloco", [Devices, Links, Ring, .. sets]));
        Assert.Contains(text, string.Join('\n', PlanRows.Create(setup, RunPlan.Of(setup))));
    }

    [Theory]
    [InlineData("network.all_reduce: this setting is not supported with scaffold; remove it, or use one of ", "scaffold", Ring)]
    [InlineData("network.all_reduce: replacing the server with all-reduce needs an algorithm with a server, but noloco is decentralised; remove it", "noloco", Ring)]
    [InlineData("network.all_reduce: this setting needs every selected client to finish its round, but schedule.wait_for can end a round before that; remove it", "diloco", Ring, "schedule.wait_for=2")]
    [InlineData("network.server: with all_reduce there is no server", "diloco", Ring, "network.server.up=1Gbit")]
    [InlineData("network.all_reduce: halving needs a power of two (2, 4, 8, …) as the number of clients, not 6; use ring", "diloco", "network.all_reduce=halving")]
    [InlineData(
        "network.sites: hierarchical needs sites of equal size; with 4 and 2 clients, use ring", "diloco", "network.all_reduce=hierarchical",
        $"network.sites=[{{ clients: 4, {Site}, {{ clients: 2, {Site}]")]
    [InlineData("network.sites have 4 clients in total, but data.clients is 6", "diloco", Ring, Sites)]
    [InlineData("network.all_reduce: this pattern sums updates in transit, which is not possible for compressed updates; use ring", "diloco", "network.all_reduce=star", "compression.up.kind=qsgd")]
    [InlineData("network.root: there is no client 6", "diloco", "network.all_reduce=star", "network.root=6")]
    [InlineData("network.root: applies only to all_reduce: star", "diloco", Ring, "network.root=1")]
    [InlineData("schedule.grace: starts when wait_for updates have arrived; set wait_for", "diloco", "schedule.grace=1s")]
    [InlineData("algorithm.fragments: keeping model fragments up to date needs every selected client to finish its round, but schedule.wait_for can end a round before that; use fragments: 1", "diloco", "algorithm.fragments=2", "schedule.wait_for=2")]
    [InlineData("algorithm.delay is 5, but a round has only 5 steps; use at most 4", "diloco", Ring, "algorithm.delay=5", "local.steps=5")]
    [InlineData("algorithm.delay: needs network.all_reduce, which determines when the aggregate arrives", "diloco", "algorithm.delay=1")]
    [InlineData("is a server optimiser", "diloco", "local.optimizer={ kind: delayed_nesterov, buffer: 2 }")]
    [InlineData("topology.kind: noloco needs nodes that communicate in pairs", "noloco", "topology.kind=ring")]
    [InlineData("Each of the 5 fragments is compressed separately, as if", "diloco", "algorithm.fragments=5", "compression.up={ kind: top_k, k: 200 }")]
    public void WhatCannotBeDoneRight_IsRefused(string message, string algorithm, params string[] sets) => Assert.Contains(
        message, string.Join('\n', Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of(algorithm, [Devices, Links, .. sets]))).Faults));

    [Theory]
    [InlineData("ring", "network.path: there is no line for 1 → 2, which the ring pattern needs")]
    [InlineData("star", "network.path: there is no line for 0 → 2, which the star pattern needs")]
    public void ALinkThatThePatternUses_MustBeThere(string word, string message)
    {
        var links = _folder.Write("links.csv", "from,to,bits_per_second,latency_s\n0,1,1,0\n1,0,1,0\n2,0,1,0\n");
        WhatCannotBeDoneRight_IsRefused(message, "diloco", "data.clients=3", $"network={{ kind: edges, path: {links}, all_reduce: {word} }}");
    }

    private static Experiment Golden(string name, params string[] sets) =>
        ExperimentFile.Load(Path.Combine(GoldenCase.Root, name, "experiment.yaml"), ["parallelism=1", .. sets]);

    private static void AssertClose(float[] expected, float[] found) => Assert.Equal(expected, found, (a, b) => Math.Abs(a - b) < 1e-5);

    private static double[] Losses(Experiment experiment) => [.. Run(experiment, _ => { }).Select(round => round.TrainLoss).OfType<double>()];

    private static List<float[]> Models(Experiment experiment)
    {
        List<float[]> models = [];
        Run(experiment, model => models.Add(model.ToArray()));
        return models;
    }

    private static IReadOnlyList<RoundRecord> Run(string algorithm, params string[] sets) => Run(Digits.Of(algorithm, sets), _ => { });

    private static IReadOnlyList<RoundRecord> Run(Experiment experiment, Action<Vector> each)
    {
        var (loop, ledger) = (new RoundLoop(ExperimentSetup.Load(experiment)), new MemoryLedger());
        loop.Run(ledger, _ => each(loop.Rounds.Models.Model), CancellationToken.None);
        return ledger.Records;
    }
}
