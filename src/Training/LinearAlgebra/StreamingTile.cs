namespace Starling.Training.LinearAlgebra;

/// <summary>
/// The AVX-512 tile for products that would otherwise wait for memory. It prefetches <see cref="Strides.Ahead"/> while it computes, and
/// can continue the sums in C. A chain that is computed in several parts is bit-identical to one that is computed at once.
/// </summary>
internal static unsafe class StreamingTile
{
    public const int MaxRows = 12, Columns = 32;

    public static bool IsSupported => MatMul.HasWideVectors;

    /// <summary>Returns the strides for a product whose B is not transposed.</summary>
    public static Strides FindStrides(in MatMulShape s)
    {
        const nint size = sizeof(float), vector = Columns / 2 * size;
        var row = s.TransposeA ? size : s.StrideA * size;
        var step = s.TransposeA ? s.StrideA * size : size;
        return new(s.K, row, step, s.StrideB * size, vector, s.StrideC * size, vector);
    }

    /// <summary>C ← A·B for <see cref="Columns"/> columns. With <see cref="Strides.Continues"/>, the sums start with C.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Run(int rows, in Strides strides, float* a, float* b, float* c) =>
        Tiles<Float512, Vector512<float>, float, N2, StreamingScalars>.Run(rows, strides, (byte*)a, (byte*)b, (byte*)c, 1, 0);
}
