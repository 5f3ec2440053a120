namespace Starling.Algorithms.Vectors;

/// <summary>Sums of float32 vectors in double.</summary>
internal static class WideSums
{
    /// <summary>into ← the numbers as float32; both are equally long.</summary>
    public static ReadOnlySpan<float> Round(ReadOnlySpan<double> numbers, Span<float> into)
    {
        for (var j = 0; j < into.Length; j++)
            into[j] = (float)numbers[j];
        return into;
    }

    /// <summary>sum ← sum + a·x, element by element.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Add(Span<double> sum, double a, ReadOnlySpan<float> x)
    {
        if (x.Length != sum.Length)
            throw new ArgumentException($"Cannot add a vector of length {x.Length} to a sum of length {sum.Length}.");
        ref var px = ref MemoryMarshal.GetReference(x);
        ref var into = ref MemoryMarshal.GetReference(sum);
        nuint i = 0, n = (nuint)x.Length;
        for (; i + 16 <= n; i += 16)
        {
            var (low, high) = Vector512.Widen(Vector512.LoadUnsafe(ref px, i));
            (Vector512.LoadUnsafe(ref into, i) + (low * a)).StoreUnsafe(ref into, i);
            (Vector512.LoadUnsafe(ref into, i + 8) + (high * a)).StoreUnsafe(ref into, i + 8);
        }

        for (; i < n; i++)
            Unsafe.Add(ref into, i) += Unsafe.Add(ref px, i) * a;
    }
}
