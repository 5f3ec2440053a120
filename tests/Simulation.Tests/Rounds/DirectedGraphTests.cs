namespace Starling.Simulation.Tests.Rounds;

/// <summary>Directed and time-varying graphs, stochastic gradient push, and nodes that go offline.</summary>
[Slow]
public sealed class DirectedGraphTests : IDisposable
{
    private const string Ring = "0,1\n1,2\n2,3\n3,4\n4,5\n5,0\n", Unbalanced = Ring + "0,2\n0,3\n4,1\n";
    private const string Halves = "0,0,1\n0,2,3\n0,4,5\n2,1,2\n2,3,4\n2,5,0\n";
    private const string Devices = "devices={ kind: log-normal, per_sample: 1ms, sigma: 1 }";

    private static readonly string[] _offline =
    [
        Devices, "availability={ kind: on-off, on: 300ms, off: 900ms }", "network={ kind: constant, up: 1Mbit, down: 1Mbit }", "rounds=12",
        "participation={ kind: uniform, count: 3 }",
    ];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("topology={ kind: star }", "local.momentum=0.5", "local.clip_norm=0.5", "local.weight_decay=0.1")]
    [InlineData("topology={ kind: one-peer-exponential }", "algorithm.gossip_steps=2", "local.schedule={ kind: cosine, clock: step }")]
    [InlineData("model={ kind: mlp, hidden: [8], parts: { personal: 1 } }", "data.groups={ count: 2, by: labels, from_round: 3 }")]
    public void OnADoublyStochasticMatrix_SgpEqualsDFedAvg(params string[] sets) => AssertClose(Nodes("dfedavg", sets), Nodes("sgp", sets));

    [Fact]
    public void AScheduleThatCountsSteps_IsDividedByTheWeight()
    {
        string[] sets = [Graph("edges", Unbalanced), "local.steps=1"];

        AssertClose(Nodes("sgp", [.. sets, "local.schedule={ kind: cosine }"]), Nodes("sgp", [.. sets, "local.schedule={ kind: cosine, clock: step }"]));
    }

    [Fact]
    public void WithNodesOffline_TheWeightsSumToN_AndTheColumnHasTheSmallest()
    {
        var setup = ExperimentSetup.Load(Digits.Of("sgp", [Graph("edges", Unbalanced), "algorithm.gossip_steps=2", .. _offline]));
        var workers = new Workers(1, setup.Architecture, setup.Data.Train);
        var nodes = new NodeThreads(setup, workers);
        var engine = new SynchronousEngine(setup, workers, nodes);

        var smallest = Enumerable.Range(1, 30).Select(round =>
        {
            var outcome = engine.Run(round, CancellationToken.None);
            float[] weights = [.. Enumerable.Range(0, Digits.Clients).Select(node => ((NodeRow<PushState>)nodes.StateOf(node)!).State.W)];
            Assert.Equal(Digits.Clients, weights.Sum(), tolerance: 1e-4);
            Assert.Equal(weights.Min(), outcome.FindValue("min_push_weight"));
            return weights.Min();
        }).ToArray();

        Assert.InRange(smallest.Min(), 0, 0.5);
    }

    [Fact]
    public void ADrainedWeight_StaysPositive_AndIsReported()
    {
        // Node 0 sends in every gossip step, and receives only in the last of 200.
        var graphs = string.Concat(Enumerable.Range(0, 199).Select(graph => $"{graph},0,1\n")) + string.Concat(Enumerable.Range(0, 6).Select(i => $"199,{i},{(i + 1) % 6}\n"));

        var run = Run("sgp", Graph("sequence", graphs), "algorithm.gossip_steps=150", "rounds=1");

        Assert.Equal(1e-30f, run.Records[0].Extra!["min_push_weight"]);
        Assert.Contains(Manifest.Read(Path.Combine(run.Directory, "manifest.json")).Observations, text => text.Contains("push-sum weight fell"));
    }

    [Theory]
    [InlineData(0f)]
    [InlineData(float.NaN)]
    public void AnExternalNodesWeight_MustBePositive(float weight)
    {
        var message = WireBuffer.Of([.. new byte[4 * Digits.Dim], .. BitConverter.GetBytes(weight)]);

        Assert.Throws<CodecException>(() => ExperimentSetup.Load(Digits.Of("sgp")).Gossip.Inspect(message, new(1, 0, 0, default)));
    }

    [Fact]
    public void ACycleOfMatrices_EqualsTheSequenceWithTheSameWeights()
    {
        var sequence = Graph("sequence", "0,0,1\n0,0,2\n0,3,4\n2,1,0\n2,2,3\n2,4,5\n2,5,0\n");
        var period = ExperimentSetup.Load(Digits.Of("sgp", sequence)).Mixing!.Period;
        var w = new float[3 * 36];
        foreach (var (p, i, edge) in from p in Enumerable.Range(0, 3) from i in Enumerable.Range(0, 6) from edge in period[p].Row(i) select (p, i, edge))
            w[(36 * p) + (6 * i) + edge.From] = edge.Weight;

        Assert.Equal([1 / 3f, 1 / 3f, 1 / 3f, 0, 0, 0], Enumerable.Range(0, 6).Select(i => w[6 * i]));
        Assert.Equal(0, period[1].Messages);
        Assert.Equal(Nodes("sgp", sequence), Nodes("sgp", Matrices(w, 3, 6, 6)));
    }

    [Theory]
    [InlineData("sgp")]
    [InlineData("gradient_tracking")]
    public void NodesThatGoOffline_AreReplayedByTheirTrace_AndPlannedExactly(string algorithm)
    {
        var graph = Graph("edges", algorithm == "sgp" ? Unbalanced : Ring);
        var run = Run(algorithm, [graph, .. _offline]);
        var replay = Run(algorithm, graph, "rounds=12", $"participation={{ kind: trace, path: {Path.Combine(run.Directory, "participation.npz")} }}");
        var plan = RunPlan.Of(run.Setup!);

        Assert.Contains(run.Records, record => record.Participants < 3);
        Assert.Equal(run.Records.Select(record => record.StateHash), replay.Records.Select(record => record.StateHash));
        Assert.Equal(
            (run.Records.Sum(record => record.BytesUp), run.Records.Average(record => record.Participants), run.Records[^1].SimulatedSeconds),
            (plan.TotalUp, plan.Participants, plan.Time!.Seconds));
    }

    [Fact]
    public void OnAnEmptyGraph_ARobustNodeKeepsItsModel_UnlessItsRuleNeedsNeighbours()
    {
        string[] sets = [Graph("sequence", "1,0,1\n1,1,2\n1,2,3\n1,3,4\n1,4,5\n", isDirected: false), "rounds=1"];

        Assert.Equal(Nodes("dfedavg", sets), Nodes("dfedavg", [.. sets, "aggregation={ kind: trimmed_mean, trim: 0.4 }"]));
        var krum = Digits.Of("dfedavg", [.. sets, "aggregation={ kind: krum, attackers: 1 }"]);
        Assert.StartsWith(
            "aggregation: this rule needs at least 5 models at every node, but node 0 has 1, including its own, in W[0];",
            Assert.Throws<InputException>(() => ExperimentSetup.Load(krum)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void TheSpectralGap_IsThatOfTheCycle_AndMissingForUnbalancedRows()
    {
        // Averaging the two halves of a ring of six in turn has λ = 1/2, and the cycle has an empty graph between them.
        Assert.Equal(0.5 / 3, GapOf(Graph("sequence", Halves, isDirected: false))!.Value, tolerance: 1e-6);
        Assert.Null(GapOf(Graph("edges", Unbalanced)));

        static double? GapOf(string graph) => Heterogeneity.SpectralGap(ExperimentSetup.Load(Digits.Of("sgp", graph)));
    }

    [Fact]
    public void ParallelismAndAnInterrupt_ChangeNothing() =>
        Interruption.AssertSameRounds(Digits.In(_folder.Path, "sgp", [Graph("edges", Unbalanced), .. _offline]), after: 7);

    [Fact]
    public void IfNoNodeReturns_TheRunFails()
    {
        var trace = _folder.Write("online.csv", "client,from_s,to_s\n" + string.Concat(Enumerable.Range(0, 6).Select(node => $"{node},0,1.5\n")));

        var failure = Assert.Throws<StarlingException>(() => Run(
            "dfedavg", "devices={ kind: durations, seconds: [1, 1, 1, 1, 1, 1] }", $"availability={{ kind: trace, path: {trace} }}"));

        Assert.StartsWith("No client is available after 2 s, so round 3 cannot start.", failure.Message);
    }

    [Fact]
    public void ASelfLoop_IsIgnoredWithANote()
    {
        var setup = ExperimentSetup.Load(Digits.Of("sgp", Graph("edges", Ring + "2,2\n", true)));

        Assert.Contains(setup.Notes, note => note.Contains("Self-loops are ignored (1)"));
    }

    [Theory]
    [InlineData("dfedavg", "edges", Unbalanced, true, "dfedavg needs weights that sum to 1 at every receiver, but row 0 of W sums to 0.75; use the algorithm sgp")]
    [InlineData("dfedavg", "sequence", Halves, true, "row 0 of W[0] sums to 0.5")]
    [InlineData("choco_sgd", "sequence", Halves, false, "choco_sgd needs the same graph in every round, but this is a cycle of 3 graphs")]
    [InlineData("fedavg", "sequence", Halves, false, "a random walk needs the same graph in every round")]
    [InlineData("fedavg", "edges", Ring, true, "topology.directed: walk needs edges that go both ways")]
    [InlineData("ad_psgd", "edges", Ring, true, "topology.directed: ad_psgd needs edges that go both ways")]
    [InlineData("sgp", "edges", "0,1\n1,2\n2,3\n3,4\n4,5\n", true, "there is no path from node 1 to node 0")]
    [InlineData("sgp", "sequence", "0,0,1\n1,1,2\n0,3,4\n1,4,5\n", false, "the union of the 2 graphs is not connected: there is no path from node 0 to node 3")]
    [InlineData("sgp", "sequence", Ring, false, "graph.csv:1: an edge must be a graph number and two node IDs")]
    [InlineData("sgp", "sequence", "0,0,1\n0,1,6\n", false, "graph.csv:2: there is no node 6")]
    [InlineData("sgp", "sequence", "2000000000,0,1\n0,2,3\n0,4,5\n", false, "graph.csv:1: the graph number is 2000000000")]
    public void AGraphThatDoesNotFit_IsRejected(string algorithm, string kind, string edges, bool isDirected, string fault)
    {
        string[] sets = [Graph(kind, edges, isDirected), algorithm == "fedavg" ? "participation={ kind: walk }" : "seed=7"];

        Assert.Contains(fault, Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of(algorithm, sets))).Message);
    }

    [Fact]
    public void AMatrixOfACycle_NeedsColumnsThatSumTo1()
    {
        var w = new float[2 * 36];
        for (var i = 0; i < 6; i++)
            (w[7 * i], w[36 + (7 * i)]) = (1, i == 4 ? 0.5f : 1);

        var failure = Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("sgp", Matrices(w, 2, 6, 6))));

        Assert.Contains("Column 4 of W[1] sums to 0.5", failure.Message);
    }

    private static void AssertClose(float[] expected, float[] actual) =>
        Assert.InRange(expected.Zip(actual, (a, b) => Math.Abs(a - b)).Max(), 0, 2e-7);

    private static float[] Nodes(string algorithm, params string[] sets)
    {
        var loop = new RoundLoop(ExperimentSetup.Load(Digits.Of(algorithm, sets)));
        loop.Run(new MemoryLedger(), _ => { }, CancellationToken.None);
        return [.. loop.Rounds.Models.NodeModels.SelectMany(model => model.ToArray())];
    }

    private string Graph(string kind, string edges, bool isDirected = true) =>
        $"topology={{ kind: {kind}, path: {_folder.Write("graph.csv", edges)}, directed: {isDirected} }}";

    private string Matrices(float[] w, params long[] shape)
    {
        using var npz = new NpzWriter(_folder["W.npz"]);
        npz.Add<float>("W", shape, w);
        npz.Complete();
        return $"topology={{ kind: matrix, path: {_folder["W.npz"]} }}";
    }

    private Recorder Run(string algorithm, params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, algorithm, sets));
        return recorder;
    }
}
