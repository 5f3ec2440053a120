namespace Starling.Algorithms.Vectors;

/// <summary>Weighted sums of several vectors in one pass over memory.</summary>
internal static unsafe class WeightedSums
{
    /// <summary>Most operands of one pass: as many streams as a CPU prefetches well.</summary>
    private const int Group = 8;

    /// <summary>sum ← initial + Σ_i a_i·x_i. Each element is summed in the order of the operands.</summary>
    public static void Write(ReadOnlySpan<float> a, ReadOnlySpan<VectorStorage> x, Span<float> sum, float initial)
    {
        for (var start = 0; start < x.Length; start += Group)
        {
            var group = start..Math.Min(start + Group, x.Length);
            Add(a[group], x[group], sum, start == 0 ? initial : null);
        }
    }

    // Without an initial value, the terms are added to the sum so far.
    private static void Add(ReadOnlySpan<float> a, ReadOnlySpan<VectorStorage> x, Span<float> sum, float? initial)
    {
        var from = stackalloc float*[Group];
        for (var k = 0; k < x.Length; k++)
        {
            var values = FlatStorage.Read(x[k]);
            if (values.Length != sum.Length)
                throw new ArgumentException($"Cannot add a vector of length {values.Length} to a sum of length {sum.Length}.");
            // Memory of flat storages is pinned, and the storages are alive as long as the caller holds them.
            from[k] = (float*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(values));
        }

        fixed (float* into = sum)
        {
            var done = AddBlocks(a, from, into, sum.Length, initial);
            for (var i = done; i < sum.Length; i++)
            {
                var s = initial ?? into[i];
                for (var k = 0; k < a.Length; k++)
                    s += from[k][i] * a[k];
                into[i] = s;
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int AddBlocks(ReadOnlySpan<float> a, float** from, float* into, int length, float? initial)
    {
        var start = Vector512.Create(initial ?? 0);
        var i = 0;
        for (; i + 64 <= length; i += 64)
        {
            var (s0, s1, s2, s3) = initial is not null ? (start, start, start, start)
                : (Vector512.Load(into + i), Vector512.Load(into + i + 16), Vector512.Load(into + i + 32), Vector512.Load(into + i + 48));
            for (var k = 0; k < a.Length; k++)
            {
                var w = Vector512.Create(a[k]);
                var x = from[k] + i;
                s0 += Vector512.Load(x) * w;
                s1 += Vector512.Load(x + 16) * w;
                s2 += Vector512.Load(x + 32) * w;
                s3 += Vector512.Load(x + 48) * w;
            }

            s0.Store(into + i);
            s1.Store(into + i + 16);
            s2.Store(into + i + 32);
            s3.Store(into + i + 48);
        }

        return i;
    }
}
