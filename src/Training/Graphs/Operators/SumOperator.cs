using System.Numerics.Tensors;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using Tensor = TorchSharp.torch.Tensor;

namespace Starling.Training.Graphs.Operators;

/// <summary>The sum or the mean over some axes.</summary>
/// <param name="axes">The axes, in ascending order.</param>
/// <param name="keepsAxes">Whether they stay, with length 1.</param>
/// <param name="takesMean">Whether the sum is divided by the number of its terms.</param>
internal sealed class SumOperator(int[] axes, bool keepsAxes, bool takesMean) : Operator
{
    public static SumOperator Read(Attributes attributes, bool takesMean) =>
        new(attributes.ReadIntegers("axes", min: 0), attributes.ReadBoolean("keep"), takesMean);

    public override (string Key, object? Value)[] ListAttributes() =>
        [("op", takesMean ? "mean" : "sum"), ("axes", axes), ("keep", keepsAxes)];

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireFloats(inputs[0]);
        GraphCheck.Require(axes.Length > 0 && axes.SequenceEqual(axes.Distinct().Order()), "'axes' must be ascending and not empty");
        foreach (var axis in axes)
            GraphCheck.RequireAxis(x, axis);
        if (keepsAxes)
            return x.WithSizes(x.Sizes.Select((size, axis) => axes.Contains(axis) ? 1 : size));
        return x.WithSizes(x.Sizes.Where((_, axis) => !axes.Contains(axis)));
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var x = node.Input.Shape;
        if (takesMean && axes[0] == 2 && axes.Length == x.Rank - 2)
        {
            GlobalAverageLayer<F>.Lower(node, lowering);
            return;
        }

        var input = lowering.Read(node.Input);
        var output = lowering.CreateResult(node, keepsAxes ? input.Layout : ValueLayout.Plain);
        var view = StridedView.Broadcast(output, output.Shape.Rank);
        var strides = view.Strides.ToList();
        foreach (var axis in keepsAxes ? [] : axes)
            strides.Insert(axis, 0);
        var divisor = takesMean ? x.Size / node.Shape.Size : 1;
        lowering.Add(new SumLayer<F>(output, input, view with { Strides = [.. strides] }, divisor));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call)
    {
        long[] dimensions = [.. axes.Select(axis => (long)axis)];
        return takesMean ? call.Input.mean(dimensions, keepsAxes) : call.Input.sum(dimensions, keepsAxes);
    }
}

/// <summary>A sum over some axes, divided by a number.</summary>
/// <param name="output">The result.</param>
/// <param name="input">The terms.</param>
/// <param name="sums">The output as it is broadcast to the input's axes.</param>
/// <param name="divisor">The number.</param>
internal sealed class SumLayer<F>(Value output, Value input, StridedView sums, int divisor) : GraphLayer(output, input)
    where F : struct, IFloats<F>
{
    private readonly Summation _summation = new(input, sums);
    private readonly StridedLoop _broadcast = new(input.Shape, StridedView.Of(input), sums);

    public override void Forward(in Pass pass) => _summation.Compute(pass.Samples, Input.Data, divisor, Output.Data, adds: false);

    public override void Backward(in Pass pass)
    {
        TensorPrimitives.Divide(Output.Deltas, divisor, Output.Deltas);
        var deltas = Input.Storage.TakeDeltas(out var adds);
        Elementwise<F>.Copy(_broadcast, pass.Samples, deltas, Output.Deltas, adds);
    }
}
