using System.Numerics;

namespace Starling.Training.LinearAlgebra;

/// <summary>x·Wᵀ with few columns, each number summed in 16 lanes as <see cref="ScalarMatMul"/> defines it.</summary>
/// <typeparam name="L">Width of the vectors.</typeparam>
/// <typeparam name="V">The vector.</typeparam>
/// <typeparam name="T">float.</typeparam>
internal static unsafe class NarrowMatMul<L, V, T>
    where L : struct, ILanes<V, T>
    where V : unmanaged
    where T : unmanaged, IBinaryFloatingPointIeee754<T>
{
    private const int Lanes = ScalarMatMul.Lanes;

    // Enough sums to keep the processor busy. More rows, also where there are registers for them, would only be more kernels to compile.
    private const int Rows = 6;

    // From the first lane of a number to that of the number below it.
    private const int Line = ScalarMatMul.MaxNarrow * Lanes;

    // Lanes that the last k mod 16 terms take, from entry k mod 16 on.
    private static ReadOnlySpan<int> Keep =>
        [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1];

    /// <inheritdoc cref="ScalarMatMul.Multiply"/>
    [SkipLocalsInit]
    public static void Multiply(in MatMulShape s, float alpha, float* a, float* b, float beta, float* c)
    {
        var sums = stackalloc float[Rows * Line];
        for (var i = 0; i < s.M; i += Rows, a += Rows * (nint)s.K, c += Rows * s.N)
        {
            var rows = Math.Min(Rows, s.M - i);
            SumWhole(rows, s.N, s.K, a, b, sums);
            if (s.K % Lanes != 0)
                AddRest(rows, s.N, s.K, a, b, sums);
            Fold(rows, s.N, alpha, sums, beta, c);
        }
    }

    // Tiles of all rows by two columns.
    private static void SumWhole(int rows, int columns, int k, float* x, float* w, float* sums)
    {
        var strides = new Strides(
            k / Lanes, (nint)k * sizeof(float), Lanes * sizeof(float), Lanes * sizeof(float), (nint)k * sizeof(float),
            Line * sizeof(float), Lanes * sizeof(float));
        for (var j = 0; j < columns; j += 2, w += 2 * (nint)k, sums += 2 * Lanes)
        {
            for (var l = 0; l < Lanes; l += L.Count)
            {
                if (j + 1 < columns)
                    Tiles<L, V, T, N2, N2>.Run(rows, strides, (byte*)(x + l), (byte*)(w + l), (byte*)(sums + l), T.One, T.Zero);
                else
                    Tiles<L, V, T, N1, N2>.Run(rows, strides, (byte*)(x + l), (byte*)(w + l), (byte*)(sums + l), T.One, T.Zero);
            }
        }
    }

    // One load from k − 16 on and a mask: nothing is read past the end.
    private static void AddRest(int rows, int columns, int k, float* x, float* w, float* sums)
    {
        fixed (int* keep = &Keep[k % Lanes])
        {
            for (var l = 0; l < Lanes; l += 8)
            {
                var (mask, at) = (Vector256.Load(keep + l).AsSingle(), k - Lanes + l);
                for (nint i = 0; i < rows; i++)
                {
                    var terms = Vector256.Load(x + (i * k) + at) & mask;
                    for (nint j = 0; j < columns; j++)
                    {
                        var to = sums + (i * Line) + (j * Lanes) + l;
                        Vector256.FusedMultiplyAdd(terms, Vector256.Load(w + (j * k) + at) & mask, Vector256.Load(to)).Store(to);
                    }
                }
            }
        }
    }

    // Four numbers at a time.
    private static void Fold(int rows, int columns, float alpha, float* sums, float beta, float* c)
    {
        for (var i = 0; i < rows; i++, sums += Line, c += columns)
        {
            for (var j = 0; j < columns; j += 4)
            {
                var x = sums + (j * Lanes);
                var (p, q, r, s) = Transposition.Transpose(
                    Quarter(x), Quarter(x + Lanes), Quarter(x + (2 * Lanes)), Quarter(x + (3 * Lanes)));
                var sum = (p + r) + (q + s);
                if (j + 4 <= columns)
                {
                    Transposition.Add(alpha, sum, beta, c + j);
                    continue;
                }

                for (var t = j; t < columns; t++)
                    c[t] = beta == 0 ? alpha * sum[t - j] : float.FusedMultiplyAdd(alpha, sum[t - j], beta * c[t]);
            }
        }
    }

    private static Vector128<float> Quarter(float* lanes) =>
        (Vector128.Load(lanes) + Vector128.Load(lanes + 8)) + (Vector128.Load(lanes + 4) + Vector128.Load(lanes + 12));
}
