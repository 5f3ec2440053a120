using Starling.Training.Graphs.Nodes;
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
        var sizes = node.Input.Shape.Sizes;
        var weight = node.Inputs[1]!;
        var side = weight.Shape.Sizes[^1];
        var isSquare = sizes.Length == 4 && weight.Shape.Sizes[2] == side && stride[0] == stride[1] && padding[0] == padding[1];
        if (!isSquare || groups > 1 || dilation is not [1, 1])
            throw new NotSupportedException("This convolution has no native kernel yet.");
        if (side == 5 && stride[0] == 1 && padding[0] == 0 && node.Inputs[2] is { } bias
            && lowering.FindOnlyReader(node) is { Operator: ReluOperator } relu
            && lowering.FindOnlyReader(relu) is { Operator: MaxPoolOperator { IsHalving: true } } pool)
        {
            var input = lowering.Read(node.Input, ValueLayout.ChannelsLast);
            lowering.Fuse(relu);
            var stage = new Convolution(sizes[1], sizes[2], sizes[3], node.Shape.Channels, weight.Offset, bias.Offset);
            lowering.Add(new StageLayer(lowering.CreateResult(lowering.Fuse(pool), ValueLayout.ChannelsLast), input, stage));
            return;
        }

        if (side % 2 == 0 || padding[0] != side / 2 || node.Inputs[2] is not null)
            throw new NotSupportedException("This convolution has no native kernel yet.");
        var shape = new ConvolutionShape(new(sizes[2], sizes[3], sizes[1]), node.Shape.Channels, side, stride[0]);
        var patches = node.Input.Index == 0 ? new ImagePatches(shape) : null;
        shape = patches?.Convolution ?? shape;
        var x = lowering.Read(node.Input, patches is null ? ValueLayout.ChannelsLast : ValueLayout.Plain);
        var convolution = new ConvolutionLayer(shape, ConvolutionScheme.For<F>(shape), lowering.Memory.Convolutions);
        lowering.Add(new SchemeLayer(lowering.CreateResult(node, ValueLayout.ChannelsLast), x, weight, convolution, patches));
    }

    public override Tensor ApplyTorch(Node node, TorchCall call)
    {
        var convolution = new DeterministicConvolution(ToPair(stride, 1), ToPair(padding, 0), ToPair(dilation, 1), groups);
        if (stride.Length == 2)
            return convolution.Apply(call.Input, call.Inputs[1]!, call.Inputs[2]);
        return convolution.Apply(call.Input.unsqueeze(2), call.Inputs[1]!.unsqueeze(2), call.Inputs[2]).squeeze(2);
    }

    // A sequence is an image with one row.
    private static long[] ToPair(int[] values, int ofRows) => values.Length == 2 ? [values[0], values[1]] : [ofRows, values[0]];

    private int CountPositions(int length, int kernel, int axis)
    {
        var room = length + (2L * padding[axis]) - ((long)dilation[axis] * (kernel - 1)) - 1;
        GraphCheck.Require(room >= 0, "its kernel is larger than its padded input");
        return (int)(room / stride[axis]) + 1;
    }
}

/// <summary>A convolution without bias, as the matrix products of a <see cref="ConvolutionScheme"/>.</summary>
internal sealed class SchemeLayer(Value output, Value input, Operand weight, ConvolutionLayer convolution, ImagePatches? patches)
    : GraphLayer(output, input)
{
    private readonly ScratchArray _patchDeltas = new();

    public override long ScratchPerSample => patches?.Convolution.Input.Size ?? 0;

    public override void Forward(in Pass pass) =>
        convolution.Forward(weight.Read(pass), patches is null ? Input.Data : patches.Forward(Input.Data), Output.Data);

    public override void Backward(in Pass pass)
    {
        if (Input.NeedsDeltas && patches is null)
        {
            var deltas = Input.Storage.TakeDeltas(out var adds);
            convolution.Backward(weight.Read(pass), Output.Deltas, deltas, adds);
        }
        else if (Input.NeedsDeltas && patches is not null)
        {
            convolution.Backward(weight.Read(pass), Output.Deltas, _patchDeltas.Take(patches.Outputs.Length), adds: false);
            patches.Backward(_patchDeltas.Span, Input.Storage.TakeDeltasToAdd());
        }

        var target = weight.FindTarget(pass);
        if (!target.IsEmpty)
            convolution.AddGradient(patches is null ? Input.Data : patches.Outputs, Output.Deltas, pass.Factor, pass.Beta, target);
    }
}

/// <summary>A valid 5×5 convolution with bias, ReLU and 2×2 max pooling.</summary>
internal sealed class StageLayer(Value output, Value input, Convolution shape) : GraphLayer(output, input)
{
    private readonly ConvolutionStage _stage = new(shape);
    private readonly ScratchArray _inputDeltas = new();

    private int Images => Input.Data.Length / shape.InputSize;

    public override void Forward(in Pass pass)
    {
        _stage.Reserve(Images);
        _stage.Forward(pass.Parameters, Input.Storage.PaddedData, Images);
        _stage.Outputs[..Output.Data.Length].CopyTo(Output.Data);
    }

    public override void Backward(in Pass pass)
    {
        Output.Deltas.CopyTo(_stage.Deltas);
        var deltas = Input.NeedsDeltas ? _inputDeltas.Take(Input.Data.Length) : [];
        _stage.Backward(Input.Storage.PaddedData, Images, deltas);
        if (Input.NeedsDeltas)
        {
            var into = Input.Storage.TakeDeltasToAdd();
            System.Numerics.Tensors.TensorPrimitives.Add(into, deltas, into);
        }

        if (!pass.Target.IsEmpty)
            _stage.AddGradient(pass.Factor, pass.Beta, pass.Target);
    }
}
