using static TorchSharp.torch;
using static TorchSharp.torch.nn;

namespace Starling.Simulation.Tests.TorchModules;

/// <summary>A module for the digits whose forward pass is a function.</summary>
internal sealed class TestModule : Module<Tensor, Tensor>
{
    private readonly Func<Tensor, Tensor> _forward;

    public TestModule(Func<Tensor, Tensor> forward, params Module[] layers)
        : base("test")
    {
        _forward = forward;
        foreach (var (index, layer) in layers.Index())
            register_module($"{index}", layer);
    }

    public static Module<Tensor, Tensor> CreateCnn(double dropout = 0) =>
        Sequential(Conv2d(1, 4, 3, padding: 1, bias: false), BatchNorm2d(4), Tanh(), AvgPool2d(2), Flatten(), Dropout(dropout), Linear(64, 10));

    /// <summary>A linear layer, followed by a function.</summary>
    public static TestModule CreateLinear(Func<Tensor, Tensor> then, int outputs = 10)
    {
        var linear = Linear(64, outputs);
        return new(x => then(linear.call(x.flatten(1))), linear);
    }

    public static TestModule CreateWithBuffer(Tensor buffer, Func<Tensor, Tensor, Tensor> then)
    {
        var module = CreateLinear(y => then(y, buffer));
        module.register_buffer("buffer", buffer);
        return module;
    }

    public static ModelKind CreateKind(Func<Module<Tensor, Tensor>> create, Func<Tensor, Tensor, Tensor>? loss = null) =>
        TorchModule.CreateKind("net", (_, _) => create(), loss);

    public static Experiment Parse(ModelKind kind, TempFolder folder, params string[] sets) => Runner.Parse(
        Sample.Text,
        ["device=cpu", "rounds=3", "data.train_samples=160", "local.steps=2", "model.kind=net", $"output.directory={folder.Path}", .. sets],
        Catalogue.BuiltIn with { Models = [.. Catalogue.BuiltIn.Models, kind] });

    public override Tensor forward(Tensor input) => _forward(input);
}
