using Starling.Simulation.Tests.Generated;
using Starling.Simulation.Tests.TorchModules;

namespace Starling.Simulation.Tests.Rounds;

/// <summary>Nodes keep the state of <c>local.optimizer</c> between rounds.</summary>
public sealed class NodeOptimizerTests : IDisposable
{
    private const string Kept = "local.optimizer={ kind: momentum, keep_state: true }";
    private const string Sampled = "participation={ kind: uniform, count: 5 }";
    private const double Rate = 0.05, Momentum = 0.9, Rho = 0.01, ConsensusStep = 0.3;
    private const int Rounds = 12, Nodes = 8, Dim = Samples.Classes * Samples.Pixels;

    private readonly Workbench _bench = new();
    private readonly TempFolder _folder = new();

    public void Dispose()
    {
        _bench.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("dfedavg")]
    [InlineData("dfedavg", Sampled)]
    [InlineData("dfedsam", "algorithm.gossip_steps=2")]
    [InlineData("dfedsam", "algorithm.gossip_steps=2", "algorithm.order=combine_then_adapt")]
    [InlineData("dpsgd")]
    [InlineData("choco_sgd")]
    public void Nodes_FollowAPlainLoop(string algorithm, params string[] sets)
    {
        string[] problem = ["model={ kind: linear, bias: false }", "local.steps=1", "local.batch_size=full", $"rounds={Rounds}", Kept];
        var setup = _bench.TryLoad(new(AlgorithmCatalogue.All.Named(algorithm), [.. problem, .. sets]))!;
        var run = new SteppedRun(setup);
        var loop = new PlainLoop(setup, run.NodeModels);

        run.Advance(Rounds);
        for (var round = 1; round <= Rounds; round++)
            loop.RunRound(round);

        Assert.Equal(loop.X.SelectMany(x => x), run.NodeModels.SelectMany(x => x), (a, b) => Math.Abs(a - b) < 1e-6);
    }

    // On the complete graph, nodes with equal models take the steps of FedAvg's clients, whose kept state other tests check.
    [Theory]
    [InlineData("model={ kind: mlp, hidden: [8], parts: { personal: 1 } }")]
    [InlineData("aggregation={ kind: median }")]
    public void OnTheCompleteGraph_NodesFollowTheClientsOfFedAvg(string set)
    {
        string[] sets = [Kept, "local.batch_size=full", set];

        var nodes = Train("dfedavg", [.. sets, "topology.kind=complete"]);
        var clients = Train("fedavg", [.. sets, "algorithm.weighting=uniform"]);
        var reset = Train("dfedavg", [.. sets, "topology.kind=complete", "local.optimizer.keep_state=false"]);

        Assert.Equal(ReadSharedModel(clients), ReadSharedModel(nodes), (a, b) => Math.Abs(a - b) < 1e-5);
        Assert.NotEqual(ReadSharedModel(clients), ReadSharedModel(reset), (a, b) => Math.Abs(a - b) < 1e-3);

        static IEnumerable<float> ReadSharedModel(Recorder run) => new Run(run.Directory).Model[0].Data.ToArray();
    }

    [Slow]
    [Fact]
    public void WithBatchNorm_NodesFollowTheClientsOfFedAvg()
    {
        var kind = TestModule.CreateKind(() => TestModule.CreateCnn());
        string[] nodes = ["algorithm={ name: dfedavg }", "topology.kind=complete"];

        var expected = ComputeLoss(Kept, "algorithm={ name: fedavg, weighting: uniform }");

        Assert.Equal(expected, ComputeLoss([Kept, .. nodes]), 1e-5);
        Assert.NotEqual(expected, ComputeLoss(["local.optimizer.kind=momentum", .. nodes]), 1e-2);

        double ComputeLoss(params string[] sets) =>
            TestModule.Parse(kind, _folder, ["participation={ kind: full }", "local.batch_size=full", .. sets]).Run().Rounds[^1].TestLoss!.Value;
    }

    [Theory]
    [InlineData("dpsgd")]
    [InlineData("choco_sgd")]
    public void SchedulesByStepAndGroups_SetTheRate(string algorithm)
    {
        const string Schedule = "local.schedule={ kind: exponential, gamma: 0.5 }";
        string[] sets = [Kept, "local.steps=1"];

        var byRound = Train(algorithm, [.. sets, Schedule]);
        var byStep = Train(algorithm, [.. sets, Schedule, "local.schedule.clock=step"]);
        var doubled = Train(algorithm, [.. sets, "local.learning_rate=0.1"]);
        var grouped = Train(algorithm, [.. sets, "local.groups=[{ on: \"*\", rate_factor: 2 }]"]);
        var twoSteps = Train(algorithm, Kept, Schedule);
        var twoStepsByStep = Train(algorithm, Kept, Schedule, "local.schedule.clock=step");

        Assert.Equal(byRound.Records[^1].StateHash, byStep.Records[^1].StateHash);
        Assert.Equal(doubled.Records[^1].TrainLoss!.Value, grouped.Records[^1].TrainLoss!.Value, 1e-6);
        Assert.True(twoStepsByStep.Records[^1].TrainLoss > twoSteps.Records[^1].TrainLoss + 0.01);
    }

