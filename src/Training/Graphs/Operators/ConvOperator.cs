using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Pooled;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>
/// A convolution along one or two spatial axes. The inputs are x, the weight of shape (outputs, channels / groups, kernel…), and the bias
/// or null. The stride, padding and dilation have one entry for each spatial axis.
/// </summary>
internal sealed class ConvOperator(int[] stride, int[] padding, int[] dilation, int groups) : Operator
{
    /// <summary>Creates an ordinary convolution with the same stride and padding along two axes.</summary>
    public ConvOperator(int stride, int padding)
        : this([stride, stride], [padding, padding], [1, 1], groups: 1)
    {
    }

    public static ConvOperator Read(Attributes attributes) => new(
        attributes.ReadIntegers("stride", min: 1),
        attributes.ReadIntegers("padding", min: 0),
        attributes.ReadIntegers("dilation", min: 1),
        attributes.ReadInteger("groups", min: 1));

    public override (string Key, object? Value)[] ListAttributes() =>
        [("op", "conv"), ("stride", stride), ("padding", padding), ("dilation", dilation), ("groups", groups)];

    public override ValueShape InferShape(IReadOnlyList<Operand?> inputs)
    {
        GraphCheck.RequireCount(inputs, 3);
        var x = GraphCheck.RequireFloats(inputs[0]);
        var weight = GraphCheck.RequireWeight(inputs[1]);
        var axes = x.Rank - 2;
        GraphCheck.Require(x.IsBatched && axes is 1 or 2, "its input needs a batch axis, channels, and one or two spatial axes");
        GraphCheck.Require(
            weight.Rank == x.Rank && stride.Length == axes && padding.Length == axes && dilation.Length == axes,
            $"its weight and attributes must have {axes} spatial axes");
        var outputs = weight.Sizes[0];
        GraphCheck.Require(
            outputs % groups == 0 && (long)weight.Sizes[1] * groups == x.Channels,
            $"a weight of shape {weight} does not fit {x.Channels} channels in {groups} groups");
        GraphCheck.RequireOptionalWeight(inputs[2], outputs);
        var positions = Enumerable.Range(0, axes).Select(axis => CountPositions(x.Sizes[2 + axis], weight.Sizes[2 + axis], axis));
        return x.WithSizes([x.Sizes[0], outputs, .. positions]);
    }

    public override long CountWork(Node node) => (long)node.Shape.Size * (node.Inputs[1]!.Shape.Size / node.Shape.Channels);

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var shape = FindShape(node);
        var memory = lowering.Memory.Convolutions;
        if (PooledShape.Suits(shape) && FusePooling(node, lowering) is { } pooled)
        {
            var maps = lowering.Read(node.Input, ValueLayout.ChannelsLast);
            lowering.Add(new PooledConvLayer<F>(lowering.CreateResult(pooled, ValueLayout.ChannelsLast), maps, node, shape, memory));
            return;
        }

        // The first convolution reads the samples in the layout that they have.
        var isFirst = node.Input.Index == 0 && groups == 1;
        var convolution = isFirst
            ? new ConvolutionLayer(shape, new PatchScheme<F>(shape, isChannelsFirst: true), memory)
            : IConvolution.For<F>(shape, memory);
        var input = lowering.Read(node.Input, isFirst ? ValueLayout.Plain : ValueLayout.ChannelsLast);
        var last = lowering.FindOnlyReader(node) is { Operator: IClamp } clamp ? lowering.Fuse(clamp) : node;
        var pooling = lowering.FindOnlyReader(last);
        if (last.Operator is IClamp bounds && pooling?.Operator is MaxPoolOperator { IsHalving: true }
            && ClampedPoolLayer<F>.Supports(shape.Output))
        {
            var sums = lowering.CreateResult(node, ValueLayout.ChannelsLast);
            var result = lowering.CreateResult(lowering.Fuse(pooling), ValueLayout.ChannelsLast);
            lowering.Add(new ConvLayer<F>(sums, input, node, convolution, clamp: null) { LeavesBiasToReader = true });
            lowering.Add(new ClampedPoolLayer<F>(result, sums, shape.Output, node.Inputs[2], bounds));
            return;
        }

        var output = lowering.CreateResult(last, ValueLayout.ChannelsLast);
        lowering.Add(new ConvLayer<F>(output, input, node, convolution, last.Operator as IClamp));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call)
    {
        var convolution = new DeterministicConvolution(ToPair(stride, 1), ToPair(padding, 0), ToPair(dilation, 1), groups)
        {
            UsesCudnn = call.UsesCudnn,
        };
        if (stride.Length == 2)
            return convolution.Apply(call.Input, call.Inputs[1]!, call.Inputs[2]);
        return convolution.Apply(call.Input.unsqueeze(2), call.Inputs[1]!.unsqueeze(2), call.Inputs[2]).squeeze(2);
    }

    // A sequence is an image with one row.
    private static long[] ToPair(int[] values, int ofRows) => values.Length == 2 ? [values[0], values[1]] : [ofRows, values[0]];

    // Fuses a following ReLU and 2×2 max pooling, whose order does not matter. Returns the last of them, or null if there are none.
    private static Node? FusePooling(Node node, Lowering lowering)
    {
        if (lowering.FindOnlyReader(node) is not { } first || lowering.FindOnlyReader(first) is not { } second)
            return null;
        Operator[] operators = [first.Operator, second.Operator];
        if (!operators.Any(op => op is ReluOperator) || !operators.Any(op => op is MaxPoolOperator { IsHalving: true }))
            return null;
        lowering.Fuse(first);
        return lowering.Fuse(second);
    }

    private ConvolutionShape FindShape(Node node)
    {
        var sizes = node.Input.Shape.Sizes;
        var kernel = node.Inputs[1]!.Shape.Sizes;
        var isImage = sizes.Length == 4;
        var rows = isImage ? new FilterAxis(kernel[2], stride[0], padding[0], dilation[0]) : new FilterAxis(1);
        var columns = new FilterAxis(kernel[^1], stride[^1], padding[^1], dilation[^1]);
        return new(new(isImage ? sizes[2] : 1, sizes[^1], sizes[1]), kernel[0], rows, columns, groups);
    }

    private int CountPositions(int length, int kernel, int axis)
    {
        var room = length + (2L * padding[axis]) - ((long)dilation[axis] * (kernel - 1)) - 1;
        GraphCheck.Require(room >= 0, "its kernel is larger than its padded input");
        return (int)(room / stride[axis]) + 1;
    }
}
