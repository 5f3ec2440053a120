using Starling.Training.Natives;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;

namespace Starling.Simulation.Tests.TorchModules;

/// <summary>A module on a table of prices in their natural unit: 100,000 + 2,000 · area.</summary>
[Integration]
public sealed class RawRowTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void ALoadedModule_TakesRawRows_AndReturnsTheOriginalUnit()
    {
        var run = Parse(TestModule.CreateKind(() => Linear(1, 1))).Run();
        using var module = TorchGenerator.RunExclusively(() => Linear(1, 1));

        module.LoadWeights(Path.Combine(run.Folder, "model.safetensors"));
        module.LoadWeights(Path.Combine(run.Folder, "model.safetensors"));

        using var scope = NewDisposeScope();
        Assert.Equal(300_000, module.call(tensor(new float[,] { { 100 } })).item<float>(), tolerance: 50f);
    }

    [Fact]
    public void ABoundedOutput_OrAnOwnLoss_KeepsRawTargets()
    {
        var ofOwnLoss = TorchModule.CreateKind("net", (_, _) => Linear(1, 1), (outputs, targets) => (outputs.flatten() - targets).abs());

        Assert.Null(ExperimentSetup.Load(Parse(TestModule.CreateKind(() => Sequential(Linear(1, 1), Softplus())))).Data.Train.TargetScale);
        Assert.Null(ExperimentSetup.Load(Parse(ofOwnLoss)).Data.Train.TargetScale);
        Assert.NotNull(ExperimentSetup.Load(Parse(TestModule.CreateKind(() => Sequential(Linear(1, 4), ReLU(), Linear(4, 1))))).Data.Train.TargetScale);
        Assert.Contains("has its own loss", Assert.Throws<InputException>(
            () => ExperimentSetup.Load(Parse(ofOwnLoss, "data.normalise={ targets: auto }"))).Message);
    }

    private Experiment Parse(ModelKind kind, params string[] sets)
    {
        var rows = Enumerable.Range(0, 100).Select(i => 40 + (i * 37 % 101 * 1.5)).Select(area => $"{area},{100_000 + (2000 * area)}");
        var table = _folder.Write("prices.csv", string.Join('\n', rows.Prepend("area,label")));
        return TestModule.Parse(
            kind, _folder,
            [$"data={{ source: csv, path: '{table}', clients: 2 }}", "model.loss=half_squared_error", "rounds=10", "local={ steps: 5, batch_size: 8, learning_rate: 0.2 }", "participation={ kind: full }", .. sets]);
    }
}
