using Starling.Training.Natives;
using static Starling.Simulation.Tests.TorchModules.TestModule;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using F = TorchSharp.torch.nn.functional;

namespace Starling.Simulation.Tests.TorchModules;

[Integration]
public sealed class ModuleFaultTests : IDisposable
{
    private static readonly Lazy<Module<Tensor, Tensor>> _instance = new(() => CreateCnn());
    private static readonly Lazy<Tensor> _tensor = new(() => ones(10));
    private static int _calls;

    private static readonly Dictionary<string, ModelKind> _rejected = new()
    {
        ["has no parameters; call RegisterComponents()"] = CreateKind(() => new TestModule(x => x)),
        ["the elements of '1.weight' are Float64"] = CreateKind(() => Sequential(Flatten(), Linear(64, 10, dtype: float64))),
        ["outputs of shape (8, 3); the dataset requires (8, 10)"] = CreateKind(() => CreateLinear(y => y, outputs: 3)),
        ["the same module or layer twice"] = CreateKind(() => _instance.Value),
        ["share 'buffer'"] = CreateKind(() => CreateWithBuffer(_tensor.Value, (y, _) => y)),
        ["'buffer' differs between two instances"] = CreateKind(() => CreateWithBuffer(tensor(++_calls), (y, _) => y)),
        ["create lasting ones in the constructor"] = CreateKind(() => CreateCaching()),
        ["remove its sigmoid or softmax"] = CreateKind(() => CreateLinear(y => y.softmax(1))),
        ["the factory returned null"] = CreateKind(() => null!),
        ["parameters that are not registered"] = CreateKind(() => CreateLinear(Linear(10, 10).call)),
        ["the loss of 8 samples has shape ()"] = CreateKind(() => CreateCnn(), (y, labels) => F.cross_entropy(y, labels)),
        ["the forward pass of net failed at "] = CreateKind(() => CreateLinear(y => y.view(7, 7).relu())),
        ["the backward pass of net failed: one of the variables"] = CreateKind(() => CreateLinear(y => y.relu().PlusInPlace(y))),
    };

    private static readonly Dictionary<string, ModelKind> _misleading = new()
    {
        ["draws random numbers during evaluation"] = CreateKind(() => CreateLinear(y => F.dropout(y, 0.5))),
        ["mixes the samples of a batch"] = CreateKind(() => CreateLinear(y => y.cumsum(0))),
        ["different outputs when a pass is repeated"] = CreateKind(() => CreateLinear(y => y.Plus(++_calls))),
    };

    private static readonly Dictionary<string, ModelKind> _failing = new()
    {
        ["the backward pass failed: one of the variables"] = CreateFunction((x, p) => F.linear(x, p[0]).relu().PlusInPlace(p[1])),
        ["allocate"] = CreateFunction((x, p) => F.linear(x, p[0], p[1]).expand(1L << 44, -1, -1).select(0, 0)),
        ["'bias' does not affect the outputs"] = CreateFunction((x, p) => F.linear(x, p[0])),
        ["the forward pass failed"] = CreateFunction((x, p) => x.mm(p[0])),
        ["the loss failed"] = CreateFunction((x, p) => F.linear(x, p[0], p[1]).narrow(1, 0, 2)),
        ["changed the buffer 'buffer'"] = CreateKind(() => CreateWithBuffer(zeros(1), (y, seen) => y.PlusInPlace(seen.FillWith(y.shape[0] / 32)))),
    };

    // Under Wine, libtorch for Windows crashes if two threads fail at once.
    private static readonly string[] _failingThreads = OperatingSystem.IsWindows() ? ["parallelism=1"] : [];

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Rejected => [.. _rejected.Keys];

    public static TheoryData<string> Misleading => [.. _misleading.Keys];

    public static TheoryData<string> Failing => [.. _failing.Keys];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Rejected))]
    public void AWrongModule_IsRejectedInOneLine_BeforeAnythingIsWritten(string expected)
    {
        var message = Assert.Throws<InputException>(() => Parse(_rejected[expected], _folder).Run()).Message;

        Assert.Contains(expected, Assert.Single(message.Split('\n')));
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory]
    [MemberData(nameof(Misleading))]
    public void AModelWithMisleadingMetrics_RecordsAFinding(string expected) =>
        Assert.Single(Parse(_misleading[expected], _folder, "rounds=1").Run().Observations, text => text.Contains(expected));

    [Fact]
    public void AFunctionWithDropout_IsRejected()
    {
        var kind = CreateFunction((x, p) => F.dropout(F.linear(x, p[0], p[1]), 0.5));

        Assert.Contains("TorchModule.CreateKind", Assert.Throws<InputException>(() => Parse(kind, _folder).Run()).Message);
    }

    [Fact]
    public void CorrectModels_HaveNoFinding() => Assert.All(
        [CreateKind(() => CreateCnn(0.5)), CreateKind(() => CreateLinear(y => y.Times(0.3f).Plus(0.5f))), CreateFunction((x, p) => F.linear(x, p[0], p[1]))],
        kind => Assert.Empty(ExperimentSetup.Load(Parse(kind, _folder)).Architecture.Findings));

    [Theory]
    [MemberData(nameof(Failing))]
    public void AFailureInTraining_EndsTheRunWithOneLine(string expected)
    {
        var message = Assert.Throws<StarlingException>(() => Parse(_failing[expected], _folder, _failingThreads).Run()).Message;

        Assert.Contains(expected, Assert.Single(message.Split('\n')));
    }

    [Fact]
    public void AFailureOfInputGradients_EndsTheRunToo()
    {
        var experiment = Parse(_failing["allocate"], _folder, ["local.adversarial={ radius: 0.1 }", .. _failingThreads]);

        Assert.Contains("the backward pass failed", Assert.Throws<StarlingException>(() => experiment.Run()).Message);
    }

    [Fact]
    public void ACustomLoss_TakesNoClassWeights()
    {
        var kind = CreateKind(() => CreateCnn(), (y, labels) => F.cross_entropy(y, labels, reduction: nn.Reduction.None));

        Assert.Contains("has its own loss", Assert.Throws<InputException>(() => Parse(kind, _folder, "model.class_weights=balanced").Run()).Message);
    }

    [Fact]
    public void AFileOfTorchSharp_AsTheInitialModel_NamesTheFactory()
    {
        TorchRuntime.Prepare();
        using var saved = TorchGenerator.RunExclusively(() => CreateCnn());
        saved.save(_folder["mine.dat"]);
        var experiment = Parse(CreateKind(() => CreateCnn()), _folder, $"model.init={{ path: {_folder["mine.dat"]} }}");

        Assert.Contains("call load() in the module's factory", Assert.Throws<InputException>(() => experiment.Run()).Message);
    }

    private static TestModule CreateCaching()
    {
        Tensor? mask = null;
        return CreateLinear(y => y * (mask ??= ones(10)));
    }

    private static ModelKind CreateFunction(ForwardPass forward) =>
        new("net", "A test.", [], (_, task) => task.ByTorch(new ParameterLayout().Add("weight", 10, 64).Add("bias", 10), [64, 64], forward));
}
