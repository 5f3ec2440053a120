using Starling.Training.Natives;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using Batch = System.Collections.Generic.Dictionary<string, TorchSharp.torch.Tensor>;
using F = TorchSharp.torch.nn.functional;

namespace Starling.Simulation.Tests.TorchModules;

[Integration]
public sealed class TaskTrainingTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ATaskWithTwoIntegerInputs_EqualsAPlainLoop() =>
        AssertPlainLoop(() => new TestTask(), TestTask.CreateSample, TestTask.ComputeLosses);

    [Fact]
    public void AUNetWithAMask_EqualsAPlainLoop() => AssertPlainLoop(
        CreateUNet,
        CreateScan,
        (net, batch) => F.binary_cross_entropy_with_logits(net.call(batch["image"]), batch["mask"].to_type(float32), reduction: nn.Reduction.None)
            .mean([1, 2, 3]));

    [Theory]
    [ClassData(typeof(CoreAlgorithms))]
    public void WithDropout_ThreadsAndAResumeChangeNothing(string algorithm)
    {
        var experiment = Parse(TestTask.CreateCatalogue(), [.. TestTask.SelectAlgorithm(algorithm), "parallelism=1"]);

        var run = experiment.Run();

        Assert.Equal(run.FinalHash, (experiment with { Parallelism = 4 }).Run().FinalHash);
        var shorter = (experiment with { Rounds = 2 }).Run().Folder;
        Assert.Equal(run.FinalHash, Simulator.Resume(shorter, new Recorder(), default, catalogue: TestTask.CreateCatalogue(), rounds: 3).FinalHash);
        Assert.NotEqual(run.FinalHash, (experiment with { Catalogue = TestTask.CreateCatalogue(dropout: 0) }).Run().FinalHash);
    }

    [Fact]
    public void ADirichletPartition_UsesTheLabel_AndTheRunReportsOnlyLosses()
    {
        var experiment = Parse(
            TestTask.CreateCatalogue(samples: 300), "data.partition={ kind: dirichlet, alpha: 0.1 }", "data.test_fraction=0.5",
            "evaluation={ per_client: true, metrics: [gradient_norm, sharpness], objective: samples }");

        var run = experiment.Run();

        var data = ExperimentSetup.Load(experiment).Data;
        var row = new float[data.Train.Features];
        foreach (var client in run.Clients)
        {
            // The fields are in the order next, speaker, tokens.
            var speakers = data.Partition.Samples(client.Client).ToArray().Select(sample => ReadRow(sample)[4]).ToArray();
            Assert.Equal(client.ClassCounts, Enumerable.Range(0, 3).Select(speaker => speakers.Count(one => one == speaker)));
        }

        Assert.Contains(run.Clients, client => client.ClassCounts.Max() > 0.8 * client.Samples);
        Assert.All(run.Rounds, round => Assert.Null(round.TestAccuracy));
        Assert.DoesNotContain(run.Manifest.ListFindings(), finding => finding.Severity != Severities.Advice);

        float[] ReadRow(int sample)
        {
            data.Train.Gather([sample], row);
            return row;
        }
    }

    // On the complete graph, every node has the averaged model.
    [Fact]
    public void WithoutAnAccuracy_TheNodesHaveALoss()
    {
        string[] sets = ["algorithm.name=dfedsam", "data.test_fraction=0.5", "evaluation.per_node=true"];

        var together = Parse(TestTask.CreateCatalogue(), [.. sets, "topology.kind=complete"]).Run().Rounds[^1];
        var apart = Parse(TestTask.CreateCatalogue(), [.. sets, "topology.kind=isolated"]).Run().Rounds[^1];

        Assert.Equal(together.TestLoss!.Value, together.ExtraOf("mean_node_loss")!.Value, tolerance: 1e-5);
        Assert.NotEqual(apart.TestLoss!.Value, apart.ExtraOf("mean_node_loss")!.Value, tolerance: 1e-4);
        Assert.Null(apart.ExtraOf("min_node_accuracy"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AClassifier_GetsTheHashOfTheSameBuiltInSamples(bool isOfTask)
    {
        var digits = OwnSamples.Load(DigitsSource.Kind);
        var dataset = new TestDataset(digits.Count, index =>
        {
            var pixels = new float[64];
            digits.Gather([(int)index], pixels);
            return new() { ["data"] = tensor(pixels).view(1, 8, 8), ["label"] = tensor(digits.Labels[(int)index]) };
        });
        var catalogue = isOfTask
            ? Catalogue.BuiltIn.AddTask("own", () => Linear(1, 1), dataset, (_, batch) => batch["data"], label: "label")
            : Catalogue.BuiltIn.AddDataset("own", dataset);
        catalogue = catalogue.AddModel("net", _ => TestModule.CreateCnn());
        string[] sets = ["model.kind=net", "data.partition={ kind: dirichlet, alpha: 0.5 }", "data.normalise=true"];

        var run = Parse(catalogue, ["data.source=own", .. sets]).Run();

        var expected = Parse(catalogue, ["data.source=digits", .. sets]).Run();
        Assert.Equal(expected.FinalHash, run.FinalHash);
        Assert.Equal(expected.Rounds[^1].TestAccuracy!.Value, run.Rounds[^1].TestAccuracy!.Value);
    }

    [Fact]
    public void InAStoredRun_ARandomTransform_HasAFixedSeedForEachSample_AndIsReadOnce()
    {
        var reads = 0;
        var catalogue = Create();

        var data = Load(catalogue, seed: 0);

        var values = new float[40];
        data.Train.Gather([.. Enumerable.Range(0, 20)], values);
        data.Test!.Gather([.. Enumerable.Range(0, 20)], values.AsSpan(20));
        Assert.Equal(40, values.Distinct().Count());
        var before = reads;
        Load(catalogue, seed: 9);
        Assert.Equal(before, reads);
        TorchGenerator.RunExclusively(() => rand(3));
        Assert.Equal(data.Train.Sha256, Load(Create(), seed: 9).Train.Sha256);

        FederatedData Load(Catalogue added, int seed) =>
            ExperimentSetup.LoadData(Parse(added, "model.kind=linear", $"seed={seed}") with { Origin = RunOrigin.New.AsStored() });

        Catalogue Create() => Catalogue.BuiltIn.AddDataset("words", new TestDataset(20, Read), test: new TestDataset(20, Read));

        Batch Read(long index)
        {
            reads++;
            return new() { ["data"] = rand(1), ["label"] = tensor(index % 2) };
        }
    }

    [Fact]
    public void FrozenParameters_AreNotSent()
    {
        var catalogue = Catalogue.BuiltIn.AddTask("words", Create, new TestDataset(30, TestTask.CreateSample), TestTask.ComputeLosses);

        Assert.Equal(3 * 4 * (18 + 77), Parse(catalogue).Run().Rounds[0].BytesUp);

        static TestTask Create()
        {
            var net = new TestTask();
            net.get_parameter("_tokens.weight")!.requires_grad = false;
            return net;
        }
    }

    [Fact]
    public void TheProgramsNumberOfThreads_DoesNotReachAPass()
    {
        List<int> seen = [];
        var catalogue = Catalogue.BuiltIn.AddTask("words", () => new TestTask(), new TestDataset(30, TestTask.CreateSample), (net, batch) =>
        {
            seen.Add(get_num_threads());
            return TestTask.ComputeLosses(net, batch);
        });
        TorchRuntime.Prepare();
        set_num_threads(4);

        Parse(catalogue, "parallelism=1").Run(round => set_num_threads(round.Round == 1 ? 4 : 1));

        Assert.Equal([1], seen.Distinct());
    }

    private static Module<Tensor, Tensor> CreateUNet()
    {
        var down = Sequential(Conv2d(1, 3, 3, padding: 1), Tanh());
        var bottom = Sequential(AvgPool2d(2), Conv2d(3, 4, 3, padding: 1), Tanh(), ConvTranspose2d(4, 3, 2, stride: 2));
        var head = Conv2d(6, 1, 1);
        return new TestModule(x => head.call(cat([down.call(x), bottom.call(down.call(x))], dim: 1)), down, bottom, head);
    }

    private static Batch CreateScan(long index)
    {
        bool[] mask = [.. Enumerable.Range(0, 24).Select(pixel => (pixel + index) % 5 < 2)];
        float[] image = [.. mask.Select((isSet, pixel) => (isSet ? 1 : 0) + (pixel * index % 7 / 10f))];
        return new() { ["image"] = tensor(image).view(1, 4, 6), ["mask"] = tensor(mask).view(1, 4, 6) };
    }

    private static Batch Stack(IEnumerable<int> indices, Func<long, Batch> read)
    {
        var samples = indices.Select(index => read(index)).ToArray();
        return samples[0].Keys.ToDictionary(name => name, name => stack(samples.Select(sample => sample[name])));
    }

    // The loop reads the dataset itself, so that it shares no packing with the run.
    private void AssertPlainLoop<T>(Func<T> create, Func<long, Batch> read, Func<T, Batch, Tensor> loss)
        where T : Module
    {
        var test = new TestDataset(10, index => read(index + 100));
        var experiment = Parse(Catalogue.BuiltIn.AddTask("words", create, new TestDataset(30, read), loss, test), "local.batch_size=full", "seed=5");

        var run = experiment.Run();

        using var scope = NewDisposeScope();
        var partition = ExperimentSetup.Load(experiment).Data.Partition;
        var expected = TorchGenerator.RunSeeded(5, CPU, create);
        for (var round = 0; round < 3; round++)
        {
            var start = CopyState();
            var results = Enumerable.Range(0, 3).Select(client => TrainClient(Stack(partition.Samples(client).ToArray(), read), start)).ToArray();
            expected.load_state_dict(start.Keys.ToDictionary(name => name, name => stack(results.Select(state => state[name])).mean([0])));
        }

        var trained = TorchGenerator.RunExclusively(create);
        trained.LoadWeights(Path.Combine(run.Folder, "model.safetensors"));
        Assert.All(expected.state_dict(), entry => Assert.True(entry.Value.allclose(trained.state_dict()[entry.Key], rtol: 0, atol: 1e-6), entry.Key));
        Assert.Equal(loss(expected, Stack(Enumerable.Range(100, 10), read)).mean().item<float>(), run.Rounds[^1].TestLoss!.Value, 1e-6);
        Assert.True(run.Rounds[^1].TrainLoss < run.Rounds[0].TrainLoss);

        Batch CopyState() => expected.state_dict().ToDictionary(entry => entry.Key, entry => entry.Value.detach().to_type(float64));

        Batch TrainClient(Batch batch, Batch start)
        {
            expected.load_state_dict(start);
            for (var step = 0; step < 2; step++)
            {
                expected.zero_grad();
                loss(expected, batch).mean().backward();
                foreach (var parameter in expected.parameters())
                    parameter.detach().PlusInPlace(parameter.grad!.Times(-0.1f));
            }

            return CopyState();
        }
    }

    private Experiment Parse(Catalogue catalogue, params string[] sets) =>
        Runner.Parse(TestTask.Text, [$"output.directory={_folder.Path}", .. sets], catalogue);
}
