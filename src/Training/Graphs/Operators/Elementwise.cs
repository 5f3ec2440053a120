namespace Starling.Training.Graphs.Operators;

/// <summary>A function of two numbers, for any vector width.</summary>
internal interface IFormula
{
    static abstract F Apply<F>(F b, F c)
        where F : struct, IFloats<F>;
}

/// <summary>Applies a formula to the elements of a <see cref="StridedLoop"/>.</summary>
internal static unsafe class Elementwise<F>
    where F : struct, IFloats<F>
{
    /// <summary>a ← b, or a ← a + b.</summary>
    public static void Copy(StridedLoop loop, int samples, Span<float> a, ReadOnlySpan<float> b, bool adds) =>
        Apply<Formulas.Identity>(loop, samples, a, b, b, adds);

    /// <summary>a ← f(b, c), or a ← a + f(b, c). The view of a must not be broadcast, and b may be a itself.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Apply<TFormula>(
        StridedLoop loop, int samples, Span<float> a, ReadOnlySpan<float> b, ReadOnlySpan<float> c, bool adds = false)
        where TFormula : struct, IFormula
    {
        var rows = loop.Rows;
        var columns = loop.Columns;
        var whole = columns is { A: 1, B: 0 or 1, C: 0 or 1 } ? columns.Count & -F.Count : 0;
        var blocks = loop.CountBlocks(samples);
        fixed (float* firstA = a, firstB = b, firstC = c)
        {
            for (var block = 0; block < blocks; block++)
            {
                var start = loop.FindBlock(block);
                for (nint row = 0; row < rows.Count; row++)
                {
                    var rowA = firstA + start.A + (row * rows.A);
                    var rowB = firstB + start.B + (row * rows.B);
                    var rowC = firstC + start.C + (row * rows.C);
                    ApplyToRow<F, TFormula>(rowA, rowB, rowC, columns, 0, whole, adds);
                    ApplyToRow<Floats1, TFormula>(rowA, rowB, rowC, columns, whole, columns.Count, adds);
                }
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void ApplyToRow<V, TFormula>(float* a, float* b, float* c, LoopAxis columns, nint start, nint end, bool adds)
        where V : struct, IFloats<V>
        where TFormula : struct, IFormula
    {
        for (var i = start; i < end; i += V.Count)
        {
            var result = TFormula.Apply(Load<V>(b, i, columns.B), Load<V>(c, i, columns.C));
            if (adds)
                result += V.Load(a[i * columns.A]);
            V.Store(result, ref a[i * columns.A]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static V Load<V>(float* row, nint index, nint stride)
        where V : struct, IFloats<V>
    {
        if (V.Count > 1 && stride == 0)
            return *row;
        return V.Load(row[index * stride]);
    }
}

/// <summary>The formulas of arithmetic and of its derivatives.</summary>
internal static class Formulas
{
    public readonly struct Identity : IFormula
    {
        static F IFormula.Apply<F>(F b, F c) => b;
    }

    public readonly struct Negation : IFormula
    {
        static F IFormula.Apply<F>(F b, F c) => b * -1;
    }

    public readonly struct Sum : IFormula
    {
        static F IFormula.Apply<F>(F b, F c) => b + c;
    }

    public readonly struct Difference : IFormula
    {
        static F IFormula.Apply<F>(F b, F c) => b - c;
    }

    public readonly struct Product : IFormula
    {
        static F IFormula.Apply<F>(F b, F c) => b * c;
    }

    public readonly struct NegatedProduct : IFormula
    {
        static F IFormula.Apply<F>(F b, F c) => b * c * -1;
    }

    public readonly struct Quotient : IFormula
    {
        static F IFormula.Apply<F>(F b, F c) => b / c;
    }
}
