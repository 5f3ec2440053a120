using F = TorchSharp.torch.nn.functional;

namespace Starling.Simulation.Tests.Extending;

/// <summary>A multilayer perceptron with one hidden layer and tanh activations.</summary>
public static class TanhModel
{
    /// <summary>The catalogue entry: name, description and options.</summary>
    public static ModelKind Kind { get; } = new(
        "tanh", "One hidden layer with tanh.", [Option.Count("width", 32, "Hidden units.")], (o, task) => Create(o.Integer("width"), task));

    private static Architecture Create(int width, ModelTask task)
    {
        if (!task.Bias)
            throw new InputException("model.bias: tanh always has biases; remove this key.");
        var (features, outputs) = (task.Input.Features, task.Outputs);
        var layout = new ParameterLayout()
            .Add("0.weight", width, features).Add("0.bias", width)
            .Add("2.weight", outputs, width).Add("2.bias", outputs);
        return task.ByTorch(
            layout, fanIn: [features, features, width, width], (x, p) => F.linear(F.linear(x, p[0], p[1]).tanh(), p[2], p[3]));
    }
}
