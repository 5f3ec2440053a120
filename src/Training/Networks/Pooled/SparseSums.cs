namespace Starling.Training.Networks.Pooled;

/// <summary>A nonzero delta, and the offset of the numbers that it multiplies.</summary>
internal readonly record struct SparseTerm(int Offset, float Factor);

/// <summary>Rows of numbers that are <paramref name="stride"/> apart.</summary>
internal readonly unsafe struct StridedRows(float* start, nint stride)
{
    public float* Start { get; } = start;

    public nint Stride { get; } = stride;
}

/// <summary>Sums of a few terms, each of which is a factor times the numbers under a filter.</summary>
internal static unsafe class SparseSums<F>
    where F : struct, IFloats<F>
{
    /// <summary>The numbers of a row that one call handles at most.</summary>
    public static int Strip => 2 * F.Count;

    /// <summary>Rounds a length up to whole vectors.</summary>
    public static int RoundUp(int length) => (length + F.Count - 1) / F.Count * F.Count;

    /// <summary>
    /// to ← to + Σ factor·from[offset] for each row, with one chain of fused multiply-adds per number. It handles two vectors of each
    /// row, or one if <paramref name="length"/> does not exceed that.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Add(SparseTerm* terms, SparseTerm* end, StridedRows from, StridedRows to, int rows, int length)
    {
        if (terms == end)
            return;
        if (length > F.Count)
            Add<N2>(terms, end, from, to, rows);
        else
            Add<N1>(terms, end, from, to, rows);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Add<TWide>(SparseTerm* terms, SparseTerm* end, StridedRows from, StridedRows to, int rows)
        where TWide : unmanaged
    {
        if (F.Count == 16)
            SparseTile<Float512, Vector512<float>, TWide>.AddRows(terms, end, from, to, rows);
        else if (F.Count == 8)
            SparseTile<Float256, Vector256<float>, TWide>.AddRows(terms, end, from, to, rows);
        else if (F.Count == 4)
            SparseTile<Float128, Vector128<float>, TWide>.AddRows(terms, end, from, to, rows);
        else
            SparseTile<Float32, float, TWide>.AddRows(terms, end, from, to, rows);
    }
}

/// <summary>The inner loop of <see cref="SparseSums{F}"/>, whose sums stay in registers.</summary>
/// <typeparam name="L">The width of the vectors.</typeparam>
/// <typeparam name="V">The vector.</typeparam>
/// <typeparam name="TWide">Its size is the number of vectors in a row, 1 or 2.</typeparam>
internal static unsafe class SparseTile<L, V, TWide>
    where L : struct, ILanes<V, float>
    where V : unmanaged
    where TWide : unmanaged
{
    private const int MaxRows = 5;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void AddRows(SparseTerm* terms, SparseTerm* end, StridedRows from, StridedRows to, int rows)
    {
        for (; rows > MaxRows; rows -= MaxRows)
        {
            AddTile<N5>(terms, end, from, to);
            from = new(from.Start + (MaxRows * from.Stride), from.Stride);
            to = new(to.Start + (MaxRows * to.Stride), to.Stride);
        }

        switch (rows)
        {
            case 1: AddTile<N1>(terms, end, from, to); break;
            case 2: AddTile<N2>(terms, end, from, to); break;
            case 3: AddTile<N3>(terms, end, from, to); break;
            case 4: AddTile<N4>(terms, end, from, to); break;
            default: AddTile<N5>(terms, end, from, to); break;
        }
    }

    // The size of TRows is the number of rows. The compiler removes the branches on it.
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void AddTile<TRows>(SparseTerm* term, SparseTerm* end, StridedRows from, StridedRows to)
        where TRows : unmanaged
    {
        Sums r0 = default, r1 = default, r2 = default, r3 = default, r4 = default;
        var start = from.Start;
        nint row = from.Stride, row2 = 2 * row, row3 = 3 * row, row4 = 4 * row;
        do
        {
            var factor = L.ToFactor(term->Factor);
            var x = start + term->Offset;
            r0.Add(factor, x);
            if (sizeof(TRows) > 1) r1.Add(factor, x + row);
            if (sizeof(TRows) > 2) r2.Add(factor, x + row2);
            if (sizeof(TRows) > 3) r3.Add(factor, x + row3);
            if (sizeof(TRows) > 4) r4.Add(factor, x + row4);
        }
        while (++term < end);

        var y = to.Start;
        r0.AddTo(y);
        if (sizeof(TRows) > 1) r1.AddTo(y += to.Stride);
        if (sizeof(TRows) > 2) r2.AddTo(y += to.Stride);
        if (sizeof(TRows) > 3) r3.AddTo(y += to.Stride);
        if (sizeof(TRows) > 4) r4.AddTo(y + to.Stride);
    }

    /// <summary>The sums of one row.</summary>
    private struct Sums
    {
        private V _first;
        private V _second;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(V factor, float* x)
        {
            _first = L.MultiplyAddFactor(factor, ((V*)x)[0], _first);
            if (sizeof(TWide) > 1)
                _second = L.MultiplyAddFactor(factor, ((V*)x)[1], _second);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void AddTo(float* y)
        {
            var to = (V*)y;
            to[0] = L.Add(to[0], _first);
            if (sizeof(TWide) > 1)
                to[1] = L.Add(to[1], _second);
        }
    }
}
