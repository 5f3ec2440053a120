namespace Starling.Algorithms.Vectors;

/// <summary>
/// Sums over the elements of a vector: double accumulators in a fixed number of lanes, added in a fixed order, so that
/// a result depends on the numbers alone.
/// </summary>
internal static class Reductions
{
    /// <summary>Σ x_j·y_j.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double Dot(ReadOnlySpan<float> x, ReadOnlySpan<float> y)
    {
        if (x.Length != y.Length)
            throw new ArgumentException($"Cannot compute the dot product of vectors of lengths {x.Length} and {y.Length}.");
        ref var px = ref MemoryMarshal.GetReference(x);
        ref var py = ref MemoryMarshal.GetReference(y);
        var (low, high) = (Vector512<double>.Zero, Vector512<double>.Zero);
        nuint i = 0, n = (nuint)x.Length;
        for (; i + 16 <= n; i += 16)
        {
            var (xl, xh) = Vector512.Widen(Vector512.LoadUnsafe(ref px, i));
            var (yl, yh) = Vector512.Widen(Vector512.LoadUnsafe(ref py, i));
            low += xl * yl;
            high += xh * yh;
        }

        var sum = Fold(low + high);
        for (; i < n; i++)
            sum += (double)x[(int)i] * y[(int)i];
        return sum;
    }

    /// <summary>Sets y ← a·x + b·y + z, and returns Σ y_j². The sum is bit-identical to that of <see cref="Dot"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double SumAndSquare(float a, ReadOnlySpan<float> x, float b, Span<float> y, ReadOnlySpan<float> z)
    {
        var low = Vector512<double>.Zero;
        var high = Vector512<double>.Zero;
        var i = 0;
        for (; i + 16 <= y.Length; i += 16)
        {
            var p = (Vector512.Create(x[i..]) * a) + (Vector512.Create<float>(y[i..]) * b) + Vector512.Create(z[i..]);
            p.CopyTo(y[i..]);
            var (pl, ph) = Vector512.Widen(p);
            low += pl * pl;
            high += ph * ph;
        }

        var sum = Fold(low + high);
        for (; i < y.Length; i++)
        {
            y[i] = (x[i] * a) + (y[i] * b) + z[i];
            sum += (double)y[i] * y[i];
        }

        return sum;
    }

    /// <summary>Σ (x_j − y_j)², from differences in double.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double SquaredDistance(ReadOnlySpan<float> x, ReadOnlySpan<float> y)
    {
        if (x.Length != y.Length)
            throw new ArgumentException($"Cannot compute the distance between vectors of lengths {x.Length} and {y.Length}.");
        ref var px = ref MemoryMarshal.GetReference(x);
        ref var py = ref MemoryMarshal.GetReference(y);
        var (low, high) = (Vector512<double>.Zero, Vector512<double>.Zero);
        nuint i = 0, n = (nuint)x.Length;
        for (; i + 16 <= n; i += 16)
        {
            var (xl, xh) = Vector512.Widen(Vector512.LoadUnsafe(ref px, i));
            var (yl, yh) = Vector512.Widen(Vector512.LoadUnsafe(ref py, i));
            low += (xl - yl) * (xl - yl);
            high += (xh - yh) * (xh - yh);
        }

        var sum = Fold(low + high);
        for (; i < n; i++)
        {
            var difference = (double)x[(int)i] - y[(int)i];
            sum += difference * difference;
        }

        return sum;
    }

    /// <summary>Σ |x_j|.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double Norm1(ReadOnlySpan<float> x)
    {
        ref var px = ref MemoryMarshal.GetReference(x);
        var (low, high) = (Vector512<double>.Zero, Vector512<double>.Zero);
        nuint i = 0, n = (nuint)x.Length;
        for (; i + 16 <= n; i += 16)
        {
            var (xl, xh) = Vector512.Widen(Vector512.Abs(Vector512.LoadUnsafe(ref px, i)));
            low += xl;
            high += xh;
        }

        var sum = Fold(low + high);
        for (; i < n; i++)
            sum += Math.Abs((double)x[(int)i]);
        return sum;
    }

    /// <summary>Whether no element is infinite or NaN.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static bool AllFinite(ReadOnlySpan<float> x)
    {
        // x·0 is 0 for a finite x and NaN for any other; NaN survives the sum.
        ref var px = ref MemoryMarshal.GetReference(x);
        var zeros = Vector512<float>.Zero;
        nuint i = 0, n = (nuint)x.Length;
        for (; i + 16 <= n; i += 16)
            zeros += Vector512.LoadUnsafe(ref px, i) * 0f;
        var rest = 0f;
        for (; i < n; i++)
            rest += x[(int)i] * 0f;
        return rest == 0 && zeros == Vector512<float>.Zero;
    }

    private static double Fold(Vector512<double> lanes) =>
        ((lanes[0] + lanes[1]) + (lanes[2] + lanes[3])) + ((lanes[4] + lanes[5]) + (lanes[6] + lanes[7]));
}