    [Fact]
    public void TheState_SurvivesAResume_AndSpilling()
    {
        string[] sets = ["local.optimizer={ kind: adam, keep_state: true }", .. Digits.FourClients];

        Interruption.AssertSameRounds(Digits.In(_folder.Path, "dfedsam", sets), after: 2);

        // The six states take 2.7 MB.
        string[] large = [.. sets, "model={ kind: mlp, hidden: [500] }"];
        Assert.Equal(Train("dfedsam", large).Records[^1].StateHash, Train("dfedsam", [.. large, "max_memory=1MB"]).Records[^1].StateHash);
    }

    [Fact]
    public void TheState_IsCounted_AndNeverSent()
    {
        var (plain, kept) = (Train("dfedavg"), Train("dfedavg", Kept));

        Assert.Equal(sizeof(float) * Digits.Dim, kept.Setup!.Runtime.EstimateClientState() - plain.Setup!.Runtime.EstimateClientState());
        Assert.Equal(plain.Records[^1].BytesUp, kept.Records[^1].BytesUp);
    }

    private Recorder Train(string algorithm, params string[] sets)
    {
        var run = new Recorder();
        run.Run(Digits.In(_folder.Path, algorithm, sets));
        return run;
    }

    /// <summary>The four algorithms with one step of heavy-ball momentum on a ring, in double precision.</summary>
    private sealed class PlainLoop(RunSetup setup, double[][] start)
    {
        private readonly double[][] _momenta = [.. start.Select(_ => new double[Dim])];
        private readonly double[][] _copies = [.. start.Select(_ => new double[Dim])];
        private int[] _present = [];

        public double[][] X { get; private set; } = start;

        public void RunRound(int round)
        {
            _present = setup.Participation.Participants(round);
            X = (setup.Experiment.Algorithm.Name, setup.Experiment.Algorithm.Options["order"]) switch
            {
                ("dfedavg", _) => Mix(Train(X)),
                ("dfedsam", "adapt_then_combine") => Mix(Mix(Train(X))),
                ("dfedsam", _) => Train(Mix(Mix(X))),
                ("dpsgd", _) => Add(Mix(X), 1, Add(Train(X), -1, X)),
                _ => ExchangeCompressed(Train(X)),
            };
        }

        private static double[] Add(double[] a, double factor, double[] b) => [.. a.Zip(b, (x, y) => x + (factor * y))];

        private static double[][] Add(double[][] a, double factor, double[][] b) => [.. a.Zip(b, (x, y) => Add(x, factor, y))];

        private double[][] ExchangeCompressed(double[][] x)
        {
            foreach (var (node, change) in Add(x, -1, _copies).Index())
            {
                foreach (var (i, value) in change.Index().OrderByDescending(one => Math.Abs(one.Item)).Take(Dim / 4))
                    _copies[node][i] += value;
            }

            return Add(x, ConsensusStep, Add(Mix(_copies), -1, _copies));
        }

        private double[][] Mix(double[][] x) => [.. x.Select((own, node) =>
        {
            int[] neighbours = _present.Contains(node) ? [(node + 1) % Nodes, (node + Nodes - 1) % Nodes] : [];
            return neighbours.Intersect(_present).Aggregate(own, (sum, other) => Add(sum, 1.0 / 3, Add(x[other], -1, own)));
        })];

        private double[][] Train(double[][] x) => [.. x.Select((own, node) => _present.Contains(node) ? TakeStep(own, node) : own)];

        private double[] TakeStep(double[] x, int node)
        {
            var gradient = ComputeGradient(x, node);
            if (setup.Experiment.Algorithm.Name == "dfedsam")
                gradient = ComputeGradient(Add(x, Rho / SteppedRun.Norm(gradient), gradient), node);
            _momenta[node] = Add(gradient, Momentum, _momenta[node]);
            return Add(x, -Rate, _momenta[node]);
        }

        private double[] ComputeGradient(double[] w, int node)
        {
            var rows = setup.Data.Partition.Samples(node).ToArray();
            var gradient = new double[Dim];
            foreach (var (x, label) in rows.Select(row => Samples.Train[row]))
            {
                var logits = Samples.Multiply(w, x);
                var residual = Array.ConvertAll(logits, logit => Math.Exp(logit - Samples.LogSumExp(logits)));
                residual[label] -= 1;
                for (var i = 0; i < Dim; i++)
                    gradient[i] += residual[i / Samples.Pixels] * x[i % Samples.Pixels] / rows.Length;
            }

            return gradient;
        }
    }
}
