using System.Numerics.Tensors;
using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Operators;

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
