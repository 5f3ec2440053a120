namespace Starling.Training.Networks.Residual;

/// <summary>The shape of one sample's feature map. Its numbers are stored channels last.</summary>
internal readonly record struct MapShape(int Height, int Width, int Channels)
{
    public int Positions => Height * Width;

    public int Size => checked(Positions * Channels);

    /// <summary>Returns the index of a position's first channel in the maps of a batch.</summary>
    public nint IndexOf(int sample, int y, int x) => (((((nint)sample * Height) + y) * Width) + x) * Channels;
}

/// <summary>How a filter moves along one axis of a map, with PyTorch's meaning of each attribute.</summary>
internal readonly record struct FilterAxis(int Size, int Stride = 1, int Padding = 0, int Dilation = 1)
{
    /// <summary>Whether the filter reads neighbouring positions and moves by one position.</summary>
    public bool IsContiguous => Stride == 1 && Dilation == 1;

    public int CountOutputs(int inputs) => checked((int)(((inputs + (2L * Padding) - (Dilation * (Size - 1L)) - 1) / Stride) + 1));

    /// <summary>Returns the input position that a tap reads for an output position. It may be in the padding.</summary>
    public long InputOf(int output, int tap) => ((long)output * Stride) + ((long)tap * Dilation) - Padding;

    /// <summary>Returns the output positions for which a tap reads the map and not its padding.</summary>
    public Interval FindOutputs(int tap, int inputs, int outputs) => FindSteps(InputOf(0, tap), Stride, inputs, outputs);

    /// <summary>Returns the taps that read the map and not its padding for an output position.</summary>
    public Interval FindTaps(int output, int inputs) => FindSteps(InputOf(output, 0), Dilation, inputs, Size);

    // The numbers i below count for which 0 ≤ first + i·step < inputs.
    private static Interval FindSteps(long first, int step, int inputs, int count)
    {
        var start = Math.Clamp((step - 1 - first) / step, 0, count);
        var end = Math.Clamp((inputs + (step - 1L) - first) / step, start, count);
        return new((int)start, (int)end);
    }
}

/// <summary>The integers from <paramref name="Start"/> up to, but not including, <paramref name="End"/>.</summary>
internal readonly record struct Interval(int Start, int End)
{
    public int Length => End - Start;

    public bool Contains(int value) => value >= Start && value < End;

    public int CountBelow(int value) => Math.Clamp(value - Start, 0, Length);
}

/// <summary>
/// A convolution without bias. Its weights have PyTorch's shape (outputs, channels / groups, rows, columns). A one-dimensional
/// convolution has maps and filters of one row.
/// </summary>
internal sealed record ConvolutionShape(MapShape Input, int Outputs, FilterAxis Rows, FilterAxis Columns, int Groups = 1)
{
    public MapShape Output { get; } = new(Rows.CountOutputs(Input.Height), Columns.CountOutputs(Input.Width), Outputs);

    /// <summary>The number of positions in a filter.</summary>
    public int Taps { get; } = checked(Rows.Size * Columns.Size);

    /// <summary>The number of input channels in a group.</summary>
    public int GroupChannels { get; } = Input.Channels / Groups;

    /// <summary>The number of output channels in a group.</summary>
    public int GroupOutputs { get; } = Outputs / Groups;

    public int WeightCount => checked(Outputs * GroupChannels * Taps);

    public bool IsContiguous => Rows.IsContiguous && Columns.IsContiguous;

    public bool IsPadded => Rows.Padding > 0 || Columns.Padding > 0;

    /// <summary>Returns the batch size, given the lengths of a batch's maps. Kernels call it before they work with pointers.</summary>
    /// <exception cref="ArgumentException">The lengths do not belong to one batch.</exception>
    public int CountSamples(int inputs, int outputs)
    {
        var samples = inputs / Input.Size;
        if (inputs != samples * Input.Size || outputs != (long)samples * Output.Size)
            throw new ArgumentException($"{inputs} inputs and {outputs} outputs are not the maps of one batch for {this}.");
        return samples;
    }
}
