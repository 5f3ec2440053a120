namespace Starling.Training.Networks.Pooled;

/// <summary>The inner loop of <see cref="NarrowForward{F}"/>: six output channels at the four positions of a pooling window.</summary>
internal static unsafe class NarrowTile<L, V>
    where L : struct, ILanes<V, float>
    where V : unmanaged
{
    private const int WindowPositions = 4;

    // AVX2's 16 registers hold the sums of only one row of the window.
    private static bool HasLowerRow
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => sizeof(V) == 64;
    }

    /// <summary>Writes sums of the shape (outputs, positions, lanes).</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Sum(PooledShape shape, float* filters, float* input, float* sums)
    {
        Run(shape, filters, input, (V*)sums);
        if (!HasLowerRow)
            Run(shape, filters, input + (shape.Line * L.Count), (V*)sums + 2);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Run(PooledShape shape, float* filters, float* input, V* sums)
    {
        nint right = shape.Channels * L.Count;
        nint below = shape.Line * L.Count;
        nint length = shape.Run * L.Count;
        var both = right + below;
        var rows = shape.FilterRows;
        Window w0 = default, w1 = default, w2 = default, w3 = default, w4 = default, w5 = default;
        for (; rows > 0; rows--, input += below - length)
        {
            var end = input + length;
            do
            {
                var a = L.Load((byte*)input);
                var b = L.Load((byte*)(input + right));
                var c = HasLowerRow ? L.Load((byte*)(input + below)) : default;
                var d = HasLowerRow ? L.Load((byte*)(input + both)) : default;
                w0.Add(a, b, c, d, filters);
                w1.Add(a, b, c, d, filters + 1);
                w2.Add(a, b, c, d, filters + 2);
                w3.Add(a, b, c, d, filters + 3);
                w4.Add(a, b, c, d, filters + 4);
                w5.Add(a, b, c, d, filters + 5);
                filters += L.Count;
                input += L.Count;
            }
            while (input < end);
        }

        w0.Store(sums);
        w1.Store(sums + WindowPositions);
        w2.Store(sums + (2 * WindowPositions));
        w3.Store(sums + (3 * WindowPositions));
        w4.Store(sums + (4 * WindowPositions));
        w5.Store(sums + (5 * WindowPositions));
    }

    /// <summary>The sums of one output channel at the positions of a pooling window.</summary>
    private struct Window
    {
        private V _a;
        private V _b;
        private V _c;
        private V _d;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(V a, V b, V c, V d, float* filter)
        {
            var weight = L.Spread(*filter);
            _a = L.MultiplyAdd(a, weight, _a);
            _b = L.MultiplyAdd(b, weight, _b);
            if (!HasLowerRow)
                return;
            _c = L.MultiplyAdd(c, weight, _c);
            _d = L.MultiplyAdd(d, weight, _d);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void Store(V* to)
        {
            to[0] = _a;
            to[1] = _b;
            if (!HasLowerRow)
                return;
            to[2] = _c;
            to[3] = _d;
        }
    }
}
