namespace Starling.Training.LinearAlgebra;

/// <summary>Transposes matrices with AVX-512. It only moves bits, so the elements may also be 32-bit integers.</summary>
internal static unsafe class WideTransposition
{
    /// <summary>The rows and columns of the squares that are transposed at once.</summary>
    public const int Side = 16;

    /// <summary>Transposes a matrix that has at least <see cref="Side"/> rows and columns. The strides are those of the rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    [SkipLocalsInit]
    public static void Write(float* from, nint fromStride, int rows, int columns, float* to, nint toStride)
    {
        var unaligned = stackalloc float[(Side + 1) * Side];
        var square = (float*)(((nint)unaligned + 63) & -64);

        // The last square of each row and column overlaps the one before it.
        for (var nextRow = 0; nextRow < rows; nextRow += Side)
        {
            var row = Math.Min(nextRow, rows - Side);
            for (var nextColumn = 0; nextColumn < columns; nextColumn += Side)
            {
                var column = Math.Min(nextColumn, columns - Side);
                InterleaveQuarters(from + (row * fromStride) + column, fromStride, square, Side);
                InterleaveQuarters(square, Side, to + (column * toStride) + row, toStride);
            }
        }
    }

    /// <summary>Transposes three rows of at least <see cref="Side"/> columns, such as the channels of an image, without gaps.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void InterleaveThreeRows(float* from, nint fromStride, int columns, float* to)
    {
        // Indices from 16 on select from the second operand. The first permutation leaves a zero index where the third row goes.
        var firstOfTwo = Vector512.Create(0, 16, 0, 1, 17, 0, 2, 18, 0, 3, 19, 0, 4, 20, 0, 5);
        var secondOfTwo = Vector512.Create(21, 0, 6, 22, 0, 7, 23, 0, 8, 24, 0, 9, 25, 0, 10, 26);
        var thirdOfTwo = Vector512.Create(0, 11, 27, 0, 12, 28, 0, 13, 29, 0, 14, 30, 0, 15, 31, 0);
        var first = Vector512.Create(0, 1, 16, 3, 4, 17, 6, 7, 18, 9, 10, 19, 12, 13, 20, 15);
        var second = Vector512.Create(0, 21, 2, 3, 22, 5, 6, 23, 8, 9, 24, 11, 12, 25, 14, 15);
        var third = Vector512.Create(26, 1, 2, 27, 4, 5, 28, 7, 8, 29, 10, 11, 30, 13, 14, 31);
        for (var next = 0; next < columns; next += Side)
        {
            nint column = Math.Min(next, columns - Side);
            var a = Vector512.Load(from + column);
            var b = Vector512.Load(from + fromStride + column);
            var c = Vector512.Load(from + (2 * fromStride) + column);
            var target = to + (3 * column);
            Avx512F.PermuteVar16x32x2(Avx512F.PermuteVar16x32x2(a, firstOfTwo, b), first, c).Store(target);
            Avx512F.PermuteVar16x32x2(Avx512F.PermuteVar16x32x2(a, secondOfTwo, b), second, c).Store(target + Side);
            Avx512F.PermuteVar16x32x2(Avx512F.PermuteVar16x32x2(a, thirdOfTwo, b), third, c).Store(target + (2 * Side));
        }
    }

    // Applied twice, this transposes a square.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void InterleaveQuarters(float* from, nint fromStride, float* to, nint toStride)
    {
        var low = Vector512.Create(0, 16, 1, 17, 2, 18, 3, 19, 4, 20, 5, 21, 6, 22, 7, 23);
        var high = low + Vector512.Create(8);
        for (var row = 0; row < 4; row++, from += fromStride, to += 4 * toStride)
        {
            var a = Vector512.Load(from);
            var b = Vector512.Load(from + (4 * fromStride));
            var c = Vector512.Load(from + (8 * fromStride));
            var d = Vector512.Load(from + (12 * fromStride));
            var lowAc = Avx512F.PermuteVar16x32x2(a, low, c);
            var lowBd = Avx512F.PermuteVar16x32x2(b, low, d);
            var highAc = Avx512F.PermuteVar16x32x2(a, high, c);
            var highBd = Avx512F.PermuteVar16x32x2(b, high, d);
            Avx512F.PermuteVar16x32x2(lowAc, low, lowBd).Store(to);
            Avx512F.PermuteVar16x32x2(lowAc, high, lowBd).Store(to + toStride);
            Avx512F.PermuteVar16x32x2(highAc, low, highBd).Store(to + (2 * toStride));
            Avx512F.PermuteVar16x32x2(highAc, high, highBd).Store(to + (3 * toStride));
        }
    }
}
