using System.Text.Json;
using Starling.Training.Graphs.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>The indices Start, Start + Step, … below Stop.</summary>
internal sealed record SliceRange(int Start, int Stop, int Step)
{
    public int Count => ((Stop - Start - 1) / Step) + 1;
}

/// <summary>Selects a range along each axis. The rank stays.</summary>
/// <param name="ranges">For each axis a range, or null for the whole axis.</param>
internal sealed class SliceOperator(SliceRange?[] ranges) : Operator
{
    public static SliceOperator Read(Attributes attributes) =>
        new([.. Attributes.ToList(attributes.Read("ranges"), "ranges", Attributes.MaxRank).Select(ReadRange)]);

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireData(inputs[0]);
        GraphCheck.Require(ranges.Length == x.Rank, $"'ranges' must have an entry for each axis of {x}");
        foreach (var (axis, range) in ListRanges())
        {
            GraphCheck.RequireAxis(x, axis);
            GraphCheck.Require(
                range.Start < range.Stop && range.Stop <= x.Sizes[axis] && range.Step > 0,
                $"the range of axis {axis} needs start < stop <= {x.Sizes[axis]} and a positive step");
        }

        return x.WithSizes(x.Sizes.Select((size, axis) => ranges[axis]?.Count ?? size));
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input);
        var from = StridedView.Of(input);
        foreach (var (axis, range) in ListRanges())
        {
            from = from.Skip(axis, range.Start);

            // The step of a range with one index may be so large that the stride would overflow.
            if (range.Count > 1)
                from.Strides[axis] *= range.Step;
        }

        var output = lowering.CreateResult(node, input.Layout);
        lowering.Add(new CopyLayer<F>(output, new CopiedBox(input, node.Shape, from, StridedView.Of(output))));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call)
    {
        var x = call.Input;
        foreach (var (axis, range) in ListRanges())
            x = x.slice(axis, range.Start, range.Stop, range.Step);
        return x;
    }

    private static SliceRange? ReadRange(JsonElement entry)
    {
        if (entry.ValueKind == JsonValueKind.Null)
            return null;
        var numbers = Attributes.ToIntegers(entry, "ranges", min: 0);
        GraphCheck.Require(numbers.Length == 3, "each entry of 'ranges' must be null or [start, stop, step]");
        return new(numbers[0], numbers[1], numbers[2]);
    }

    private IEnumerable<(int Axis, SliceRange Range)> ListRanges() =>
        ranges.Index().Where(entry => entry.Item is not null).Select(entry => (entry.Index, entry.Item!));
}
