using Starling.Training.Natives;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using F = TorchSharp.torch.nn.functional;

namespace Starling.Simulation.Tests.TorchModules;

[Integration]
public sealed class ModuleTrainingTests : IDisposable
{
    private static readonly ModelKind _cnn = TestModule.CreateKind(() => TestModule.CreateCnn(dropout: 0.3));

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("cnn")]
    [InlineData("lstm")]
    [InlineData("custom loss")]
    public void FedAvg_EqualsAPlainLoop_AndReportsTheMetricsOfTheLoadedModule(string name)
    {
        Func<Module<Tensor, Tensor>> create = name == "lstm" ? CreateLstm : () => TestModule.CreateCnn();
        Func<Tensor, Tensor, Tensor>? loss = name == "custom loss" ? (y, labels) => CrossEntropy(y, labels).square() : null;
        var experiment = Parse(TestModule.CreateKind(create, loss), "local.batch_size=full", "seed=5");

        var run = experiment.Run();

        var data = ExperimentSetup.Load(experiment).Data;
        using var expected = TorchGenerator.RunSeeded(5, CPU, create);
        TrainPlainly(expected, data, loss ?? CrossEntropy);
        using var trained = Load(create, run);
        Assert.All(expected.state_dict(), entry => Assert.InRange(MeasureDistance(entry.Value, trained.state_dict()[entry.Key]), 0, 1e-6));
        AssertMetrics(run, trained, data.Test!, loss ?? CrossEntropy);
    }

    [Fact]
    public void ARunWithinNoGrad_EqualsAPlainLoop()
    {
        TorchRuntime.Prepare();
        using var quiet = no_grad();

        FedAvg_EqualsAPlainLoop_AndReportsTheMetricsOfTheLoadedModule("custom loss");
    }

    [Theory]
    [ClassData(typeof(CoreAlgorithms))]
    public void WithBatchNormAndDropout_ThreadsChangeNothing_AndEvaluationHasNoDropout(string algorithm)
    {
        string[] sets = algorithm switch
        {
            "dfedsam" => ["topology.kind=ring"],
            "onebit_adam" => ["local.steps=1", "algorithm.warmup_rounds=2", "local.learning_rate=0.001"],
            "econtrol" => ["local.steps=1", "compression.up={ kind: top_k, fraction: 0.1 }"],
            _ => [],
        };
        var experiment = Parse(_cnn, [$"algorithm.name={algorithm}", "parallelism=1", .. sets]);

        var run = experiment.Run();

        Assert.Equal(run.FinalHash, (experiment with { Parallelism = 4 }).Run().FinalHash);
        using var trained = Load(() => TestModule.CreateCnn(dropout: 0.3), run);
        AssertMetrics(run, trained, ExperimentSetup.Load(experiment).Data.Test!, CrossEntropy);
    }

    [Fact]
    public void Dropout_HasANewMaskInEachStep_AndLeavesTheHostsGeneratorAlone()
    {
        List<string> masks = [];
        var kind = TestModule.CreateKind(() =>
        {
            var dropout = Dropout(0.5);
            var module = TestModule.CreateLinear(y =>
            {
                if (dropout.training)
                    masks.Add(string.Concat(dropout.call(ones(64)).data<float>()));
                return y;
            });
            module.register_module("dropout", dropout);
            return module;
        });

        Parse(kind, "parallelism=1", "local.batch_size=full").Run();

        // The trial has one more.
        Assert.Equal((3 * 4 * 2) + 1, masks.Distinct().Count());
        Assert.False(TorchGenerator.RunTrial(() => TorchGenerator.RunSeeded(7, CPU, () => rand(1))).IsRandom);
    }

    // This stands for TorchSharp reading a Scalar that the collection has freed.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void APassThatAGarbageCollectionSpoils_IsRepeated(bool throws)
    {
        var steps = 0;
        var kind = TestModule.CreateKind(() =>
        {
            var cnn = TestModule.CreateCnn(dropout: 0.3);
            return new TestModule(x => Spoil(cnn.call(x)), cnn);
        });

        var spoilt = Parse(kind, "parallelism=1").Run();

        Assert.Equal(Parse(_cnn).Run().FinalHash, spoilt.FinalHash);
        Assert.True(steps >= 3);

        Tensor Spoil(Tensor y)
        {
            if (y.shape[0] != 32 || ++steps != 3)
                return y;
            GC.Collect(0);
            return throws ? y.view(7, 7) : y.Times(2);
        }
    }

    [Fact]
    public void AResumedRun_EndsInTheHashOfAWholeOne()
    {
        var shorter = Parse(_cnn, "rounds=1");

        var resumed = Simulator.Resume(shorter.Run().Folder, new Recorder(), CancellationToken.None, catalogue: shorter.Catalogue, rounds: 3);

        Assert.Equal(Parse(_cnn).Run().FinalHash, resumed.FinalHash);
    }

    [Fact]
    public void FrozenBuffersAndParameters_KeepTheirValues_AndPersonalBuffersAreNotSent()
    {
        var kind = TestModule.CreateKind(() =>
        {
            var module = TestModule.CreateCnn();
            module.get_parameter("1.weight")!.requires_grad = false;
            return module;
        });
        var experiment = Parse(kind, "model.buffers.kind=frozen", "data.clients=1", "local.batch_size=full", "local.steps=1", "rounds=1");

        using var frozen = Load(() => TestModule.CreateCnn(), experiment.Run());

        using var initial = TorchGenerator.RunSeeded(experiment.Seed, CPU, () => TestModule.CreateCnn());
        var (x, labels) = Gather(ExperimentSetup.Load(experiment).Data.Train, [.. Enumerable.Range(0, 160)]);
        initial.eval();
        CrossEntropy(initial.call(x), labels).mean().backward();
        Assert.InRange(MeasureDistance(initial.get_parameter("1.bias")!.grad!.Times(-0.05f), frozen.state_dict()["1.bias"]), 0, 1e-6);
        Assert.All(["1.weight", "1.running_var"], name => Assert.Equal(0, MeasureDistance(ones(4), frozen.state_dict()[name])));
        Assert.Equal(4 * 4 * (36 + 8 + 650), Parse(_cnn, "model.buffers.kind=personal", "evaluation.client_test_fraction=0.2").Run().Rounds[0].BytesUp);
    }

    [Fact]
    public void AConstantBuffer_IsSavedButNotSent_AndComesFromTheInitialFile()
    {
        var first = Parse(TestModule.CreateKind(Create), "seed=1").Run();
        var experiment = Parse(TestModule.CreateKind(Create), "seed=2", $"model.init={{ path: {first.Folder}/model.safetensors }}");

        var second = experiment.Run();

        Assert.Equal(4 * 4 * 650, first.Rounds[0].BytesUp);
        using var before = TorchGenerator.RunSeeded(1, CPU, Create);
        using var after = Load(Create, second);
        Assert.Equal(0, MeasureDistance(before.get_buffer("buffer")!, after.get_buffer("buffer")!));
        AssertMetrics(second, after, ExperimentSetup.Load(experiment).Data.Test!, CrossEntropy);

        static Module<Tensor, Tensor> Create() => TestModule.CreateWithBuffer(randperm(10), (y, order) => y.index_select(1, order));
    }

    [Fact]
    public void ALayerWithTwoNames_IsSentOnce_AndLoads()
    {
        var experiment = Parse(TestModule.CreateKind(Create));

        var run = experiment.Run();

        Assert.Equal(4 * 4 * (650 + 110), run.Rounds[0].BytesUp);
        AssertMetrics(run, Load(Create, run), ExperimentSetup.Load(experiment).Data.Test!, CrossEntropy);

        static Module<Tensor, Tensor> Create()
        {
            var (first, shared) = (Linear(64, 10), Linear(10, 10));
            return new TestModule(x => shared.call(shared.call(first.call(x.flatten(1)))), first, shared, shared);
        }
    }

    [Fact]
    public void LoadWeights_OfAnotherModule_NamesTheTensor()
    {
        var run = Parse(TestModule.CreateKind(() => TestModule.CreateLinear(y => y))).Run();

        Assert.Contains("'0.weight' has shape (10, 64), but the module's has (3, 64)", Reject(() => TestModule.CreateLinear(y => y, outputs: 3)));
        Assert.Contains("the file has no '1.weight'", Reject(() => TestModule.CreateCnn()));
        Assert.Contains("the module has no '0.bias'", Reject(() => Sequential(Linear(64, 10, hasBias: false))));

        string Reject(Func<Module<Tensor, Tensor>> create) => Assert.Throws<InputException>(() => Load(create, run)).Message;
    }

    [Fact]
    public void ANetwork_DisposesOfItsModule()
    {
        List<Tensor> buffers = [];
        var kind = TestModule.CreateKind(() =>
        {
            buffers.Add(ones(10));
            return TestModule.CreateWithBuffer(buffers[^1], (y, scale) => y * scale);
        });
        var network = (IDisposable)ExperimentSetup.Load(Parse(kind)).Architecture.CreateNetwork();
        Assert.Single(buffers, buffer => !buffer.IsInvalid);

        network.Dispose();

        Assert.DoesNotContain(buffers, buffer => !buffer.IsInvalid);
    }

    private static TestModule CreateLstm()
    {
        var (embedding, lstm, linear) = (Embedding(17, 4), LSTM(4, 16, batchFirst: true), Linear(16, 10));
        return new(x => linear.call(lstm.call(embedding.call(x.select(2, 3).flatten(1).Times(16).to_type(int64))).Item1.select(1, -1)), embedding, lstm, linear);
    }

    private static Tensor CrossEntropy(Tensor y, Tensor labels) => F.cross_entropy(y, labels, reduction: nn.Reduction.None);

    // The four clients have equal sizes.
    private static void TrainPlainly(Module<Tensor, Tensor> module, FederatedData data, Func<Tensor, Tensor, Tensor> loss)
    {
        using var scope = NewDisposeScope();
        using var recording = enable_grad(true);
        for (var round = 0; round < 3; round++)
        {
            var start = CopyState();
            var results = Enumerable.Range(0, 4).Select(client => TrainClient(client, start)).ToArray();
            module.load_state_dict(start.Keys.ToDictionary(name => name, name => stack(results.Select(state => state[name])).mean([0])));
        }

        Dictionary<string, Tensor> CopyState() => module.state_dict().ToDictionary(entry => entry.Key, entry => entry.Value.detach().to_type(float64));

        Dictionary<string, Tensor> TrainClient(int client, Dictionary<string, Tensor> start)
        {
            module.load_state_dict(start);
            var (x, labels) = Gather(data.Train, data.Partition.Samples(client).ToArray());
            for (var step = 0; step < 2; step++)
            {
                module.zero_grad();
                loss(module.call(x), labels).mean().backward();
                foreach (var parameter in module.parameters())
                    parameter.detach().PlusInPlace(parameter.grad!.Times(-0.05f));
            }

            return CopyState();
        }
    }

    private static void AssertMetrics(Run run, Module<Tensor, Tensor> trained, Dataset test, Func<Tensor, Tensor, Tensor> loss)
    {
        using var scope = NewDisposeScope();
        var (x, labels) = Gather(test, [.. Enumerable.Range(0, test.Count)]);
        trained.eval();
        var outputs = trained.call(x);
        Assert.Equal(loss(outputs, labels).to_type(float64).mean().item<double>(), run.Rounds[^1].TestLoss!.Value, 1e-6);
        Assert.Equal((double)outputs.argmax(1).eq(labels).sum().item<long>() / test.Count, run.Rounds[^1].TestAccuracy!.Value, 1e-9);
    }

    private static (Tensor Images, Tensor Labels) Gather(Dataset data, int[] rows)
    {
        var pixels = new float[rows.Length * 64];
        data.Gather(rows, pixels);
        return (tensor(pixels).view(-1, 1, 8, 8), tensor(Array.ConvertAll(rows, row => (long)data.Labels[row])));
    }

    private static double MeasureDistance(Tensor a, Tensor b)
    {
        using var scope = NewDisposeScope();
        return (a.to_type(float64) - b.to_type(float64)).abs().max().item<double>();
    }

    private static Module<Tensor, Tensor> Load(Func<Module<Tensor, Tensor>> create, Run run)
    {
        var module = TorchGenerator.RunExclusively(create);
        module.LoadWeights(Path.Combine(run.Folder, "model.safetensors"));
        return module;
    }

    private Experiment Parse(ModelKind kind, params string[] sets) => TestModule.Parse(kind, _folder, sets);
}
