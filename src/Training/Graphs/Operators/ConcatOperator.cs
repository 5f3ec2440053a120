using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Joins its inputs along an axis. The result holds indices if all inputs do.</summary>
internal sealed class ConcatOperator(int axis) : Operator
{
    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.Require(inputs.Count > 0, "it needs an input");
        var parts = inputs.Select(GraphCheck.RequireData).ToArray();
        var first = parts[0];
        GraphCheck.RequireAxis(first, axis);
        foreach (var part in parts)
        {
            var fits = part.IsBatched == first.IsBatched && part.Rank == first.Rank && Resize(part, 1).SequenceEqual(Resize(first, 1));
            GraphCheck.Require(fits, $"the shapes {first} and {part} may only differ along axis {axis}");
        }

        var length = parts.Sum(part => (long)part.Sizes[axis]);
        GraphCheck.Require(length <= Attributes.MaxInteger, $"its result would be longer than {Attributes.MaxInteger:N0}");
        return new(Resize(first, (int)length), first.IsBatched, parts.All(part => part.IsIndex));
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var layout = lowering.ChooseLayout(node.Inputs);
        var output = lowering.CreateResult(node, layout);
        var to = StridedView.Of(output);
        var boxes = new List<CopiedBox>();
        foreach (var operand in node.Inputs)
        {
            var input = lowering.Read(operand!, layout);
            boxes.Add(new(input, input.Shape, StridedView.Of(input), to));
            to = to.Skip(axis, input.Shape.Sizes[axis]);
        }

        lowering.Add(new CopyLayer<F>(output, [.. boxes]));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => cat([.. call.Inputs.OfType<Tensor>()], axis);

    private int[] Resize(ValueShape shape, int length) => [.. shape.Sizes[..axis], length, .. shape.Sizes[(axis + 1)..]];
}
