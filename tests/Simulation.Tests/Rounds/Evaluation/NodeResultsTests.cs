namespace Starling.Simulation.Tests.Rounds.Evaluation;

/// <summary>Compares the results of single nodes, graph.npz and the measures of heterogeneity with NumPy.</summary>
public sealed class NodeResultsTests : IDisposable
{
    private const string PerNode = "evaluation.per_node=true";
    private const string Trajectory = "output.trajectory=true";

    // Defines the run's files, its samples, and softmax regression.
    private const string Prelude =
        """
        import csv, json
        def read(name): return np.loadtxt(name, ndmin=2)
        x, y, owner = read('train.txt')[:, 2:], read('train.txt')[:, 1].astype(int), read('train.txt')[:, 0]
        test_x, test_y = read('test.txt')[:, 2:], read('test.txt')[:, 1].astype(int)
        params, graph, arrays = np.load('trajectory.npz')['params'].astype(float), np.load('graph.npz'), np.load('evaluation.npz')
        def column(name, file='metrics.csv'): return np.array([float(row[name] or 'nan') for row in csv.DictReader(open(file))])
        w = np.zeros((graph['graph'].max() + 1, 6, 6))
        w[graph['graph'], graph['receiver'], graph['sender']] = graph['weight']
        def logits(p, x): return x @ p[..., :640].reshape(*p.shape[:-1], 10, 64).swapaxes(-1, -2) + p[..., None, 640:]
        def softmax(z): return np.exp(z) / np.exp(z).sum(-1, keepdims=True)
        def gradient(p, i):
            error = (softmax(logits(p, x[owner == i])) - np.eye(10)[y[owner == i]]) / (owner == i).sum()
            return np.concatenate([(error.T @ x[owner == i]).ravel(), error.sum(0)])
        def check(one, other): np.testing.assert_allclose(one, other, rtol=1e-4, atol=1e-6)

        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [NumPyFact]
    public void TheArraysAndColumns_AreThoseOfTheTrajectory_AlsoBesideOtherOutputs()
    {
        var run = Run("topology={ kind: star, placement: leaves }", "evaluation.per_client=true", "evaluation.metrics=[f1]", "attack={ kind: label_flip, clients: [2] }");

        Check(run,
            """
            z = logits(params, test_x)
            z[:, 2] = np.nan
            loss = -np.log(softmax(z)[..., np.arange(len(test_y)), test_y]).mean(-1)
            correct = (z.argmax(-1) == test_y) + 0 * loss[..., None]
            check(arrays['node_loss'], loss)
            check(arrays['node_accuracy'], correct.mean(-1))
            check(arrays['node_recall'], np.stack([correct[..., test_y == c].mean(-1) for c in range(10)], -1))
            check(column('mean_node_loss'), np.nanmean(loss, 1))
            check(column('min_node_accuracy'), np.nanmin(correct.mean(-1), 1))
            check(column('max_node_accuracy'), np.nanmax(correct.mean(-1), 1))
            check(column('degree', 'clients.csv'), [1, 1, 1, 1, 1, 5])
            assert arrays['client_accuracy'].shape == (5, 5) and arrays['confusion'].sum() == 5 * len(test_y)
            assert open('clients.csv').readline().endswith(',degree,node_accuracy\n')
            """);
    }

    [NumPyFact]
    public void WithoutClasses_TheNodesHaveALoss()
    {
        var path = _folder.Write("rows.csv", "a,b,label\n" + string.Concat(Enumerable.Range(0, 60).Select(i => $"{i % 3},{i % 2},{i % 7}\n")));

        var run = Run("model.loss=half_squared_error", $"data={{ source: csv, path: '{path}', test_path: '{_folder.Write("test.csv", "a,b,label\n1,1,3\n2,0,5\n")}', clients: 6 }}", "data.normalise=false");

        Check(run,
            """
            loss = ((params[..., :2] @ test_x.T + params[..., 2:] - test_y) ** 2).mean(-1) / 2
            check(arrays['node_loss'], loss)
            check(column('mean_node_loss'), loss.mean(1))
            assert sorted(arrays) == ['node_loss', 'rounds'] and 'min_node' not in open('metrics.csv').readline()
            """);
    }

    [NumPyFact]
    public void TheMatricesOfTheFile_ReproduceTheTrajectory_AndBothMeasuresEqualTheirFormulas()
    {
        (string Graph, string Objective)[] cases = [("grid, placement: mixed", "uniform"), ("one-peer-exponential, placement: random", "samples")];
        foreach (var (graph, objective) in cases)
        {
            var run = Run(
                "algorithm={ name: dfedavg, gossip_steps: 2 }", $"topology={{ kind: {graph} }}", "local={ steps: 1, batch_size: full, learning_rate: 0.5 }",
                "model.init=zeros", $"evaluation.objective={objective}", "evaluation.metrics=[gradient_dissimilarity]");

            Check(run,
                $"""
                rounds = [w[(2 * t + 1) % len(w)] @ w[2 * t % len(w)] for t in range(5)]
                p = np.zeros((6, 650))
                sizes = np.bincount(owner.astype(int))
                shares = sizes / sizes.sum() if '{objective}' == 'samples' else np.full(6, 1 / 6)
                for t in range(5):
                    p = rounds[t] @ (p - 0.5 * np.array([gradient(p[i], i) for i in range(6)]))
                    check(params[t], p)
                    g = np.array([gradient(p.mean(0), i) for i in range(6)])
                    check(column('gradient_dissimilarity')[t], shares @ ((g - shares @ g) ** 2).sum(1))
                labels = np.array([np.bincount(y[owner == i], minlength=10) / sizes[i] for i in range(6)])
                distance = np.mean([abs(product @ labels - labels.mean(0)).sum(1) / 2 for product in rounds[:len(w)]])
                check(json.load(open('manifest.json'))['neighbourhood_distance'], distance)
                assert sizes.max() > 1.2 * sizes.min()
                """);
        }
    }

    [Integration]
    [Theory]
    [InlineData("participation={ kind: uniform, count: 4 }")]
    [InlineData("devices={ kind: constant, per_sample: 1ms }", "availability={ kind: on-off, on: 300ms, off: 200ms }")]
    [InlineData("aggregation={ kind: median }", "evaluation.node_samples=5", "evaluation.personalised=true", "evaluation.client_test_fraction=0.2")]
    public void AResumedRun_HasTheSameResults(params string[] sets) =>
        Interruption.AssertSameRounds(Digits.In(_folder.Path, "dfedsam", [PerNode, "topology.placement=clustered", .. sets]), after: 2);

    [Integration]
    [Fact]
    public void AGlobalModel_IsScoredByItsTestMetrics_ButNodesWithoutTheKeyAreNot()
    {
        string? Choose(string measure, string algorithm, params string[] sets)
        {
            string[] columns = [.. RunMetrics.Plan(ExperimentSetup.Load(Digits.Of(algorithm, sets))).Columns];
            return Measure.Parse(measure).ErrorFor("a", columns) ?? Measure.Parse(measure).ChooseColumn(columns.Contains);
        }

        Assert.Equal("test_accuracy", Choose("min_node_accuracy", "fedavg"));
        Assert.Equal("test_loss", Choose("mean_node_loss", "fedavg", PerNode));
        Assert.Equal("min_node_accuracy", Choose("min_node_accuracy", "dfedsam", PerNode));
        Assert.EndsWith("--set evaluation.per_node=true.", Choose("mean_node_loss", "dfedsam"));
        Assert.False(Measure.Parse("mean_node_loss").IsMaximised);
    }

    [Fact]
    public void WithoutTheKey_APlugInMayStillLogTheNames()
    {
        Assert.True(new LoggedColumns(ExperimentSetup.Load(Digits.Of("dfedsam"))).IsLogged("min_node_accuracy"));
        Assert.False(new LoggedColumns(ExperimentSetup.Load(Digits.Of("dfedsam", PerNode))).IsLogged("min_node_accuracy"));
        Assert.Equal(new Measure("min_node_accuracy", "min node accuracy", IsShare: false), Measure.Parse("min_node_accuracy:min"));
    }

    private static void Check(Recorder run, string script)
    {
        var data = run.Setup!.Data;
        var clients = Enumerable.Range(0, Digits.Clients);
        WriteSamples("train.txt", data.Train, clients.SelectMany(client => data.Partition.Samples(client).ToArray().Select(row => (client, row))));
        WriteSamples("test.txt", data.Test!, Enumerable.Range(0, data.Test!.Count).Select(row => (0, row)));

        Assert.Equal("equal", NumPy.Run(run.Directory, $"{Prelude}{script}\nprint('equal')"));

        void WriteSamples(string name, Dataset samples, IEnumerable<(int Client, int Row)> rows) =>
            File.WriteAllLines(Path.Combine(run.Directory, name), rows.Select(sample =>
            {
                var features = new float[samples.Features];
                samples.Gather([sample.Row], features);
                return $"{sample.Client} {samples.AnswerOf(sample.Row).Target} {string.Join(' ', features)}";
            }));
    }

    private Recorder Run(params string[] sets)
    {
        var run = new Recorder();
        run.Run(Digits.In(_folder.Path, "dfedsam", [PerNode, Trajectory, .. sets]));
        return run;
    }
}
