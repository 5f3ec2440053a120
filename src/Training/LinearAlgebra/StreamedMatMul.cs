namespace Starling.Training.LinearAlgebra;

/// <summary>
/// A product of a few rows and a matrix that exceeds the L2 cache, such as the deltas of a small batch and the weights of a large dense
/// layer. Walking down the whole columns of that matrix would wait for every row, so it is read in bands, from left to right.
/// </summary>
internal static unsafe class StreamedMatMul
{
    private const int BandRows = 64, MinRows = 8, MinNumbersOfB = 1 << 18;

    public static bool Suits(in MatMulShape s) =>
        StreamingTile.IsSupported
        && s is { TransposeA: false, TransposeB: false, M: >= MinRows and <= 2 * StreamingTile.MaxRows, K: <= ScalarMatMul.MaxChain }
        && s.N % StreamingTile.Columns == 0
        && (long)s.K * s.N >= MinNumbersOfB;

    /// <summary>C ← A·B, with the bits of <see cref="ScalarMatMul"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Multiply(in MatMulShape s, float* a, float* b, float* c)
    {
        var strides = StreamingTile.FindStrides(s);
        strides.AheadStep = strides.Line;
        var upper = s.M / 2;
        var lowerA = (nint)upper * s.StrideA;
        var lowerC = (nint)upper * s.StrideC;
        for (var first = 0; first < s.K; first += BandRows, a += BandRows, b += BandRows * (nint)s.StrideB)
        {
            strides.Terms = Math.Min(BandRows, s.K - first);
            strides.Continues = first > 0;
            for (var left = 0; left < s.N; left += StreamingTile.Columns)
            {
                // Each of the two tiles prefetches half of the next columns.
                strides.Ahead = (nint)(b + left + StreamingTile.Columns);
                StreamingTile.Run(upper, strides, a, b + left, c + left);
                strides.Ahead += strides.Next;
                StreamingTile.Run(s.M - upper, strides, a + lowerA, b + left, c + lowerC + left);
            }
        }
    }
}
