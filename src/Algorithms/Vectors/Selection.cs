using System.Buffers;
using System.Numerics;

namespace Starling.Algorithms.Vectors;

/// <summary>The k largest magnitudes of a vector.</summary>
internal static class Selection
{
    private const uint Magnitude = 0x7FFFFFFF;
    private const int Digits = 1 << 11;
    private const int Lanes = 16;

    // Magnitudes order as their bit patterns do, so the k-th is found by radix: 11, 10 and 10 bits at a time.
    private const int FirstShift = 20;

    private const int SampleSize = 4096, MinSampledLength = 16 * SampleSize;

    /// <summary>into ← x with all but the k largest |x_j| set to 0; of equal magnitudes the lower index stays.</summary>
    public static void KeepLargest(int k, ReadOnlySpan<float> x, Span<float> into)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(k, x.Length);
        if (k == 0)
        {
            into.Clear();
            return;
        }

        var (threshold, ties) = SelectBySample(k, x) ?? KthMagnitude(k, x);
        var least = Vector512.Create(threshold);
        var i = 0;
        for (; i + Lanes <= x.Length; i += Lanes)
        {
            var values = Vector512.Create(x[i..]).AsUInt32();
            var bits = values & Vector512.Create(Magnitude);
            var equal = BitOperations.PopCount(Vector512.Equals(bits, least).ExtractMostSignificantBits());
            if (equal > ties)
            {
                KeepSome(threshold, ref ties, x.Slice(i, Lanes), into[i..]);
                continue;
            }

            ties -= equal;
            (values & Vector512.GreaterThanOrEqual(bits, least)).AsSingle().CopyTo(into[i..]);
        }

