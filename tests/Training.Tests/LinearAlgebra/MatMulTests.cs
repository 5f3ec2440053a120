using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Starling.Training.Tests.LinearAlgebra;

/// <summary>Products of all shapes, and at every width of vectors, against <see cref="ScalarMatMul"/>, to the bit.</summary>
public sealed unsafe class MatMulTests
{
    private static readonly int[] _sizes = [1, 2, 3, 5, 7, 8, 10, 13, 15, 16, 17, 20, 25, 31, 32, 33, 48, 49, 64, 65, 100, 200];

    // STARLING_TEST_PRODUCTS=6000 is the long run: 36,000 products in three minutes.
    private static int Shapes =>
        int.TryParse(Environment.GetEnvironmentVariable("STARLING_TEST_PRODUCTS"), out var count) ? count : 300;

    private delegate void Product<T>(in MatMulShape s, T alpha, T* a, T* b, T beta, T* c)
        where T : unmanaged;

    [Slow]
    [FmaFact]
    public void Products_AreThoseOfTheDefinition_AtEveryWidth_AndOnSeveralThreads() => Parallel.For(0, Shapes, i =>
    {
        var random = new Random(i);
        var k = random.Next(8) switch { 0 => random.Next(900), 1 => random.Next(1000, 4000), _ => Size(random) };
        var shape = new MatMulShape(Size(random), Size(random), k, random.Next(2) == 0, random.Next(2) == 0);
        if (random.Next(50) == 0)
            shape = shape with { M = random.Next(900), N = random.Next(900), K = random.Next(100) };
        if (i % 4 == 0)
            shape = shape with { StrideA = shape.StrideA + random.Next(20), StrideB = shape.StrideB + random.Next(20), StrideC = shape.N + random.Next(20) };
        CheckAllWidths(random, shape);
    });

    // Bands and panels that end short, several groups of panels, and sums that begin anew.
    [Slow]
    [FmaTheory]
    [InlineData(128, 128, 128)]
    [InlineData(131, 157, 129)]
    [InlineData(133, 135, 1153)]
    public void LargeProducts_AreThoseOfTheDefinition(int m, int n, int k) => Parallel.For(0, 4, i =>
        CheckAllWidths(new Random(i + k), new MatMulShape(m, n, k, i % 2 == 0, i < 2)));

    // With AVX-512, these read B in bands, of which the last may be short.
    [FmaTheory]
    [InlineData(16, 2048, 128, 0)]
    [InlineData(9, 1024, 300, 5)]
    [InlineData(23, 288, 1000, 1)]
    public void FewRows_TimesALargeMatrix_AreThoseOfTheDefinition(int m, int n, int k, int gap)
    {
        var shape = new MatMulShape(m, n, k) { StrideA = k + gap, StrideB = n + gap, StrideC = n + gap };
        var random = new Random(m);
        var a = Numbers<float>(random, m * shape.StrideA);
        var b = Numbers<float>(random, k * shape.StrideB);
        var expected = Numbers<float>(random, m * shape.StrideC);
        float[] actual = [.. expected];
        fixed (float* pa = a, pb = b, pc = expected)
            ScalarMatMul.Multiply(shape, 1, pa, pb, 0, pc);

        MatMul.Multiply(shape, 1, a, b, 0, actual);

        Assert.Equal(MatMul.HasWideVectors, StreamedMatMul.Suits(shape));
        Assert.Equal(expected, actual);
    }

    [FmaFact]
    public void RowsThatAreAPageApart_AreThoseOfTheDefinition() => CheckAllWidths(new(1), new MatMulShape(29, 40, 1024));

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Definition_IsTheSumOfTheTerms(bool transposeA, bool transposeB)
    {
        var s = new MatMulShape(3, 5, 1500, transposeA, transposeB);
        var random = new Random(1);
        double[] a = Numbers<double>(random, s.M * s.K), b = Numbers<double>(random, s.K * s.N), c = Numbers<double>(random, s.M * s.N);
        double A(int i, int p) => a[transposeA ? (p * s.M) + i : (i * s.K) + p];
        double B(int p, int j) => b[transposeB ? (j * s.K) + p : (p * s.N) + j];
        var expected = Enumerable.Range(0, s.M * s.N)
            .Select(at => (0.25 * c[at]) - (0.5 * Enumerable.Range(0, s.K).Sum(p => A(at / s.N, p) * B(p, at % s.N)))).ToArray();

        MatMul.Multiply(s, -0.5, a, b, 0.25, c);

        Assert.All(expected.Zip(c), pair => Assert.Equal(pair.First, pair.Second, 1e-8));
    }

