using Starling.Training.Networks.Residual;

namespace Starling.Training.Networks.Pooled;

/// <summary>The sizes of a convolution that is followed by ReLU and 2×2 max pooling. The kernels see its input with the padding.</summary>
internal sealed class PooledShape(ConvolutionShape convolution)
{
    /// <summary>Marks a pooling window whose maximum is not positive. The others store the index of their maximum, from 0 to 3.</summary>
    public const int NoChoice = 4;

    /// <summary>The numbers after a batch's maps that a kernel may read, or overwrite if it writes those maps.</summary>
    public const int Slack = 16;

    private const int MaxSide = 11, MaxOutputs = ScalarMatMul.MaxChain, WideChannels = 64;

    public MapShape Padded { get; } = new(
        convolution.Input.Height + (2 * convolution.Rows.Padding),
        convolution.Input.Width + (2 * convolution.Columns.Padding),
        convolution.Input.Channels);

    public MapShape Convolved { get; } = convolution.Output;

    /// <summary>The result. Pooling drops an odd last row or column.</summary>
    public MapShape Pooled { get; } = new(convolution.Output.Height / 2, convolution.Output.Width / 2, convolution.Outputs);

    public int Channels { get; } = convolution.Input.Channels;

    public int Outputs { get; } = convolution.Outputs;

    public int FilterRows { get; } = convolution.Rows.Size;

    public int FilterColumns { get; } = convolution.Columns.Size;

    public int Taps { get; } = convolution.Taps;

    /// <summary>The numbers under one row of a filter, which are contiguous in the input.</summary>
    public int Run { get; } = convolution.Columns.Size * convolution.Input.Channels;

    /// <summary>The numbers in a row of the padded input.</summary>
    public int Line { get; } = (convolution.Input.Width + (2 * convolution.Columns.Padding)) * convolution.Input.Channels;

    /// <summary>Whether each row of a filter has a sum of its own. This is part of the definition of the bits.</summary>
    public bool SumsByRow => Channels >= 16;

    /// <summary>
    /// Returns whether the fused kernel is used for a convolution. The choice decides the bits, so it depends on the shape alone.
    /// </summary>
    public static bool Suits(ConvolutionShape shape)
    {
        if (shape is not { Groups: 1, IsContiguous: true, Outputs: <= MaxOutputs, Output: { Height: >= 2, Width: >= 2 } })
            return false;
        if (shape.Taps == 1 || shape.Rows.Size > MaxSide || shape.Columns.Size > MaxSide)
            return false;

        // This kernel multiplies the padding, which the other schemes skip.
        if (2 * (long)shape.Rows.Padding > shape.Input.Height || 2 * (long)shape.Columns.Padding > shape.Input.Width)
            return false;

        // Winograd's scheme saves as much in all three passes as sparse deltas do in two.
        return shape.Taps > 9 || (shape.Input.Channels < WideChannels && !WinogradScheme<Floats1>.Supports(shape));
    }
}