        KeepSome(threshold, ref ties, x[i..], into[i..]);
    }

    /// <summary>Returns the i-th sampled index. Multiples of the golden ratio spread evenly, and follow no column of a matrix.</summary>
    public static int FindSamplePosition(int i, int length) => (int)((unchecked((uint)i * 0x9E3779B9) * (ulong)length) >> 32);

    private static void KeepSome(uint threshold, ref int ties, ReadOnlySpan<float> x, Span<float> into)
    {
        for (var i = 0; i < x.Length; i++)
        {
            var bits = Bits(x[i]);
            var keep = bits > threshold || (bits == threshold && ties-- > 0);
            into[i] = keep ? x[i] : 0;
        }
    }

    // A sample brackets the k-th magnitude, so that only the values in the bracket need the exact selection. Null if the bracket misses.
    private static (uint Threshold, int Ties)? SelectBySample(int k, ReadOnlySpan<float> x)
    {
        if (x.Length < MinSampledLength)
            return null;
        var (low, high) = EstimateBracket(k, x);
        var bracket = ArrayPool<float>.Shared.Rent(x.Length / 8);
        (uint, int)? result = null;
        if (CollectBracket(x, low, high, bracket) is var (above, within) && above < k && k <= above + within)
            result = KthMagnitude(k - above, bracket.AsSpan(0, within));
        ArrayPool<float>.Shared.Return(bracket);
        return result;
    }

    private static (uint Low, uint High) EstimateBracket(int k, ReadOnlySpan<float> x)
    {
        Span<float> sample = stackalloc float[SampleSize];
        for (var i = 0; i < SampleSize; i++)
            sample[i] = x[FindSamplePosition(i, x.Length)];

        // The margin is about four standard deviations of the binomial rank.
        var share = (double)k / x.Length;
        var rank = (int)(share * SampleSize);
        var margin = 4 + (int)(4 * Math.Sqrt(rank * (1 - share)));
        var low = rank + margin <= SampleSize ? KthMagnitude(rank + margin, sample).Threshold : 0;
        var high = rank > margin ? KthMagnitude(rank - margin, sample).Threshold : Magnitude;
        return (low, high);
    }

    // Copies the values with magnitudes from low to high, and counts the larger ones. Null if they do not fit.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static (int Above, int Within)? CollectBracket(ReadOnlySpan<float> x, uint low, uint high, Span<float> into)
    {
        var bits = MemoryMarshal.Cast<float, uint>(x);
        var above = 0;
        var within = 0;
        for (var start = 0; start < x.Length; start += LaneMasks.Width)
        {
            if (within + LaneMasks.Width > into.Length)
                return null;
            var larger = LaneMasks.MarkAtLeast(bits[start..], Magnitude, high + 1);
            above += BitOperations.PopCount(larger);
            for (var mask = LaneMasks.MarkAtLeast(bits[start..], Magnitude, low) & ~larger; mask != 0; mask &= mask - 1)
                into[within++] = x[start + BitOperations.TrailingZeroCount(mask)];
        }

        return (above, within);
    }

    // The k-th magnitude, and how many of those equal to it are among the k.
    private static (uint Threshold, int Ties) KthMagnitude(int k, ReadOnlySpan<float> x)
    {
        Span<int> counts = stackalloc int[2 * Digits];
        counts.Clear();
        CountFirstDigits(x, counts);
        for (var digit = 0; digit < Digits; digit++)
            counts[digit] += counts[Digits + digit];
        var bucket = BucketOf(ref k, counts[..Digits]);
        var candidates = ArrayPool<uint>.Shared.Rent(counts[bucket]);
        var left = candidates.AsSpan(0, counts[bucket]);
        Collect(x, (uint)bucket, left);
        foreach (var shift in (ReadOnlySpan<int>)[10, 0])
            left = WithNextDigit(ref k, left, shift, counts[..(1 << 10)]);
        var found = left[0];
        ArrayPool<uint>.Shared.Return(candidates);
        return (found, k);
    }

    // Two tables in turn: neighbours have the same digit more often than not, and need not wait for each other's count.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void CountFirstDigits(ReadOnlySpan<float> x, Span<int> counts)
    {
        var bits = MemoryMarshal.Cast<float, uint>(x);
        var i = 0;
        for (; i + 2 <= bits.Length; i += 2)
        {
            counts[(int)((bits[i] & Magnitude) >> FirstShift)]++;
            counts[Digits + (int)((bits[i + 1] & Magnitude) >> FirstShift)]++;
        }

        if (i < bits.Length)
            counts[(int)((bits[i] & Magnitude) >> FirstShift)]++;
    }

    private static int BucketOf(ref int k, ReadOnlySpan<int> counts)
    {
        var bucket = counts.Length - 1;
        while (counts[bucket] < k)
            k -= counts[bucket--];
        return bucket;
    }

    private static void Collect(ReadOnlySpan<float> x, uint digit, Span<uint> into)
    {
        var found = 0;
        var i = 0;
        for (; i + Lanes <= x.Length; i += Lanes)
        {
            var bits = Vector512.Create(x[i..]).AsUInt32() & Vector512.Create(Magnitude);
            var mask = Vector512.Equals(bits >>> FirstShift, Vector512.Create(digit)).ExtractMostSignificantBits();
            for (; mask != 0; mask &= mask - 1)
                into[found++] = Bits(x[i + BitOperations.TrailingZeroCount(mask)]);
        }

        for (; i < x.Length; i++)
        {
            if (Bits(x[i]) >> FirstShift == digit)
                into[found++] = Bits(x[i]);
        }
    }

    // Of the candidates, those whose next digit is that of the k-th; moved to the front.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static Span<uint> WithNextDigit(scoped ref int k, Span<uint> candidates, int shift, scoped Span<int> counts)
    {
        counts.Clear();
        var mask = (uint)counts.Length - 1;
        foreach (var bits in candidates)
            counts[(int)((bits >> shift) & mask)]++;
        var bucket = BucketOf(ref k, counts);
        var found = 0;
        foreach (var bits in candidates)
        {
            if (((bits >> shift) & mask) == bucket)
                candidates[found++] = bits;
        }

        return candidates[..found];
    }

    private static uint Bits(float v) => BitConverter.SingleToUInt32Bits(v) & Magnitude;
}
