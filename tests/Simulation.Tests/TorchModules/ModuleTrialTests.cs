using Starling.Training.Natives;
using static Starling.Simulation.Tests.TorchModules.TestModule;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using F = TorchSharp.torch.nn.functional;

namespace Starling.Simulation.Tests.TorchModules;

/// <summary>The hash of a module's trial, losses with further dimensions, and tensors with two names.</summary>
[Integration]
public sealed class ModuleTrialTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ATrial_Repeats_AndRevealsAClassWeightAndAFrozenLayer()
    {
        var plain = RunTrial(CreateWeighted(weight: 1));

        Assert.Equal(plain, RunTrial(CreateWeighted(weight: 1)));
        Assert.True(TrialHash.Differ(plain, RunTrial(CreateWeighted(weight: 2))));
        Assert.True(TrialHash.Differ(plain, RunTrial(CreateWeighted(weight: 1, isFrozen: true))));
        Assert.False(TrialHash.Differ(plain, RunTrial(CreateWeighted(weight: 2), "seed=77")));
    }

    [Fact]
    public void ALossThatDoesNotRepeat_GivesNoHash()
    {
        var calls = 0;

        Assert.Null(RunTrial(CreateKind(() => CreateCnn(), (y, _) => y.sum(1).Plus(++calls))));
    }

    [Fact]
    public void ALossWithFurtherDimensions_TrainsAsItsMean()
    {
        Assert.Equal(Train(losses => losses.mean([1, 2])), Train(losses => losses));
        Assert.Equal(TrainTask(losses => losses.mean([1, 2])), TrainTask(losses => losses));

        string Train(Func<Tensor, Tensor> reduce) =>
            Parse(CreateKind(() => CreateCnn(), (y, _) => reduce(y.narrow(1, 0, 6).square().view(-1, 2, 3))), _folder).Run().FinalHash;

        string TrainTask(Func<Tensor, Tensor> reduce) =>
            ParseTask((net, batch) => reduce(net.call(batch["tokens"], batch["speaker"]).narrow(1, 0, 2).narrow(2, 0, 3).square())).Run().FinalHash;
    }

    [Fact]
    public void BroadcastAndFlattenedLosses_AreRejected()
    {
        var custom = Parse(CreateKind(() => CreateCnn(), (y, labels) => y.narrow(1, 0, 1).mul(labels)), _folder);
        var broadcast = ParseTask((net, batch) => TestTask.ComputeLosses(net, batch).unsqueeze(1).mul(batch["speaker"]));
        var flattened = ParseTask((net, batch) => net.call(batch["tokens"], batch["speaker"]).sum(2).flatten());

        Assert.Contains("(8, 8), and that of 3 has (3, 3), so broadcasting", Assert.Throws<InputException>(() => custom.Run()).Message);
        Assert.Contains("broadcasting", Assert.Throws<InputException>(() => broadcast.Run()).Message);
        Assert.Contains("shape (32); the first dimension must be the samples", Assert.Throws<InputException>(() => flattened.Run()).Message);
    }

    [Theory]
    [InlineData("averaged")]
    [InlineData("personal")]
    [InlineData("frozen")]
    public void EveryNameOfTheStateDict_IsSaved(string kind)
    {
        var run = Parse(CreateKind(() => new AliasedModule(64, 10)), _folder, $"model.buffers.kind={kind}", "output.best=test_loss").Run();

        using var module = TorchGenerator.RunExclusively(() => new AliasedModule(64, 10));
        foreach (var file in (string[])["model.safetensors", "best.safetensors"])
            Assert.Equal(module.state_dict().Keys.Order(), SafeTensorsReader.Read(Path.Combine(run.Folder, file), _ => true).Select(one => one.Name).Order());
    }

    [Fact]
    public void LoadWeights_NeedsOnlyOneNameOfATensor()
    {
        var run = Parse(CreateKind(() => new AliasedModule(64, 10)), _folder).Run();
        var saved = SafeTensorsReader.Read(Path.Combine(run.Folder, "model.safetensors"), _ => true);
        SafeTensorsWriter.Write(_folder["one.safetensors"], [.. saved.Where(one => one.Name != "_scaler._factors")]);
        SafeTensorsWriter.Write(_folder["none.safetensors"], [.. saved.Where(one => !one.Name.EndsWith("_factors"))]);
        using var module = TorchGenerator.RunExclusively(() => new AliasedModule(64, 10));
        module.state_dict()["_scaler._factors"].zero_();

        module.LoadWeights(_folder["one.safetensors"]);

        Assert.Equal(0.5f, module.state_dict()["_scaler._factors"][0].item<float>());
        Assert.Contains("the file has no", Assert.Throws<InputException>(() => module.LoadWeights(_folder["none.safetensors"])).Message);
    }

    [Fact]
    public void TheAdviceOnTiedWeights_Works()
    {
        Assert.Contains("embedding.weight = head.weight", Assert.Throws<InputException>(() => RunTrial(CreateTied(isAdvised: false))).Message);
        Assert.NotNull(RunTrial(CreateTied(isAdvised: true)));

        static ModelKind CreateTied(bool isAdvised) => CreateKind(() =>
        {
            var (embedding, head) = (Embedding(10, 8), Linear(8, 10));
            if (isAdvised)
                embedding.weight = head.weight;
            else
                head.weight = embedding.weight!;
            return new TestModule(x => head.call(embedding.call(x.flatten(1).to_type(int64)).mean([1])), embedding, head);
        });
    }

    private static ModelKind CreateWeighted(float weight, bool isFrozen = false) => CreateKind(
        () =>
        {
            var module = CreateCnn(dropout: 0.5);
            module.parameters().First().requires_grad = !isFrozen;
            return module;
        },
        (y, labels) => F.cross_entropy(y, labels, tensor([1, 1, 1, weight, 1, 1, 1, 1, 1, 1]), reduction: nn.Reduction.None));

    private TrialHash? RunTrial(ModelKind kind, params string[] sets) => ExperimentSetup.LoadModel(Parse(kind, _folder, sets)).Module!.Trial;

    private Experiment ParseTask(Func<TestTask, Dictionary<string, Tensor>, Tensor> loss) => Runner.Parse(
        TestTask.Text, [$"output.directory={_folder.Path}"],
        Catalogue.BuiltIn.AddTask("words", () => new TestTask(), new TestDataset(30, TestTask.CreateSample), loss));
}
