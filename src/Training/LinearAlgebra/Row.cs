namespace Starling.Training.LinearAlgebra;

/// <summary>
/// Passes over one row; all spans of a call have one length. Number j of a sum is added to lane j mod 16, ascending from +0, and the lanes
/// are folded 8, 4, 2, 1, whatever the width of the vectors.
/// </summary>
internal static class Row<F>
    where F : struct, IFloats<F>
{
    private const int Lanes = ScalarMatMul.Lanes;

    // Below it eˣ is taken for 0: subnormal numbers would slow down every product that they enter.
    private const float LeastExponent = -60;

    /// <summary>Σ x.</summary>
    public static float Sum(ReadOnlySpan<float> x)
    {
        var (lanes, whole) = (default(Sums), x.Length & -Lanes);
        for (var lane = 0; lane < Lanes; lane += F.Count)
        {
            F sum = 0;
            for (var j = lane; j < whole; j += Lanes)
                sum += F.Load(x[j]);
            F.Store(sum, ref lanes[lane]);
        }

        for (var j = whole; j < x.Length; j++)
            lanes[j - whole] += x[j];
        return Fold(lanes);
    }

    /// <summary>Σ x·y, by fused multiply-adds.</summary>
    public static float Dot(ReadOnlySpan<float> x, ReadOnlySpan<float> y)
    {
        var (lanes, whole) = (default(Sums), x.Length & -Lanes);
        for (var lane = 0; lane < Lanes; lane += F.Count)
        {
            F sum = 0;
            for (var j = lane; j < whole; j += Lanes)
                sum = F.Fma(F.Load(x[j]), F.Load(y[j]), sum);
            F.Store(sum, ref lanes[lane]);
        }

        for (var j = whole; j < x.Length; j++)
            lanes[j - whole] = MathF.FusedMultiplyAdd(x[j], y[j], lanes[j - whole]);
        return Fold(lanes);
    }

    /// <summary>The largest number; anything where one is NaN.</summary>
    public static float Max(ReadOnlySpan<float> x)
    {
        var (lanes, largest, j) = (default(Sums), float.NegativeInfinity, 0);
        F most = largest;
        for (; j <= x.Length - F.Count; j += F.Count)
            most = F.IfLess(most, F.Load(x[j]), F.Load(x[j]), most);
        F.Store(most, ref lanes[0]);
        for (var lane = 0; lane < F.Count; lane++)
            largest = float.MaxNative(largest, lanes[lane]);
        for (; j < x.Length; j++)
            largest = float.MaxNative(largest, x[j]);
        return largest;
    }

    /// <summary>y ← (x − shift)·factor.</summary>
    public static void Scale(ReadOnlySpan<float> x, float shift, float factor, Span<float> y)
    {
        var j = 0;
        for (; j <= x.Length - F.Count; j += F.Count)
            F.Store((F.Load(x[j]) - shift) * factor, ref y[j]);
        if (j < x.Length)
            Row<Floats1>.Scale(x[j..], shift, factor, y[j..]);
    }

    /// <summary>y ← (x − shift)·w.</summary>
    public static void Weigh(ReadOnlySpan<float> x, float shift, ReadOnlySpan<float> w, Span<float> y)
    {
        var j = 0;
        for (; j <= x.Length - F.Count; j += F.Count)
            F.Store((F.Load(x[j]) - shift) * F.Load(w[j]), ref y[j]);
        if (j < x.Length)
            Row<Floats1>.Weigh(x[j..], shift, w[j..], y[j..]);
    }

    /// <summary>y ← fma(x, w, b).</summary>
    public static void MultiplyAdd(ReadOnlySpan<float> x, ReadOnlySpan<float> w, ReadOnlySpan<float> b, Span<float> y)
    {
        var j = 0;
        for (; j <= x.Length - F.Count; j += F.Count)
            F.Store(F.Fma(F.Load(x[j]), F.Load(w[j]), F.Load(b[j])), ref y[j]);
        if (j < x.Length)
            Row<Floats1>.MultiplyAdd(x[j..], w[j..], b[j..], y[j..]);
    }

    /// <summary>y ← y + (x − shift − along·u)·factor.</summary>
    public static void AddRest(ReadOnlySpan<float> x, float shift, float along, ReadOnlySpan<float> u, float factor, Span<float> y)
    {
        var j = 0;
        for (; j <= x.Length - F.Count; j += F.Count)
            F.Store(F.Load(y[j]) + ((F.Load(x[j]) - shift - (F.Load(u[j]) * along)) * factor), ref y[j]);
        if (j < x.Length)
            Row<Floats1>.AddRest(x[j..], shift, along, u[j..], factor, y[j..]);
    }

    /// <summary>x ← exp(x − shift) for x ≤ shift, with the bits of <see cref="PortableMath.ExpSingle"/>; 0 below e⁻⁶⁰.</summary>
    public static void Exp(Span<float> x, float shift)
    {
        // With the bias of exponents, the lowest bits of the rounded number are the exponent of 2ⁿ.
        const float rounder = PortableMath.RounderSingle;
        const float biased = rounder + 127;
        var terms = PortableMath.ExpTermsSingle;
        F c4 = terms[0], c3 = terms[1], c2 = terms[2], c1 = terms[3], c0 = terms[4], one = 1;
        var j = 0;
        for (; j <= x.Length - F.Count; j += F.Count)
        {
            var u = F.Load(x[j]) - shift;
            var n = F.Fma(u, (float)PortableMath.Log2E, rounder) - rounder;
            var r = F.Fma(n, -PortableMath.Ln2LowSingle, F.Fma(n, -PortableMath.Ln2Single, u));
            var p = F.Fma(F.Fma(F.Fma(F.Fma(c4, r, c3), r, c2), r, c1), r, c0);
            var sum = one + r;
            F.Store(F.IfLess(u, LeastExponent, 0, (sum + F.Fma(p, r * r, one - sum + r)) * F.AsExponent(n + biased)), ref x[j]);
        }

        if (j < x.Length)
            Row<Floats1>.Exp(x[j..], shift);
    }

    /// <summary>u ← u·Φ(u) and bell ← its derivative, from bell = exp(−u²/2); Φ by Abramowitz and Stegun 7.1.26.</summary>
    public static void Gelu(Span<float> u, Span<float> bell)
    {
        const float rootOfHalf = 0.70710678f, density = 0.39894228f;
        F one = 1;
        var j = 0;
        for (; j <= u.Length - F.Count; j += F.Count)
        {
            F x = F.Load(u[j]), e = F.Load(bell[j]);
            var t = one / F.Fma(F.Abs(x), 0.3275911f * rootOfHalf, one);
            var p = F.Fma(F.Fma(F.Fma(F.Fma(t, 1.061405429f, -1.453152027f), t, 1.421413741f), t, -0.284496736f), t, 0.254829592f);
            var tail = p * (t * (e * 0.5f));
            var phi = F.IfLess(x, 0, tail, one - tail);
            F.Store(x * phi, ref u[j]);
            F.Store(F.Fma(x * e, density, phi), ref bell[j]);
        }

        if (j < u.Length)
            Row<Floats1>.Gelu(u[j..], bell[j..]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static float Fold(in Sums lanes)
    {
        var four = Vector128.LoadUnsafe(in lanes[0]) + Vector128.LoadUnsafe(in lanes[8])
            + (Vector128.LoadUnsafe(in lanes[4]) + Vector128.LoadUnsafe(in lanes[12]));
        return four[0] + four[2] + (four[1] + four[3]);
    }

    [InlineArray(Lanes)]
    private struct Sums
    {
        private float _first;
    }
}
