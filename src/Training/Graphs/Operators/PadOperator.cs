using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Pads with zeros.</summary>
/// <param name="widths">The zeros before and after the last axis, then those of the axis before it, and so on.</param>
internal sealed class PadOperator(int[] widths) : Operator
{
    public static PadOperator Read(Attributes attributes) => new(attributes.ReadIntegers("widths", min: 0, 2 * Attributes.MaxRank));

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireData(inputs[0]);
        GraphCheck.Require(widths.Length % 2 == 0 && widths.Length <= 2 * x.Rank, $"'widths' must have at most one pair per axis of {x}");
        int[] sizes = [.. x.Sizes];
        for (var i = 0; i < widths.Length; i++)
        {
            var axis = x.Rank - 1 - (i / 2);
            if (widths[i] > 0)
                GraphCheck.RequireAxis(x, axis);
            sizes[axis] += widths[i];
        }

        return x.WithSizes(sizes);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input);
        var output = lowering.CreateResult(node, input.Layout);
        var to = StridedView.Of(output);
        for (var i = 0; i < widths.Length; i += 2)
            to = to.Skip(node.Shape.Rank - 1 - (i / 2), widths[i]);
        lowering.Add(new CopyLayer<F>(output, new CopiedBox(input, input.Shape, StridedView.Of(input), to)));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call)
    {
        long[] padding = [.. widths.Select(width => (long)width)];
        return padding.Length == 0 ? call.Input : nn.functional.pad(call.Input, padding);
    }
}
