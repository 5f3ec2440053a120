using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Max pooling along one or two spatial axes. The kernel, stride and padding have one entry for each.</summary>
internal sealed class MaxPoolOperator(int[] kernel, int[] stride, int[] padding, bool roundsUp) : Operator
{
    /// <summary>Creates a pooling with a square window.</summary>
    public MaxPoolOperator(int side, int stride, int padding)
        : this([side, side], [stride, stride], [padding, padding], roundsUp: false)
    {
    }

    /// <summary>Whether it has 2×2 windows that do not overlap, and drops an odd last row or column.</summary>
    public bool IsHalving => kernel is [2, 2] && stride is [2, 2] && padding is [0, 0] && !roundsUp;

    public static MaxPoolOperator Read(Attributes attributes) => new(
        attributes.ReadIntegers("kernel", min: 1),
        attributes.ReadIntegers("stride", min: 1),
        attributes.ReadIntegers("padding", min: 0),
        attributes.ReadBoolean("ceil"));

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 1);
        var x = GraphCheck.RequireFloats(inputs[0]);
        var isStem = kernel is [3, 3] && stride is [2, 2] && padding is [1, 1] && !roundsUp && x.Channels % 16 == 0;
        GraphCheck.Require(x.IsBatched && x.Rank == 4 && (IsHalving || isStem), "this pooling has no native kernel yet");
        var positions = x.Sizes[2..].Select(length => ((length + (2 * padding[0]) - kernel[0]) / 2) + 1);
        return x.WithSizes([x.Sizes[0], x.Channels, .. positions]);
    }

    public override void Lower<F>(Node node, Lowering lowering)
    {
        if (IsHalving)
            throw new NotSupportedException("This pooling has no native kernel yet.");
        var input = lowering.Read(node.Input, ValueLayout.ChannelsLast);
        lowering.Add(new StemPoolingLayer<F>(lowering.CreateResult(node, ValueLayout.ChannelsLast), input));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) =>
        nn.functional.max_pool2d(call.Input, kernel[0], stride: stride[0], padding: padding[0]);
}

/// <summary>3×3 max pooling with stride 2 and padding 1.</summary>
internal sealed class StemPoolingLayer<F>(Value output, Value input) : GraphLayer(output, input)
    where F : struct, IFloats<F>
{
    private readonly MaxPoolingLayer<F> _pooling = new(new(input.Shape.Sizes[2], input.Shape.Sizes[3], input.Shape.Channels));

    public override void Forward(in Pass pass) => _pooling.Forward(Input.Data).CopyTo(Output.Data);

    public override void Backward(in Pass pass) => _pooling.Backward(Output.Deltas, Input.Storage.TakeDeltasToAdd());
}
