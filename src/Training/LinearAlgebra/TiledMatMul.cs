using System.Numerics;

namespace Starling.Training.LinearAlgebra;

/// <summary>
/// Products cut into tiles of sums that stay in the registers. How they are cut, copied and ordered depends on size and processor, and
/// changes no bit: every number of C is a chain of its own.
/// </summary>
internal static unsafe class TiledMatMul<L, V, T>
    where L : struct, ILanes<V, T>
    where V : unmanaged
    where T : unmanaged, IBinaryFloatingPointIeee754<T>
{
    // What is copied of B at a time stays in the cache while all rows of A pass it.
    private const int CopiedBytes = 1 << 18;

    // Rows of B this far apart share the places of the first cache: they drive each other out of it.
    private const int ConflictBytes = 1024;

    // Rows of A that are whole pages apart share one set of the L1 cache, which holds only so many of them.
    private const int PageBytes = 4096, CacheWays = 8;

    // Products with so many rows, columns and terms use each copy of an operand often enough to pay for it.
    private const int Large = 128;

    private static int Wide => 2 * L.Count;

    /// <inheritdoc cref="ScalarMatMul.Multiply"/>
    public static void Multiply(in MatMulShape s, T alpha, T* a, T* b, T beta, T* c)
    {
        if (s.M == 0 || s.N == 0 || s.K == 0 || (ScalarMatMul.IsNarrow<T>(s) && !s.IsDense))
        {
            ScalarMatMul.Multiply(s, alpha, a, b, beta, c);
            return;
        }

        if (ScalarMatMul.IsNarrow<T>(s))
        {
            NarrowMatMul<L, V, T>.Multiply(
                s, float.CreateTruncating(alpha), (float*)a, (float*)b, float.CreateTruncating(beta), (float*)c);
            return;
        }

        var x = s.TransposeA ? new Matrix(a, 1, s.StrideA) : new(a, s.StrideA, 1);
        var y = s.TransposeB ? new Matrix(b, 1, s.StrideB) : new(b, s.StrideB, 1);
        // x·Wᵀ is found as (W·xᵀ)ᵀ where that is less to transpose: a mini-batch is smaller than the weights.
        var turned = s.TransposeB && s.M < Large && (long)s.M * (s.K + s.N) <= (long)s.N * s.K;
        if (!turned && s.K <= ScalarMatMul.MaxChain)
        {
            Multiply(s.M, s.N, s.K, alpha, x, y, beta, new(c, s.StrideC, 1), hasRoom: false);
            return;
        }

        var (rows, columns) = turned ? (s.N, s.M) : (s.M, s.N);
        (x, y) = turned ? (y.Turned, x.Turned) : (x, y);
        var sums = new Matrix(Scratch.Result<T>((nint)rows * Padded(columns)), Padded(columns), 1);
        for (var p = 0; p < s.K; p += ScalarMatMul.MaxChain)
        {
            Multiply(
                rows, columns, Math.Min(ScalarMatMul.MaxChain, s.K - p), T.One, x with { Start = x.Start + (p * x.Column) },
                y with { Start = y.Start + (p * y.Row) }, p == 0 ? T.Zero : T.One, sums, hasRoom: true);
        }

        if (turned)
            Transposition.Add(alpha, sums.Start, sums.Row, rows, columns, beta, c, s.StrideC);
        else
            Add(rows, columns, alpha, sums.Start, sums.Row, beta, c, s.StrideC);
    }

    private static int Padded(int columns) => (columns + L.Count - 1) / L.Count * L.Count;

    // The vectors of a tile are neighbours in a row of B, so other operands are copied. With room, rows of C are padded to whole vectors.
    private static void Multiply(int m, int n, int k, T alpha, Matrix a, Matrix b, T beta, Matrix c, bool hasRoom)
    {
        var conflicts = b.Row * sizeof(T) % ConflictBytes == 0 && m > 2 * L.Rows && k > 16;
        var isLarge = m >= Large && n >= Large && k >= Large;
        if (b.Column == 1 && !conflicts && !isLarge && (n >= Wide || n % L.Count == 0))
        {
            MultiplyTiles(m, n, k, alpha, a, b, beta, c);
            return;
        }

        var group = Math.Max(Wide, CopiedBytes / sizeof(T) / k / Wide * Wide);
        var panels = new Matrix(Scratch.Operand<T>((nint)k * Math.Min(group, n + Wide)), Wide, k);
        for (var start = 0; start < n; start += group)
        {
            var columns = Math.Min(group, n - start);
            Pack(b.Start + (start * b.Column), b, k, columns, panels.Start);
            var (width, part) = (hasRoom ? Padded(columns) : columns, c with { Start = c.Start + start });
            if (isLarge)
                MultiplyBands(m, width, k, alpha, a, panels, beta, part);
            else
                MultiplyTiles(m, width, k, alpha, a, panels, beta, part);
        }
    }

    // A band of A, as high as a tile, stays in the first cache while the panels pass it in the second. Of a transposed A it has a few
    // numbers in each of k distant lines, and is copied.
    private static void MultiplyBands(int m, int n, int k, T alpha, Matrix a, Matrix panels, T beta, Matrix c)
    {
        var copy = new Matrix(Scratch.Band<T>((nint)k * L.Rows), 1, L.Rows);
        for (var top = 0; top < m; top += L.Rows)
        {
            var (rows, band) = (Math.Min(L.Rows, m - top), a with { Start = a.Start + (top * a.Row) });
            var isCopied = a.Column != 1 && rows == L.Rows;
            for (var p = 0; isCopied && p < k; p++)
                Unsafe.CopyBlockUnaligned(copy.Start + (p * L.Rows), band.Start + (p * a.Column), (uint)(L.Rows * sizeof(T)));
            MultiplyTiles(rows, n, k, alpha, isCopied ? copy : band, panels, beta, c with { Start = c.Start + (top * c.Row) });
        }
    }

    // Panels of the width of a tile, one after the other.
    private static void Pack(T* from, Matrix b, int k, int columns, T* panels)
    {
        ClearPadding(k, columns, panels);
        if (b.Column != 1)
        {
            for (var j = 0; j < columns; j += Wide, from += Wide * b.Column, panels += Wide * (nint)k)
                Transposition.Add(T.One, from, b.Column, Math.Min(Wide, columns - j), k, T.Zero, panels, Wide);
            return;
        }

        for (var p = 0; p < k; p++, from += b.Row, panels += Wide)
        {
            var (to, j) = ((nint)panels, 0);
            for (; j <= columns - Wide; j += Wide, to += k * 2 * sizeof(V))
            {
                L.Store(L.Load((byte*)(from + j)), (byte*)to);
                L.Store(L.Load((byte*)(from + j + L.Count)), (byte*)to + sizeof(V));
            }

            new Span<T>(from + j, columns - j).CopyTo(new((T*)to, columns - j));
        }
    }

    // The lanes behind the last column are multiplied too. No result uses them, but a subnormal number that earlier work has left there
    // makes a product several times as slow.
    private static void ClearPadding(int k, int columns, T* panels)
    {
        if (columns % L.Count == 0)
            return;
        var lastVector = panels + (columns / Wide * Wide * (nint)k) + (columns % Wide / L.Count * L.Count);
        for (var p = 0; p < k; p++, lastVector += Wide)
            L.Store(default, (byte*)lastVector);
    }

    private static void MultiplyTiles(int m, int n, int k, T alpha, Matrix a, Matrix b, T beta, Matrix c)
    {
        var strides = new Strides(
            k, a.Row * sizeof(T), a.Column * sizeof(T), b.Row * sizeof(T), sizeof(V), c.Row * sizeof(T), sizeof(V));
        // A row of C after the other where sums are short and C is most of what is moved; else a tile's columns of B serve all rows of A.
        var byRows = k <= 64;
        var maxRows = a.Row * sizeof(T) % PageBytes == 0 ? Math.Min(L.Rows, CacheWays) : L.Rows;
        var (down, across) = ((m + maxRows - 1) / maxRows, (n + Wide - 1) / Wide);
        var (height, higher) = Math.DivRem(m, down);
        for (var outer = 0; outer < (byRows ? down : across); outer++)
        {
            for (var inner = 0; inner < (byRows ? across : down); inner++)
            {
                var (i, j) = byRows ? (outer, inner) : (inner, outer);
                var (top, left) = ((i * height) + Math.Min(i, higher), j * Wide);
                Multiply(
                    i < higher ? height + 1 : height, Math.Min(n - left, Wide), b.Column == 1 ? left : 0, strides,
                    a.Start + (top * a.Row), b.Start + (left * b.Column), alpha, beta, c.Start + (top * c.Row) + left);
            }
        }
    }

    // A tile that sticks out at the right begins further left. In a panel it need not: there is room behind the last column.
    // Without a loop of its own, it would be compiled in haste at first.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Multiply(int rows, int columns, int left, in Strides s, T* a, T* b, T alpha, T beta, T* c)
    {
        var missing = (columns > L.Count ? Wide : L.Count) - columns;
        if (missing == 0)
        {
            Run(rows, columns, s, a, b, alpha, beta, c);
            return;
        }

        var back = Math.Min(left, missing);
        if (back == missing && T.IsZero(beta))
            Run(rows, columns, s, a, b - back, alpha, beta, c - back);
        else
            AddPart(rows, columns, back, s, a, b - back, alpha, beta, c);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Run(int rows, int columns, in Strides s, T* a, T* b, T alpha, T beta, T* c)
    {
        if (columns > L.Count)
            Tiles<L, V, T, N2, N1>.Run(rows, s, (byte*)a, (byte*)b, (byte*)c, alpha, beta);
        else
            Tiles<L, V, T, N1, N1>.Run(rows, s, (byte*)a, (byte*)b, (byte*)c, alpha, beta);
    }

    [SkipLocalsInit]
    private static void AddPart(int rows, int columns, int skipped, in Strides s, T* a, T* b, T alpha, T beta, T* c)
    {
        var sums = stackalloc T[L.Rows * Wide];
        Run(rows, columns, s with { ResultRow = 2 * sizeof(V) }, a, b, T.One, T.Zero, sums);
        Add(rows, columns, alpha, sums + skipped, Wide, beta, c, s.ResultRow / sizeof(T));
    }

    // C ← α·S for β = 0, else C ← fma(α, S, β·C).
    private static void Add(int rows, int columns, T alpha, T* sums, nint line, T beta, T* c, nint row)
    {
        for (; rows > 0; rows--, sums += line, c += row)
        {
            for (var j = 0; j < columns; j++)
                c[j] = T.IsZero(beta) ? alpha * sums[j] : T.FusedMultiplyAdd(alpha, sums[j], beta * c[j]);
        }
    }

    /// <summary>Numbers of which neighbours in a column are Row apart, neighbours in a row Column.</summary>
    private readonly struct Matrix(T* start, nint row, nint column)
    {
        public T* Start { get; init; } = start;

        public nint Row { get; } = row;

        public nint Column { get; } = column;

        public Matrix Turned => new(Start, Column, Row);
    }
}
