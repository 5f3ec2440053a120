namespace Starling.Training.LinearAlgebra;

/// <summary>
/// Row-major matrix products on the calling thread, bit-identical on every processor. <see cref="ScalarMatMul"/> defines the results,
/// which do not depend on vector width, blocking, alignment, batch or thread.
/// </summary>
internal static unsafe class MatMul
{
    /// <summary>Whether the processor has fused multiply-add; else each one is a call.</summary>
    public static bool IsFast => Fma.IsSupported || AdvSimd.Arm64.IsSupported;

    /// <summary>
    /// Whether to compute with 512-bit vectors. .NET advises against them on Skylake and Cascade Lake, where they lower the clock rate, but
    /// matrix multiplications and convolutions gain much more than they lose.
    /// </summary>
    public static bool HasWideVectors => Avx512F.IsSupported;

    /// <summary>What a user should know of a processor that is not <see cref="IsFast"/>; else empty.</summary>
    public static IReadOnlyList<string> Notes => IsFast ? [] :
        ["This CPU or .NET runtime does not support fused multiply-add: training is many times slower, but the result is the same."];

    /// <summary>C ← α·op(A)·op(B) + β·C.</summary>
    /// <param name="s">Sizes m, n, k and what is transposed.</param>
    /// <param name="alpha">Factor of the product.</param>
    /// <param name="a">A, m×k, or k×m if transposed.</param>
    /// <param name="b">B, k×n, or n×k if transposed.</param>
    /// <param name="beta">Factor of C before the product; with 0, C is only written.</param>
    /// <param name="c">C, m×n.</param>
    /// <exception cref="ArgumentException">An operand is too small.</exception>
    public static void Multiply(in MatMulShape s, float alpha, ReadOnlySpan<float> a, ReadOnlySpan<float> b, float beta, Span<float> c)
    {
        s.Check(a.Length, b.Length, c.Length);
        fixed (float* pa = a, pb = b, pc = c)
        {
            if (!IsFast)
                ScalarMatMul.Multiply(s, alpha, pa, pb, beta, pc);
            else if (alpha == 1 && beta == 0 && StreamedMatMul.Suits(s))
                StreamedMatMul.Multiply(s, pa, pb, pc);
            else if (HasWideVectors)
                TiledMatMul<Float512, Vector512<float>, float>.Multiply(s, alpha, pa, pb, beta, pc);
            else if (Vector256.IsHardwareAccelerated)
                TiledMatMul<Float256, Vector256<float>, float>.Multiply(s, alpha, pa, pb, beta, pc);
            else
                TiledMatMul<Float128, Vector128<float>, float>.Multiply(s, alpha, pa, pb, beta, pc);
        }
    }

    /// <inheritdoc cref="Multiply(in MatMulShape, float, ReadOnlySpan{float}, ReadOnlySpan{float}, float, Span{float})"/>
    public static void Multiply(
        in MatMulShape s, double alpha, ReadOnlySpan<double> a, ReadOnlySpan<double> b, double beta, Span<double> c)
    {
        s.Check(a.Length, b.Length, c.Length);
        fixed (double* pa = a, pb = b, pc = c)
        {
            if (!IsFast)
                ScalarMatMul.Multiply(s, alpha, pa, pb, beta, pc);
            else if (HasWideVectors)
                TiledMatMul<Double512, Vector512<double>, double>.Multiply(s, alpha, pa, pb, beta, pc);
            else if (Vector256.IsHardwareAccelerated)
                TiledMatMul<Double256, Vector256<double>, double>.Multiply(s, alpha, pa, pb, beta, pc);
            else
                TiledMatMul<Double128, Vector128<double>, double>.Multiply(s, alpha, pa, pb, beta, pc);
        }
    }
}
