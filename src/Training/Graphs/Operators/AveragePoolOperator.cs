using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Average pooling, with sliding or adaptive windows.</summary>
/// <param name="windows">The windows.</param>
/// <param name="countsPadding">Whether the zeros of the padding count among the numbers of a window.</param>
internal sealed class AveragePoolOperator(PoolingRule windows, bool countsPadding) : PoolingOperator(windows)
{
    public override void Lower<F>(Node node, Lowering lowering)
    {
        var grid = FindGrid(node);
        if (grid.IsGlobal)
        {
            GlobalAverageLayer<F>.Lower(node, lowering);
            return;
        }

        var input = lowering.Read(node.Input, ValueLayout.ChannelsLast);
        lowering.Add(new AveragePoolLayer<F>(lowering.CreateResult(node, ValueLayout.ChannelsLast), input, grid, countsPadding));
    }

    protected override Tensor PoolImages(Tensor x, PoolingGrid grid)
    {
        if (grid.IsGlobal)
            return x.mean([2, 3], keepdim: true);
        if (grid.IsAdaptive)
            return nn.functional.adaptive_avg_pool2d(x, grid.Counts);
        return nn.functional.avg_pool2d(x, grid.Kernel, grid.Stride, grid.Padding, RoundsUp, countsPadding);
    }
}

/// <summary>Adds the inputs of each window row by row, and divides the sum.</summary>
internal sealed unsafe class AveragePoolLayer<F>(Value output, Value input, PoolingGrid grid, bool countsPadding)
    : PoolingLayer<F>(output, input, grid, countsPadding)
    where F : struct, IFloats<F>
{
    public override void Forward(in Pass pass) => VisitWindows<Average>(Input.Data, Output.Data, [], clears: false);

    public override void Backward(in Pass pass)
    {
        var deltas = Input.Storage.TakeDeltas(out var adds);
        VisitWindows<AddShares>(deltas, Output.Deltas, [], clears: !adds);
    }

    private readonly struct Average : IPoolingKernel
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        static void IPoolingKernel.Apply<V>(in PoolingWindow window, float* map, float* result, float* choice)
        {
            V sum = 0;
            for (var row = 0; row < window.Rows; row++)
            {
                var x = map + ((window.First + (row * window.Width)) * window.Channels);
                for (var column = 0; column < window.Columns; column++, x += window.Channels)
                    sum += V.Load(*x);
            }

            V.Store(sum / window.Divisor, ref *result);
        }
    }

    private readonly struct AddShares : IPoolingKernel
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        static void IPoolingKernel.Apply<V>(in PoolingWindow window, float* map, float* result, float* choice)
        {
            var share = V.Load(*result) / window.Divisor;
            for (var row = 0; row < window.Rows; row++)
            {
                var x = map + ((window.First + (row * window.Width)) * window.Channels);
                for (var column = 0; column < window.Columns; column++, x += window.Channels)
                    V.Store(V.Load(*x) + share, ref *x);
            }
        }
    }
}
