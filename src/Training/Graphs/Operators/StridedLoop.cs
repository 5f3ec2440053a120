using Starling.Training.Graphs.Nodes;

namespace Starling.Training.Graphs.Operators;

/// <summary>The places of a loop's elements in the buffer of a value.</summary>
/// <param name="Strides">The distance between two neighbours along each axis of the loop. It is 0 where the value is broadcast.</param>
/// <param name="SampleStride">The distance between two samples, or 0 if the value is not batched.</param>
/// <param name="Offset">The place of the first element.</param>
internal sealed record StridedView(int[] Strides, int SampleStride, int Offset = 0)
{
    public static StridedView Of(Value value) => new(value.ComputeStrides(), value.Shape.IsBatched ? value.Shape.Size : 0);

    /// <summary>Returns the view of a value that is broadcast to a shape with <paramref name="rank"/> axes.</summary>
    public static StridedView Broadcast(Value value, int rank)
    {
        var view = Of(value);
        var strides = view.Strides.Select((stride, axis) => value.Shape.Sizes[axis] == 1 ? 0 : stride);
        return view with { Strides = [.. new int[rank - value.Shape.Rank], .. strides] };
    }

    /// <summary>Returns the view that starts <paramref name="count"/> elements later along an axis.</summary>
    public StridedView Skip(int axis, int count) => this with { Offset = Offset + (count * Strides[axis]) };
}

/// <summary>One axis of a <see cref="StridedLoop"/>, with its stride in each of the three buffers.</summary>
internal readonly record struct LoopAxis(int Count, int A, int B, int C);

/// <summary>
/// Visits the elements of a shape in up to three buffers, in the order in which the first one stores them. Axes that follow each other in
/// all buffers are merged. The two innermost axes form a block, over which a kernel loops itself.
/// </summary>
internal sealed class StridedLoop
{
    private readonly LoopAxis[] _outerAxes;
    private readonly LoopAxis _sampleStrides;
    private readonly (int A, int B, int C) _offsets;
    private readonly int _blocksPerSample;
    private readonly bool _isBatched;

    /// <summary>Creates a loop over a shape. All its elements must lie within each view's buffer, because kernels do not check.</summary>
    public StridedLoop(ValueShape shape, StridedView a, StridedView b, StridedView? c = null)
    {
        c ??= b;
        var axes = MergeAxes(shape.Sizes.Select((count, axis) => new LoopAxis(count, a.Strides[axis], b.Strides[axis], c.Strides[axis])));
        while (axes.Count < 2)
            axes.Add(new(1, 0, 0, 0));
        Columns = axes[0];
        Rows = axes[1];
        _outerAxes = [.. axes.Skip(2)];
        _sampleStrides = new(1, a.SampleStride, b.SampleStride, c.SampleStride);
        _offsets = (a.Offset, b.Offset, c.Offset);
        _blocksPerSample = shape.Size / Rows.Count / Columns.Count;
        _isBatched = shape.IsBatched;
    }

    public LoopAxis Rows { get; }

    /// <summary>The innermost axis.</summary>
    public LoopAxis Columns { get; }

    public int CountBlocks(int samples) => _isBatched ? samples * _blocksPerSample : _blocksPerSample;

    /// <summary>Returns the place of a block's first element in each buffer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public (int A, int B, int C) FindBlock(int block)
    {
        var start = _offsets;
        foreach (var axis in _outerAxes)
        {
            start = Advance(start, axis, block % axis.Count);
            block /= axis.Count;
        }

        return Advance(start, _sampleStrides, block);
    }

    private static (int A, int B, int C) Advance((int A, int B, int C) start, LoopAxis axis, int steps) =>
        (start.A + (steps * axis.A), start.B + (steps * axis.B), start.C + (steps * axis.C));

    // Returns the innermost axis first.
    private static List<LoopAxis> MergeAxes(IEnumerable<LoopAxis> axes)
    {
        var merged = new List<LoopAxis>();
        foreach (var axis in axes.Where(axis => axis.Count > 1).OrderBy(axis => axis.A))
        {
            if (merged is [.., var inner] && Continues(axis, inner))
                merged[^1] = inner with { Count = inner.Count * axis.Count };
            else
                merged.Add(axis);
        }

        return merged;
    }

    private static bool Continues(LoopAxis outer, LoopAxis inner) =>
        outer.A == (long)inner.A * inner.Count && outer.B == (long)inner.B * inner.Count && outer.C == (long)inner.C * inner.Count;
}
