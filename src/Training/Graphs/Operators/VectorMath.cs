namespace Starling.Training.Graphs.Operators;

/// <summary>Functions of each lane. They only use exactly rounded operations, so their bits are portable. NaN stays NaN.</summary>
internal static class VectorMath<F>
    where F : struct, IFloats<F>
{
    // Below it, exp(x) is near the subnormal numbers, and is taken for 0.
    private const float LeastExponent = -87;

    private const int ExponentBias = 127;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static F Clamp(F x, F low, F high) => F.IfLess(x, low, low, F.IfLess(high, x, high, x));

    /// <summary>exp(x) for x ≤ 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static F Exp(F x)
    {
        var rest = SplitExp(x, out var power);
        return F.IfLess(x, LeastExponent, 0, (rest + 1) * power);
    }

    /// <summary>exp(x) − 1 for x ≤ 0, with a small relative error near 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static F ExpMinusOne(F x)
    {
        var rest = SplitExp(x, out var power);
        return F.Fma(rest, power, power - 1);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static F Sigmoid(F x)
    {
        var small = Exp(0 - F.Abs(x));
        return F.IfLess(x, 0, small, 1) / (small + 1);
    }

    /// <summary>Φ(x) = erfc(−x/√2) / 2, by the Chebyshev fit of Press et al. (1992), whose relative error is below 1.2·10⁻⁷.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static F NormalDistribution(F x)
    {
        var t = 1 / F.Fma(F.Abs(x), 0.35355339f, 1);
        var p = F.Fma(t, 0.17087277f, -0.82215223f);
        p = F.Fma(p, t, 1.48851587f);
        p = F.Fma(p, t, -1.13520398f);
        p = F.Fma(p, t, 0.27886807f);
        p = F.Fma(p, t, -0.18628806f);
        p = F.Fma(p, t, 0.09678418f);
        p = F.Fma(p, t, 0.37409196f);
        p = F.Fma(p, t, 1.00002368f);
        p = F.Fma(p, t, -1.26551223f);
        var tail = t * 0.5f * Exp(F.Fma(x * -0.5f, x, p));
        return F.IfLess(x, 0, tail, 1 - tail);
    }

    // exp(x) = power·(1 + result), where power = 2ⁿ. The result is the Taylor series of exp(r) − 1 for r = x − n·ln 2.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static F SplitExp(F x, out F power)
    {
        var bounded = F.IfLess(x, LeastExponent, LeastExponent, x);
        var n = F.Fma(bounded, (float)PortableMath.Log2E, PortableMath.RounderSingle) - PortableMath.RounderSingle;
        var r = F.Fma(n, -PortableMath.Ln2LowSingle, F.Fma(n, -PortableMath.Ln2Single, bounded));
        power = F.AsExponent(n + (PortableMath.RounderSingle + ExponentBias));
        var p = F.Fma(r, 1f / 5040, 1f / 720);
        p = F.Fma(p, r, 1f / 120);
        p = F.Fma(p, r, 1f / 24);
        p = F.Fma(p, r, 1f / 6);
        p = F.Fma(p, r, 0.5f);
        return F.Fma(p * r, r, r);
    }
}
