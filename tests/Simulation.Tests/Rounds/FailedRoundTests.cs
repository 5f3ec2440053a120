namespace Starling.Simulation.Tests.Rounds;

[Integration]
public sealed class FailedRoundTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private string? _failingStep;
    private int _round;

    public void Dispose() => _folder.Dispose();

    // Only round 1 has a checkpoint of its own. After an evaluation has failed, the engine is a round ahead of the record.
    [Theory]
    [InlineData("client", 3)]
    [InlineData("server", 3)]
    [InlineData("evaluation", 1)]
    public void AnExceptionInRound4_KeepsTheRoundsThatCanBeSaved(string step, int saved)
    {
        var experiment = Load();
        var expected = Run(experiment, new()).FinalHash;
        var failed = new Recorder();
        _failingStep = step;
        Assert.Throws<TimeoutException>(() => Run(experiment, failed));
        Assert.Equal("interrupted", Manifest.Read(new RunFolder(failed.Directory).Manifest).Status);
        _failingStep = null;
        var resumed = new Recorder();

        var result = Simulator.Resume(failed.Directory, resumed, CancellationToken.None, catalogue: experiment.Catalogue);

        Assert.Equal(saved, resumed.RoundsDone);
        Assert.Equal(expected, result.FinalHash);
    }

    [Fact]
    public void AnEngineThatFailsAfterTheServersStep_MustNotBeSaved()
    {
        var setup = ExperimentSetup.Load(Digits.Of("fedavg"));
        var workers = new Workers(1, setup.Architecture, setup.Data.Train);
        var engine = new SynchronousEngine(setup, workers, new FailingCommit(new ClientThreads(setup, workers)));

        Assert.Throws<TimeoutException>(() => engine.Run(1, CancellationToken.None));

        Assert.False(engine.IsConsistent);
    }

    private static RunResult Run(Experiment experiment, Recorder recorder) =>
        new Simulator(TimeProvider.System).RunRead(experiment, recorder, CancellationToken.None);

    private Experiment Load()
    {
        var algorithm = Extending.OwnStart.Entry with { Create = (_, setup) => FederatedRuntime.Of(new Failing(this), setup) };
        var column = TestMetrics.F1.Columns[0] with { Value = _ => Enter("evaluation", _round) };
        var catalogue = Catalogue.BuiltIn with { Algorithms = [algorithm], Metrics = [new("f1", "Fails.", OfClasses: true, column)] };
        var file = _folder.Write("failing.yaml", """
            rounds: 5
            parallelism: 1
            data: { source: digits, clients: 3, train_samples: 60 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
            algorithm: { name: own_start }
            evaluation: { every: 1, metrics: [f1] }
            output: { checkpoint_seconds: 1000 }
            """);
        return ExperimentFile.Load(file, [$"output.directory={_folder.Path}"], catalogue);
    }

    private int Enter(string step, int round)
    {
        _round = round;
        return step == _failingStep && round == 4 ? throw new TimeoutException() : round;
    }

    private sealed class Failing(FailedRoundTests test)
        : IFederatedAlgorithm<ModelState, Extending.OwnStart.Client, ModelMessage, DeltaMessage, WeightedSum>
    {
        private readonly Extending.OwnStart _inner = new(0.5, Weighting.Samples);

        public ModelState Init(Problem problem) => _inner.Init(problem);

        public Extending.OwnStart.Client InitClient(Problem problem, int client) => _inner.InitClient(problem, client);

        public ModelMessage Broadcast(ModelState server, RoundContext ctx) => _inner.Broadcast(server, ctx);

        public (Extending.OwnStart.Client State, DeltaMessage Message) Local(
            Extending.OwnStart.Client state, ModelMessage down, IObjective f, LocalContext ctx)
        {
            test.Enter(ctx.Client == 1 ? "client" : "another client", ctx.Round);
            return _inner.Local(state, down, f, ctx);
        }

        public WeightedSum Contribute(Upload<DeltaMessage> upload, RoundContext ctx) => _inner.Contribute(upload, ctx);

        public ModelState Finish(ModelState server, WeightedSum sum, RoundContext ctx)
        {
            test.Enter("server", ctx.Round);
            return _inner.Finish(server, sum, ctx);
        }

        public Vector Model(ModelState server) => server.X;
    }

    private sealed class FailingCommit(IExecutor inner) : IExecutor
    {
        public ValueTask<RoundWork> Execute(RoundTask task, CancellationToken cancellation) => inner.Execute(task, cancellation);

        public void Commit() => throw new TimeoutException();

        public object? StateOf(int client) => inner.StateOf(client);

        public Vector ModelOf(int node) => inner.ModelOf(node);
    }
}