    [Fact]
    public void OperandsThatAreTooSmall_AreRefused() => Assert.Throws<ArgumentException>(
        () => MatMul.Multiply(new MatMulShape(2, 3, 4), 1, new float[8], new float[11], 0, new float[6]));

    // Vectors wider than the processor's are made of its own.
    private static void CheckAllWidths(Random random, in MatMulShape shape)
    {
        Check<float>(
            random, shape, TiledMatMul<Float512, Vector512<float>, float>.Multiply,
            TiledMatMul<Float256, Vector256<float>, float>.Multiply, TiledMatMul<Float128, Vector128<float>, float>.Multiply);
        Check<double>(
            random, shape, TiledMatMul<Double512, Vector512<double>, double>.Multiply,
            TiledMatMul<Double256, Vector256<double>, double>.Multiply, TiledMatMul<Double128, Vector128<double>, double>.Multiply);
    }

    private static void Check<T>(Random random, in MatMulShape s, params Product<T>[] widths)
        where T : unmanaged, IBinaryFloatingPointIeee754<T>
    {
        var (alpha, beta) = random.Next(4) switch { 0 => (1, 0), 1 => (1, 1), 2 => (-0.05, 1), _ => (0.3, 0.7) };
        var (x, y) = (T.CreateTruncating(alpha), T.CreateTruncating(beta));
        T[] a = Numbers<T>(random, (s.TransposeA ? s.K : s.M) * s.StrideA), b = Numbers<T>(random, (s.TransposeB ? s.N : s.K) * s.StrideB);
        var c = Numbers<T>(random, s.M * s.StrideC);
        // With β = 0, C is only written, whatever stood there.
        if (beta == 0)
            Array.Fill(c, T.NaN);
        var expected = Result(ScalarMatMul.Multiply, random, s, x, a, b, y, c);
        for (var w = 0; w < widths.Length; w++)
        {
            var isSame = expected.SequenceEqual(Result(widths[w], random, s, x, a, b, y, c));
            Assert.True(isSame, $"{typeof(T).Name} {s}, α {alpha}, β {beta}, width {w}");
        }
    }

    // The bytes of C, with all operands at odd places between numbers that are NaN and stay so.
    private static byte[] Result<T>(Product<T> multiply, Random random, in MatMulShape s, T alpha, T[] a, T[] b, T beta, T[] c)
        where T : unmanaged, IBinaryFloatingPointIeee754<T>
    {
        var (x, y, z) = (Guarded(random, a), Guarded(random, b), Guarded(random, c));
        fixed (T* pa = x.Array, pb = y.Array, pc = z.Array)
            multiply(s, alpha, pa + x.Offset, pb + y.Offset, beta, pc + z.Offset);
        Assert.True(z.Array![..z.Offset].Concat(z.Array[(z.Offset + z.Count)..]).All(T.IsNaN), $"{s} writes beside C.");
        return MemoryMarshal.AsBytes(z.AsSpan()).ToArray();
    }

    private static ArraySegment<T> Guarded<T>(Random random, T[] values)
        where T : unmanaged, IBinaryFloatingPointIeee754<T>
    {
        var (room, start) = (GC.AllocateUninitializedArray<T>(values.Length + 64, pinned: true), 16 + random.Next(16));
        Array.Fill(room, T.NaN);
        values.CopyTo(room, start);
        return new(room, start, values.Length);
    }

    private static T[] Numbers<T>(Random random, int count)
        where T : IFloatingPoint<T> =>
        [.. Enumerable.Range(0, count).Select(_ => T.CreateTruncating(((random.NextDouble() * 2) - 1) * Math.Pow(2, random.Next(-6, 6))))];

    private static int Size(Random random) => _sizes[random.Next(_sizes.Length)];
}
