using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using Batch = System.Collections.Generic.Dictionary<string, TorchSharp.torch.Tensor>;

namespace Starling.Simulation.Tests.TorchModules;

[Integration]
public sealed class TaskFaultTests : IDisposable
{
    private static readonly Dictionary<string, Func<Catalogue>> _rejected = new()
    {
        ["sample 17 of words: 'tokens' is Int64 of shape (2), but it is Int64 of shape (4)"] = () => Replace("tokens", () => tensor([1L, 2L])),
        ["sample 17 of words: 'speaker' is Float32 of shape ()"] = () => Replace("speaker", () => tensor(1.5f)),
        ["sample 17 of words: 'next' contains 16777217"] = () => Replace("next", () => tensor([0, 0, (1L << 24) + 1, 0])),
        ["sample 17 of words has the fields"] = () => Replace("more", () => tensor(1)),
        ["sample 17 of words: 'speaker' is -1; use classes"] = () => Replace("speaker", () => tensor(-1L)),
        ["sample 17 of words cannot be read at "] = () => Replace("next", () => throw new IOException("The scan is missing.")),
        ["has no samples"] = () => TestTask.CreateCatalogue(samples: 0),
        ["has no field 'author'; pass one of 'next', 'speaker', 'tokens'"] = () => TestTask.CreateCatalogue(label: "author"),
        ["the label 'next' of words is Int64 of shape (4)"] = () => TestTask.CreateCatalogue(label: "next"),
        ["of 9 values, which take 72 GB"] = () => TestTask.CreateCatalogue(samples: 2_000_000_000),
        ["the loss of 8 samples has shape ()"] = () => Catalogue.BuiltIn.AddTask(
            "words", () => new TestTask(), new TestDataset(30, TestTask.CreateSample), (net, batch) => TestTask.ComputeLosses(net, batch).mean()),
    };

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Rejected => [.. _rejected.Keys];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Rejected))]
    public void AWrongTask_IsRejectedBeforeAnythingIsWritten(string expected)
    {
        Assert.Contains(expected, Reject(_rejected[expected]()));
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [InlineData("data.normalise=true", "keeps inputs and targets in one row")]
    [InlineData("data.augment={ flip: true }", "keeps inputs and targets in one row")]
    [InlineData("data.groups={ count: 2, by: labels }", "keeps inputs and targets in one row")]
    [InlineData("data.partition={ kind: feature-noise, sigma: 0.1 }", "keeps inputs and targets in one row")]
    [InlineData("local.adversarial={ radius: 0.1 }", "keeps inputs and targets in one row")]
    [InlineData("evaluation.adversarial={ radius: 0.1 }", "keeps inputs and targets in one row")]
    [InlineData("attack={ kind: label_flip, count: 1 }", "training labels to flip")]
    [InlineData("evaluation.metrics=[f1]", "does not predict labels")]
    [InlineData("model.loss=logistic", "has its own loss")]
    [InlineData("algorithm.name=fedntd", "does not expose")]
    [InlineData("data.source=digits", "has its own samples")]
    [InlineData("model.kind=linear", "a classifier needs samples with one input and a label")]
    public void AKeyThatDoesNotSuitATask_IsRejected(string set, string expected) => Assert.Contains(expected, Reject(TestTask.CreateCatalogue(), set));

    [Fact]
    public void APartitionByLabels_NeedsALabel() => Assert.Contains(
        "words was added without a label field", Reject(TestTask.CreateCatalogue(label: null), "data.partition={ kind: dirichlet, alpha: 1 }"));

    [Fact]
    public void AClassifiersInput_MustBeFinite()
    {
        var data = new TestDataset(9, index => new() { ["data"] = tensor([0, 1f / (index - 7)]), ["label"] = tensor(index % 2) });

        Assert.Contains("sample 7 of words: 'data' is not finite", Reject(Catalogue.BuiltIn.AddDataset("words", data), "model.kind=linear"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ADatasetWithRandomSamples_IsRejected(bool usesLibtorch)
    {
        var calls = 0f;
        var data = new TestDataset(9, index => new() { ["data"] = usesLibtorch ? rand(1) : tensor(++calls), ["label"] = tensor(index % 2) });

        Assert.Contains("returns different samples each time", Reject(Catalogue.BuiltIn.AddDataset("words", data), "model.kind=linear"));
    }

    [Fact]
    public void ANameThatIsAddedTwice_IsRejected()
    {
        var data = new TestDataset(1, TestTask.CreateSample);
        var own = Catalogue.BuiltIn.AddModel("mlp", _ => Linear(1, 1)).AddDataset("digits", data);

        Assert.Throws<ArgumentException>(() => own.AddModel("mlp", _ => Linear(1, 1)));
        Assert.Throws<ArgumentException>(() => own.AddDataset("digits", data));
    }

    private static Catalogue Replace(string field, Func<Tensor> create)
    {
        var data = new TestDataset(30, index => index == 17 ? new Batch(TestTask.CreateSample(index)) { [field] = create() } : TestTask.CreateSample(index));
        return Catalogue.BuiltIn.AddTask("words", () => new TestTask(), data, TestTask.ComputeLosses, label: "speaker");
    }

    private string Reject(Catalogue catalogue, params string[] sets) => Assert.Throws<InputException>(() => Parse(catalogue, sets).Run()).Message;

    private Experiment Parse(Catalogue catalogue, params string[] sets) =>
        Runner.Parse(TestTask.Text, [$"output.directory={_folder.Path}", .. sets], catalogue);
}
