namespace Starling.Training.Networks.Residual;

/// <summary>Six rows of numbers: the operands or results of a one-dimensional transform. A shorter transform uses the first ones.</summary>
internal readonly unsafe struct Line
{
    public readonly float* R0, R1, R2, R3, R4, R5;

    /// <summary>Creates rows that are <paramref name="step"/> numbers apart.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Line(float* first, nint step)
    {
        R0 = first;
        R1 = R0 + step;
        R2 = R1 + step;
        R3 = R2 + step;
        R4 = R3 + step;
        R5 = R4 + step;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Line(float** rows)
    {
        R0 = rows[0];
        R1 = rows[1];
        R2 = rows[2];
        R3 = rows[3];
        R4 = rows[4];
        R5 = rows[5];
    }
}

/// <summary>The parts of a <see cref="Line"/>'s rows that a transform visits.</summary>
/// <param name="Count">The number of runs.</param>
/// <param name="Length">The numbers in each run, a multiple of 16.</param>
/// <param name="FromStep">The distance between two runs of the operands.</param>
/// <param name="ToStep">The distance between two runs of the results.</param>
internal readonly record struct Runs(nint Count, nint Length, nint FromStep, nint ToStep);

/// <summary>
/// One matrix of Winograd's F(4, 3) with the points 0, ±1, ±2 and ∞ (Lavin and Gray 2016), applied to a vector of channels. The order
/// of its operations defines the bits, which are those of <see cref="Floats1"/> for every width.
/// </summary>
internal interface IWinogradTransform
{
    static abstract int Inputs { get; }

    static abstract int Outputs { get; }

    /// <summary>y[to] ← the matrix times x[from].</summary>
    static abstract void Apply(in Line x, nint from, in Line y, nint to);
}

/// <summary>The loop that applies a transform to many vectors.</summary>
internal static class WinogradLoop<F, T>
    where F : struct, IFloats<F>
    where T : struct, IWinogradTransform
{
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public static void Apply(in Line operands, in Line results, in Runs runs)
    {
        // Local copies stay in registers.
        var x = operands;
        var y = results;
        nint from = 0;
        nint to = 0;
        for (var run = runs.Count; run > 0; run--)
        {
            for (var end = from + runs.Length; from < end; from += F.Count, to += F.Count)
                T.Apply(x, from, y, to);
            from += runs.FromStep - runs.Length;
            to += runs.ToStep - runs.Length;
        }
    }
}

/// <summary>Bᵀ.</summary>
internal readonly unsafe struct InputTransform<F> : IWinogradTransform
    where F : struct, IFloats<F>
{
    public static int Inputs => 6;

    public static int Outputs => 6;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Apply(in Line x, nint from, in Line y, nint to)
    {
        F x1 = F.Load(x.R1[from]), x2 = F.Load(x.R2[from]), x3 = F.Load(x.R3[from]), x4 = F.Load(x.R4[from]);
        F even = F.Fma(x2, -4, x4), odd = F.Fma(x1, -4, x3), farEven = x4 - x2, farOdd = x3 - x1;
        F.Store(F.Fma(F.Load(x.R0[from]) - x2, 4, farEven), ref y.R0[to]);
        F.Store(even + odd, ref y.R1[to]);
        F.Store(even - odd, ref y.R2[to]);
        F.Store(F.Fma(farOdd, 2, farEven), ref y.R3[to]);
        F.Store(F.Fma(farOdd, -2, farEven), ref y.R4[to]);
        F.Store(F.Fma(farOdd, -4, F.Load(x.R5[from]) - x3), ref y.R5[to]);
    }
}

/// <summary>G.</summary>
internal readonly unsafe struct FilterTransform<F> : IWinogradTransform
    where F : struct, IFloats<F>
{
    public static int Inputs => 3;

    public static int Outputs => 6;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Apply(in Line x, nint from, in Line y, nint to)
    {
        F x0 = F.Load(x.R0[from]), x1 = F.Load(x.R1[from]), x2 = F.Load(x.R2[from]);
        F near = (x0 + x2) * (-1f / 6), far = F.Fma(x0, 1f / 24, x2 * (1f / 6));
        F.Store(x0 * 0.25f, ref y.R0[to]);
        F.Store(F.Fma(x1, -1f / 6, near), ref y.R1[to]);
        F.Store(F.Fma(x1, 1f / 6, near), ref y.R2[to]);
        F.Store(F.Fma(x1, 1f / 12, far), ref y.R3[to]);
        F.Store(F.Fma(x1, -1f / 12, far), ref y.R4[to]);
        F.Store(x2, ref y.R5[to]);
    }
}

/// <summary>Gᵀ.</summary>
internal readonly unsafe struct FilterGradientTransform<F> : IWinogradTransform
    where F : struct, IFloats<F>
{
    public static int Inputs => 6;

    public static int Outputs => 3;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Apply(in Line x, nint from, in Line y, nint to)
    {
        F x1 = F.Load(x.R1[from]), x2 = F.Load(x.R2[from]), x3 = F.Load(x.R3[from]), x4 = F.Load(x.R4[from]);
        F near = x1 + x2, far = x3 + x4;
        F.Store(F.Fma(far, 1f / 24, F.Fma(near, -1f / 6, F.Load(x.R0[from]) * 0.25f)), ref y.R0[to]);
        F.Store(F.Fma(x3 - x4, 1f / 12, (x2 - x1) * (1f / 6)), ref y.R1[to]);
        F.Store(F.Fma(far - near, 1f / 6, F.Load(x.R5[from])), ref y.R2[to]);
    }
}

/// <summary>Aᵀ.</summary>
internal readonly unsafe struct OutputTransform<F> : IWinogradTransform
    where F : struct, IFloats<F>
{
    public static int Inputs => 6;

    public static int Outputs => 4;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Apply(in Line x, nint from, in Line y, nint to)
    {
        F x1 = F.Load(x.R1[from]), x2 = F.Load(x.R2[from]), x3 = F.Load(x.R3[from]), x4 = F.Load(x.R4[from]);
        F even = x1 + x2, odd = x1 - x2, farEven = x3 + x4, farOdd = x3 - x4;
        F.Store(F.Load(x.R0[from]) + even + farEven, ref y.R0[to]);
        F.Store(F.Fma(farOdd, 2, odd), ref y.R1[to]);
        F.Store(F.Fma(farEven, 4, even), ref y.R2[to]);
        F.Store(F.Fma(farOdd, 8, odd) + F.Load(x.R5[from]), ref y.R3[to]);
    }
}

/// <summary>A.</summary>
internal readonly unsafe struct DeltaTransform<F> : IWinogradTransform
    where F : struct, IFloats<F>
{
    public static int Inputs => 4;

    public static int Outputs => 6;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Apply(in Line x, nint from, in Line y, nint to)
    {
        F x0 = F.Load(x.R0[from]), x1 = F.Load(x.R1[from]), x2 = F.Load(x.R2[from]), x3 = F.Load(x.R3[from]);
        F even = x0 + x2, odd = x1 + x3, farEven = F.Fma(x2, 4, x0), farOdd = F.Fma(x3, 4, x1);
        F.Store(x0, ref y.R0[to]);
        F.Store(even + odd, ref y.R1[to]);
        F.Store(even - odd, ref y.R2[to]);
        F.Store(F.Fma(farOdd, 2, farEven), ref y.R3[to]);
        F.Store(F.Fma(farOdd, -2, farEven), ref y.R4[to]);
        F.Store(x3, ref y.R5[to]);
    }
}
