using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Reorders the axes.</summary>
/// <param name="axes">For each axis of the result, the axis of the input.</param>
internal sealed class PermuteOperator(int[] axes) : Operator
{
    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireData(inputs[0]);
        GraphCheck.Require(axes.Order().SequenceEqual(Enumerable.Range(0, x.Rank)), $"'axes' must name each axis of {x} once");
        GraphCheck.Require(!x.IsBatched || axes[0] == 0, "the batch axis must stay first");
        return x.WithSizes(axes.Select(axis => x.Sizes[axis]));
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input);
        var view = StridedView.Of(input);
        var permuted = view with { Strides = [.. axes.Select(axis => view.Strides[axis])] };
        foreach (var layout in Enum.GetValues<ValueLayout>())
        {
            var strides = new Value(input.Storage, node.Shape, layout).ComputeStrides();
            if (Enumerable.Range(0, axes.Length).All(axis => node.Shape.Sizes[axis] == 1 || strides[axis] == permuted.Strides[axis]))
            {
                lowering.CreateView(node, input, layout);
                return;
            }
        }

        var output = lowering.CreateResult(node, ValueLayout.Plain);
        lowering.Add(new CopyLayer<F>(output, new CopiedBox(input, node.Shape, permuted, StridedView.Of(output))));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) =>
        axes.Length == 0 ? call.Input : call.Input.permute([.. axes.Select(axis => (long)axis)]);
}
