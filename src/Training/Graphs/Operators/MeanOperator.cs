using System.Numerics.Tensors;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using Tensor = TorchSharp.torch.Tensor;

namespace Starling.Training.Graphs.Operators;

/// <summary>The mean over some axes.</summary>
internal sealed class MeanOperator(int[] axes, bool keepsAxes) : SumOperator(axes, keepsAxes)
{
    public static new MeanOperator Read(Attributes attributes) =>
        new(attributes.ReadIntegers("axes", min: 0), attributes.ReadBoolean("keep"));

    public override (string Key, object? Value)[] ListAttributes() => [("op", "mean"), ("axes", Axes), ("keep", KeepsAxes)];

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var x = node.Input.Shape;
        if (Axes[0] == 2 && Axes.Length == x.Rank - 2)
            GlobalAverageLayer<F>.Lower(node, lowering);
        else
            LowerSum<F>(node, lowering, divisor: x.Size / node.Shape.Size);
    }

    public override Tensor ApplyTorch(Node node, TorchCall call) => call.Input.mean([.. Axes.Select(axis => (long)axis)], KeepsAxes);
}

/// <summary>The mean of each channel over all positions, which are added in order. The input has its channels last.</summary>
internal sealed unsafe class GlobalAverageLayer<F>(Value output, Value input) : GraphLayer(output, input)
    where F : struct, IFloats<F>
{
    private readonly int _channels = input.Shape.Channels;
    private readonly int _positions = input.Shape.Positions;

    /// <summary>Adds the layer for a node. All operators that can express this mean use it, so that they are bit-identical.</summary>
    public static void Lower(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input, ValueLayout.ChannelsLast);
        lowering.Add(new GlobalAverageLayer<F>(lowering.CreateResult(node, ValueLayout.Plain), input));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Forward(in Pass pass)
    {
        var means = Output.Data;
        means.Clear();
        fixed (float* x = Input.Data, sums = means)
        {
            var row = x;
            for (var start = 0; start < means.Length; start += _channels)
            {
                for (var position = 0; position < _positions; position++, row += _channels)
                    Channels<F>.Add(row, sums + start, _channels);
            }
        }

        TensorPrimitives.Divide(means, _positions, means);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Backward(in Pass pass)
    {
        var shares = Output.Deltas;
        TensorPrimitives.Divide(shares, _positions, shares);
        fixed (float* deltas = Input.Storage.TakeDeltas(out var adds), share = shares)
        {
            var row = deltas;
            for (var start = 0; start < shares.Length; start += _channels)
            {
                for (var position = 0; position < _positions; position++, row += _channels)
                {
                    if (adds)
                        Channels<F>.Add(share + start, row, _channels);
                    else
                        Channels<F>.Copy(share + start, row, _channels);
                }
            }
        }
    }
}
