using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Gives the elements other axes, in PyTorch's order. Each sample keeps its elements.</summary>
/// <param name="target">The new axes.</param>
internal sealed class ReshapeOperator(ValueShape target) : Operator
{
    public override (string Key, object? Value)[] ListAttributes() => [("op", "reshape")];

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireData(inputs[0]);
        GraphCheck.Require(x.IsBatched == target.IsBatched && x.Size == target.Size, $"the shape {x} cannot become {target}");
        return x.WithSizes(target.Sizes);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var shape = node.Input.Shape;
        var keepsChannels = shape.Channels == target.Channels && shape.Positions == target.Positions;
        var input = keepsChannels ? lowering.Read(node.Input) : lowering.Read(node.Input, ValueLayout.Plain);
        lowering.CreateView(node, input, input.Layout);
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => call.Input.reshape(target.ToTorch(call.Samples));
}
