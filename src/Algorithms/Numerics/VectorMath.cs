using static Starling.Algorithms.Numerics.PortableMath;

namespace Starling.Algorithms.Numerics;

/// <summary>Functions of <see cref="PortableMath"/> for eight numbers at a time, with bit-identical results.</summary>
internal static class VectorMath
{
    /// <summary>The steps of <see cref="PortableMath.Log"/>, for positive numbers that are neither subnormal nor infinite.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static Vector512<double> Log(Vector512<double> x)
    {
        var (one, twoThirds, rounder) = (Vector512<double>.One, Vector512.Create(TwoThirds), Vector512.Create(Rounder));
        var above = (x.AsInt64() - Vector512.Create(SqrtHalfBits)) >> 52;
        var n = (rounder.AsInt64() + above).AsDouble() - rounder;
        var m = (x.AsInt64() - (above << 52)).AsDouble();
        var (up, down) = (m + one, m - one);
        var inverse = one / up;
        var s = down * inverse;
        var sLow = (Vector512.FusedMultiplyAdd(-s, up, down) - (s * (m - (up - one)))) * inverse;
        var square = s * s;
        var cube = s * square;
        var cubeLow = Vector512.FusedMultiplyAdd(s, square, -cube) + (s * Vector512.FusedMultiplyAdd(s, s, -square)) + (3 * square * sLow);
        var rest = square * Polynomial(square, LogTerms);
        var factor = twoThirds + rest;
        var factorLow = twoThirds - factor + rest + Vector512.Create(TwoThirdsLow);
        var term = cube * factor;
        var termLow = Vector512.FusedMultiplyAdd(cube, factor, -term) + (cube * factorLow) + (cubeLow * factor);
        var log = (2 * s) + term;
        var low = (2 * s) - log + term + (termLow + (2 * sLow));
        var sum = (n * Ln2) + log;
        return sum + (low + ((n * Ln2) - sum + log + (n * Ln2Low)));
    }

    /// <summary>The steps of <see cref="PortableMath.SinCos"/>, for angles from 0 to 2π.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static (Vector512<double> Sin, Vector512<double> Cos) SinCos(Vector512<double> x)
    {
        var (one, rounder) = (Vector512<double>.One, Vector512.Create(Rounder));
        var shifted = Vector512.FusedMultiplyAdd(x, Vector512.Create(TwoOverPi), rounder);
        var n = shifted - rounder;
        var first = Vector512.FusedMultiplyAdd(n, Vector512.Create(-HalfPi), x);
        var second = n * HalfPiLow;
        var r = first - second;
        var low = first - r - second - Vector512.FusedMultiplyAdd(n, Vector512.Create(HalfPiLow), -second) - (n * HalfPiLowest);
        var square = r * r;
        var squareLow = Vector512.FusedMultiplyAdd(r, r, -square);
        var half = one - (0.5 * square);
        var sin = r + Vector512.FusedMultiplyAdd(square * r, Polynomial(square, SinTerms), low * half);
        var rest = (one - half) - (0.5 * square) - (0.5 * squareLow) - (r * low);
        var cos = half + Vector512.FusedMultiplyAdd(square * square, Polynomial(square, CosTerms), rest);

        // The lowest two bits are the quadrant.
        var quadrant = shifted.AsUInt64();
        var isOdd = Vector512.Equals(quadrant & Vector512<ulong>.One, Vector512<ulong>.One).AsDouble();
        return (
            Vector512.ConditionalSelect(isOdd, cos, sin) ^ (quadrant >> 1 << 63).AsDouble(),
            Vector512.ConditionalSelect(isOdd, sin, cos) ^ ((quadrant + Vector512<ulong>.One) >> 1 << 63).AsDouble());
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<double> Polynomial(Vector512<double> x, ReadOnlySpan<double> terms)
    {
        var sum = Vector512<double>.Zero;
        foreach (var term in terms)
            sum = Vector512.FusedMultiplyAdd(sum, x, Vector512.Create(term));
        return sum;
    }
}
