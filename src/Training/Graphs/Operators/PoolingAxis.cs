using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Graphs.Operators;

/// <summary>The windows of a pooling along one spatial axis. No window is empty.</summary>
/// <param name="Length">The length of the input.</param>
/// <param name="Count">The length of the output.</param>
/// <param name="Kernel">The length of a window, or 0 for adaptive windows.</param>
/// <param name="Stride">The distance between two windows.</param>
/// <param name="Padding">The positions before and after the input that windows may cover.</param>
internal readonly record struct PoolingAxis(int Length, int Count, int Kernel, int Stride, int Padding)
{
    /// <summary>The only row of a sequence, which is pooled as an image.</summary>
    public static PoolingAxis SingleRow => new(1, 1, 1, 1, 0);

    public bool IsAdaptive => Kernel == 0;

    /// <summary>An upper bound for the inputs in a window.</summary>
    public int MaxWindow => Math.Min(Length, IsAdaptive ? (Length / Count) + 2 : Kernel);

    /// <summary>Returns the windows of an adaptive pooling, which are ordinary ones if they divide the input evenly.</summary>
    public static PoolingAxis Adapt(int length, int count)
    {
        var kernel = length % count == 0 ? length / count : 0;
        return new(length, count, kernel, kernel, 0);
    }

    /// <summary>Returns the windows of an ordinary pooling. With <paramref name="roundsUp"/>, the last one may be incomplete.</summary>
    /// <exception cref="InputException">There is no window, or one would hold only padding.</exception>
    public static PoolingAxis Slide(int length, int kernel, int stride, int padding, bool roundsUp)
    {
        GraphCheck.Require(padding <= kernel / 2, "its padding must be at most half of its kernel");
        var room = length + (2 * padding) - kernel + (roundsUp ? stride - 1 : 0);
        GraphCheck.Require(room >= 0, "its kernel is larger than its padded input");
        var count = (room / stride) + 1;

        // As in PyTorch, the last window must start before the end of the input.
        if ((count - 1) * stride >= length + padding)
            count--;
        return new(length, count, kernel, stride, padding);
    }

    /// <summary>Returns the first input of a window, its number of inputs, and that number with the padding that it covers.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public (int Start, int Size, int PaddedSize) FindWindow(int index)
    {
        if (IsAdaptive)
        {
            var first = (int)((long)index * Length / Count);
            var size = (int)((((index + 1L) * Length) + Count - 1) / Count) - first;
            return (first, size, size);
        }

        var start = (index * Stride) - Padding;
        var end = Math.Min(start + Kernel, Length + Padding);
        return (Math.Max(start, 0), Math.Min(end, Length) - Math.Max(start, 0), end - start);
    }
}

/// <summary>The windows of a pooling of images. A sequence is an image with one row.</summary>
internal sealed record PoolingGrid(PoolingAxis Rows, PoolingAxis Columns)
{
    /// <summary>Whether the only window is the whole map, without padding.</summary>
    public bool IsGlobal => IsWhole(Rows) && IsWhole(Columns);

    public bool IsAdaptive => Rows.IsAdaptive || Columns.IsAdaptive;

    public long[] Counts => [Rows.Count, Columns.Count];

    public long[] Kernel => [Rows.Kernel, Columns.Kernel];

    public long[] Stride => [Rows.Stride, Columns.Stride];

    public long[] Padding => [Rows.Padding, Columns.Padding];

    private static bool IsWhole(PoolingAxis axis) => axis is { Count: 1, Padding: 0 } && axis.Kernel >= axis.Length;
}
