using Starling.Training.Natives;
using Starling.Training.TorchModules;
using TorchSharp.Modules;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;

namespace Starling.Simulation.Tests.TorchModules;

/// <summary>TorchSharp's meta device stands for a GPU, because moving there replaces the tensors in the same way.</summary>
[Integration]
public sealed class ModuleMoveTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public ModuleMoveTests() => TorchRuntime.Prepare();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void TiedWeights_TrainOnTheCpu_AndAreNamedOnAnotherDevice()
    {
        var run = TestModule.Parse(TestModule.CreateKind(() => new Tied()), _folder).Run();

        Assert.Equal(4 * 4 * (650 + 100 + 20), run.Rounds[0].BytesUp);
        var failure = Assert.Throws<InputException>(() => Define(() => new Tied()).CreateModule(META));
        Assert.Contains("'_second.weight' and '_first.weight' are tied", failure.Message);
    }

    [Fact]
    public void ABufferWithAnotherNameThanItsField_IsExplainedOnAnotherDevice()
    {
        var definition = Define(() => TestModule.CreateWithBuffer(ones(10), (y, mask) => y * mask));
        using var module = definition.CreateModule(META);

        var failure = Assert.Throws<StarlingException>(() => definition.ComputeOutputs(module, ones(2, 64, device: META)));

        Assert.Contains("a buffer must also have the name of its field", failure.Message);
    }

    private static ModuleDefinition Define(Func<Module> create) =>
        new("net", (_, _) => create(), Loss: null, OptionValues.None, new(new(64, 10, null), LossKind.CrossEntropy, ComputeTarget.Host));

    private sealed class Tied : Module<Tensor, Tensor>
    {
        private readonly Linear _input = Linear(64, 10);
        private readonly Linear _first = Linear(10, 10);
        private readonly Linear _second = Linear(10, 10);

        public Tied()
            : base(nameof(Tied))
        {
            _second.weight = _first.weight;
            RegisterComponents();
        }

        public override Tensor forward(Tensor input) => _second.call(_first.call(_input.call(input.flatten(1))));
    }
}
