using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;
using static TorchSharp.torch;

namespace Starling.Training.Graphs.Operators;

/// <summary>Max pooling, with sliding or adaptive windows.</summary>
internal sealed class MaxPoolOperator(PoolingRule windows) : PoolingOperator(windows)
{
    /// <summary>Creates a pooling with a square window.</summary>
    public MaxPoolOperator(int side, int stride, int padding)
        : this(new SlidingWindows([side, side], [stride, stride], [padding, padding], RoundsUp: false))
    {
    }

    /// <summary>Whether it has 2×2 windows that do not overlap, and drops an odd last row or column.</summary>
    public bool IsHalving => Windows is SlidingWindows { Kernel: [2, 2], Stride: [2, 2], Padding: [0, 0], RoundsUp: false };

    public override (string Key, object? Value)[] ListAttributes() => Windows is SlidingWindows sliding
        ? [("op", "max_pool"), ("kernel", sliding.Kernel), ("stride", sliding.Stride), ("padding", sliding.Padding),
            ("ceil", sliding.RoundsUp)]
        : base.ListAttributes();

    public override void Lower<F>(Node node, Lowering lowering)
    {
        var input = lowering.Read(node.Input, ValueLayout.ChannelsLast);
        lowering.Add(new MaxPoolLayer<F>(lowering.CreateResult(node, ValueLayout.ChannelsLast), input, FindGrid(node)));
    }

    protected override Tensor PoolImages(Tensor x, PoolingGrid grid) => grid.IsAdaptive
        ? nn.functional.adaptive_max_pool2d(x, grid.Counts)
        : nn.functional.max_pool2d(x, grid.Kernel, grid.Stride, grid.Padding, ceil_mode: RoundsUp);
}

/// <summary>As in PyTorch, the first of several equal inputs gets the gradient, and a window with NaN gives its last NaN.</summary>
internal sealed unsafe class MaxPoolLayer<F>(Value output, Value input, PoolingGrid grid)
    : PoolingLayer<F>(output, input, grid, countsPadding: false)
    where F : struct, IFloats<F>
{
    // The position of each result in its map. A value has at most 2²⁴ elements per sample, so float32 holds it exactly.
    private readonly ScratchArray _choices = new();

    public override void Forward(in Pass pass) =>
        VisitWindows<FindLargest>(Input.Data, Output.Data, _choices.Take(Output.Data.Length), clears: false);

    public override void Backward(in Pass pass)
    {
        var deltas = Input.Storage.TakeDeltas(out var adds);
        VisitWindows<AddToChosen>(deltas, Output.Deltas, _choices.Span, clears: !adds);
    }

    private readonly struct FindLargest : IPoolingKernel
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        static void IPoolingKernel.Apply<V>(in PoolingWindow window, float* map, float* result, float* choice)
        {
            V largest = float.NegativeInfinity;
            V chosen = window.First;
            for (var row = 0; row < window.Rows; row++)
            {
                var first = window.First + (row * window.Width);
                V position = first;
                var x = map + (first * window.Channels);
                for (var column = 0; column < window.Columns; column++, x += window.Channels, position += 1)
                {
                    var value = V.Load(*x);
                    chosen = V.IfEqual(value, value, V.IfLess(largest, value, position, chosen), position);
                    largest = V.IfEqual(value, value, V.IfLess(largest, value, value, largest), value);
                }
            }

            V.Store(largest, ref *result);
            V.Store(chosen, ref *choice);
        }
    }

    private readonly struct AddToChosen : IPoolingKernel
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        static void IPoolingKernel.Apply<V>(in PoolingWindow window, float* map, float* result, float* choice)
        {
            var delta = V.Load(*result);
            var chosen = V.Load(*choice);
            for (var row = 0; row < window.Rows; row++)
            {
                var first = window.First + (row * window.Width);
                V position = first;
                var x = map + (first * window.Channels);
                for (var column = 0; column < window.Columns; column++, x += window.Channels, position += 1)
                    V.Store(V.Load(*x) + V.IfEqual(chosen, position, delta, 0), ref *x);
            }
        }
    }
}
