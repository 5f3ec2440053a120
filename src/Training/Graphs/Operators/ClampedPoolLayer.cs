using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Operators;

/// <summary>
/// Adds a convolution's bias, clamps, and applies 2×2 max pooling, in one pass over the maps. It has the bits of a
/// <see cref="ConvLayer{F}"/> that is followed by a <see cref="MaxPoolLayer{F}"/>. The convolution still computes the bias's gradient.
/// </summary>
internal sealed unsafe class ClampedPoolLayer<F>(Value output, Value input, MapShape map, Operand? bias, IClamp clamp)
    : GraphLayer(output, input)
    where F : struct, IFloats<F>
{
    // The choice of a window whose result is clamped. The others have the index of their maximum, from 0 to 3.
    private const float NoChoice = 4;

    private readonly ScratchArray _choices = new();
    private readonly ScratchArray _bias = new();

    private int Line => map.Width * map.Channels;

    public static bool Supports(MapShape map) => map.Height % 2 == 0 && map.Width % 2 == 0 && map.Channels % Floats16.Count == 0;

    public override void Forward(in Pass pass)
    {
        _choices.Take(Output.Data.Length);
        _bias.Take(map.Channels).Clear();
        if (bias is not null)
            bias.Read(pass).CopyTo(_bias.Span);
        SplitLines(static (layer, lines) => layer.PoolLines(lines));
    }

    // This layer is the only reader of its input, so it never adds to earlier deltas.
    public override void Backward(in Pass pass)
    {
        Input.Storage.TakeDeltas(out _);
        SplitLines(static (layer, lines) => layer.UnpoolLines(lines));
    }

    // As in PyTorch, the first of several equal inputs is chosen, and a window with NaN gives its last NaN.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Compare(ref F largest, ref F chosen, F value, F low, F high, F index)
    {
        value = F.IfLess(value, low, low, value);
        value = F.IfLess(high, value, high, value);
        chosen = F.IfLess(largest, value, index, chosen);
        largest = F.IfEqual(value, value, F.IfLess(largest, value, value, largest), value);
    }

    // A line is a row of windows.
    private void SplitLines(Action<ClampedPoolLayer<F>, StepPart> work)
    {
        var threads = StepThreads.Count(Input.Data.Length * StepThreads.OperationsPerElement);
        StepThreads.Split(Input.Data.Length / (2 * Line), threads, this, work);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void PoolLines(StepPart lines)
    {
        nint channels = map.Channels, below = Line;
        F low = clamp.Low, high = clamp.High;
        fixed (float* maps = Input.Data, results = Output.Data, choices = _choices.Span, biases = _bias.Span)
        {
            var at = lines.Start * below / 2;
            for (var line = lines.Start; line < lines.End; line++)
            {
                for (float* z = maps + (2 * line * below), end = z + below; z < end; z += channels)
                {
                    for (nint c = 0; c < channels; c += F.Count, z += F.Count, at += F.Count)
                    {
                        var b = F.Load(biases[c]);
                        F largest = float.NegativeInfinity, chosen = 0;
                        Compare(ref largest, ref chosen, F.Load(z[0]) + b, low, high, 0);
                        Compare(ref largest, ref chosen, F.Load(z[channels]) + b, low, high, 1);
                        Compare(ref largest, ref chosen, F.Load(z[below]) + b, low, high, 2);
                        Compare(ref largest, ref chosen, F.Load(z[below + channels]) + b, low, high, 3);
                        F.Store(largest, ref results[at]);
                        F.Store(F.IfLess(low, largest, F.IfLess(largest, high, chosen, NoChoice), NoChoice), ref choices[at]);
                    }
                }
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void UnpoolLines(StepPart lines)
    {
        nint channels = map.Channels, below = Line;
        fixed (float* maps = Input.Deltas, deltas = Output.Deltas, choices = _choices.Span)
        {
            var at = lines.Start * below / 2;
            for (var line = lines.Start; line < lines.End; line++)
            {
                for (float* z = maps + (2 * line * below), end = z + below; z < end; z += channels)
                {
                    for (nint c = 0; c < channels; c += F.Count, z += F.Count, at += F.Count)
                    {
                        // A pooling adds its deltas to zeros, which turns −0 into +0.
                        var delta = F.Load(deltas[at]) + 0;
                        var chosen = F.Load(choices[at]);
                        F.Store(F.IfEqual(chosen, 0, delta, 0), ref z[0]);
                        F.Store(F.IfEqual(chosen, 1, delta, 0), ref z[channels]);
                        F.Store(F.IfEqual(chosen, 2, delta, 0), ref z[below]);
                        F.Store(F.IfEqual(chosen, 3, delta, 0), ref z[below + channels]);
                    }
                }
            }
        }
    }
}
