namespace Starling.Training.Networks.Residual;

/// <summary>3×3 max pooling with stride 2 and padding 1. As in PyTorch, the first of several equal values gets the gradient.</summary>
internal sealed unsafe class MaxPoolingLayer<F>(MapShape input)
    where F : struct, IFloats<F>
{
    private readonly ConvolutionShape _window = new(input, input.Channels, new(3, 2, 1), new(3, 2, 1));
    private readonly ScratchArray _outputs = new(), _chosenTaps = new();

    public ReadOnlySpan<float> Outputs => _outputs.Span;

    public ReadOnlySpan<float> Forward(ReadOnlySpan<float> inputs)
    {
        var length = inputs.Length / input.Size * _window.Output.Size;
        _outputs.Take(length).Fill(float.NegativeInfinity);
        _chosenTaps.Take(length).Fill(-1);
        Visit(inputs, Outputs, &KeepLarger);
        return Outputs;
    }

    /// <summary>After <see cref="Forward"/>, adds the deltas of the outputs to those of the inputs.</summary>
    public void Backward(ReadOnlySpan<float> deltas, Span<float> into)
    {
        Visit(into, deltas, &AddIfChosen);
    }

    // A window of NaN gives −∞, which the next convolution and normalisation turn into NaN again.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void KeepLarger(float* x, float* y, float* chosen, float tap, nint channels)
    {
        for (nint c = 0; c < channels; c += F.Count)
        {
            F value = F.Load(x[c]), largest = F.Load(y[c]);
            F.Store(F.IfLess(largest, value, value, largest), ref y[c]);
            F.Store(F.IfLess(largest, value, tap, F.Load(chosen[c])), ref chosen[c]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddIfChosen(float* x, float* y, float* chosen, float tap, nint channels)
    {
        for (nint c = 0; c < channels; c += F.Count)
            F.Store(F.Load(x[c]) + F.IfLess(F.Abs(F.Load(chosen[c]) - tap), 0.5f, F.Load(y[c]), 0), ref x[c]);
    }

    // Calls a function for each output position and each input position in its window.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Visit(ReadOnlySpan<float> inputs, ReadOnlySpan<float> outputs, delegate*<float*, float*, float*, float, nint, void> visit)
    {
        var (output, channels) = (_window.Output, input.Channels);
        fixed (float* x = inputs[..(outputs.Length / output.Size * input.Size)], y = outputs, chosen = _chosenTaps.Span[..outputs.Length])
        {
            for (var at = 0; at < outputs.Length; at += channels)
            {
                var (sample, position) = Math.DivRem(at / channels, output.Positions);
                var top = (int)_window.Rows.InputOf(position / output.Width, 0);
                var left = (int)_window.Columns.InputOf(position % output.Width, 0);
                for (var tap = 0; tap < 9; tap++)
                {
                    var (row, column) = (top + (tap / 3), left + (tap % 3));
                    if (input.Contains(row, column))
                        visit(x + input.IndexOf(sample, row, column), y + at, chosen + at, tap, channels);
                }
            }
        }
    }
}
