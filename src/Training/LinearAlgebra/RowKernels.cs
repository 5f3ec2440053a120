namespace Starling.Training.LinearAlgebra;

/// <summary>
/// Softmax, layer normalisation and GELU over row-major buffers, with the same bits on every processor: those of <see cref="Floats1"/>.
/// </summary>
internal abstract class RowKernels
{
    /// <summary>Those for the widest vectors of this processor.</summary>
    public static RowKernels Here { get; } =
        Vector512.IsHardwareAccelerated ? new RowKernels<Floats16>()
        : Vector256.IsHardwareAccelerated ? new RowKernels<Floats8>()
        : MatMul.IsFast ? new RowKernels<Floats4>()
        : new RowKernels<Floats1>();

    /// <summary>z ← factor·softmax(z), one row.</summary>
    /// <returns>The largest z, and Σ exp(z − largest), which is NaN where a z is NaN or +∞.</returns>
    public abstract (float Largest, float Sum) Softmax(Span<float> z, float factor);

    /// <summary>Row t of scores, shape (places, places), becomes the softmax of its first t + 1 numbers, and 0 behind them.</summary>
    public abstract void CausalSoftmax(Span<float> scores, int places);

    /// <summary>δ by the shares that a softmax gave ← δ by its scores; both of shape (rows, width).</summary>
    public abstract void SoftmaxBack(ReadOnlySpan<float> shares, int width, Span<float> delta);

    /// <summary>y ← unit·w + b, where unit = (x − mean)·scale and scale = 1/√(variance + 10⁻⁵) of each row.</summary>
    /// <param name="x">Shape (rows, width).</param>
    /// <param name="w">Shape (width).</param>
    /// <param name="b">Shape (width), or empty.</param>
    /// <param name="unit">Written, shape (rows, width).</param>
    /// <param name="scales">Written, shape (rows).</param>
    /// <param name="y">Written, shape (rows, width).</param>
    public abstract void Normalise(
        ReadOnlySpan<float> x, ReadOnlySpan<float> w, ReadOnlySpan<float> b, Span<float> unit, Span<float> scales, Span<float> y);

    /// <summary>Adds the derivatives by w and x of <see cref="Normalise"/>, row after row, from δ by y, which is overwritten.</summary>
    public abstract void NormaliseBack(
        Span<float> delta, ReadOnlySpan<float> w, ReadOnlySpan<float> unit, ReadOnlySpan<float> scales, Span<float> byW, Span<float> byX);

    /// <summary>u ← u·Φ(u), and slopes ← its derivative.</summary>
    public abstract void Gelu(Span<float> u, Span<float> slopes);
}

/// <summary>The kernels for one width of vectors.</summary>
internal sealed class RowKernels<F> : RowKernels
    where F : struct, IFloats<F>
{
    private const float Epsilon = 1e-5f;

    // So many numbers stay in the first cache from pass to pass.
    private const int Piece = 1024;

    public override (float Largest, float Sum) Softmax(Span<float> z, float factor)
    {
        var largest = Row<F>.Max(z);
        Row<F>.Exp(z, largest);
        var sum = Row<F>.Sum(z);
        Row<F>.Scale(z, 0, factor / sum, z);
        return (largest, sum);
    }

    public override void CausalSoftmax(Span<float> scores, int places)
    {
        // Whole vectors are faster than the ends of rows, and exp(−∞) adds nothing. All rows are masked first: a vector that is read
        // right after a part of it was written has to wait.
        for (var t = 0; t < places; t++)
        {
            var row = scores.Slice(t * places, places);
            row[(t + 1)..End(t)].Fill(float.NegativeInfinity);
            row[End(t)..].Clear();
        }

        for (var t = 0; t < places; t++)
            Softmax(scores.Slice(t * places, End(t)), 1);

        int End(int t) => Math.Min(places, (t + ScalarMatMul.Lanes) & -ScalarMatMul.Lanes);
    }

    public override void SoftmaxBack(ReadOnlySpan<float> shares, int width, Span<float> delta)
    {
        for (var at = 0; at < shares.Length; at += width)
        {
            var s = shares.Slice(at, width);
            var d = delta.Slice(at, width);
            Row<F>.Weigh(d, Row<F>.Dot(s, d), s, d);
        }
    }

    public override void Normalise(
        ReadOnlySpan<float> x, ReadOnlySpan<float> w, ReadOnlySpan<float> b, Span<float> unit, Span<float> scales, Span<float> y)
    {
        for (int i = 0, n = w.Length; i < scales.Length; i++)
        {
            var row = x.Slice(i * n, n);
            var u = unit.Slice(i * n, n);
            Row<F>.Scale(row, Row<F>.Sum(row) / n, 1, u);
            scales[i] = 1 / MathF.Sqrt((Row<F>.Dot(u, u) / n) + Epsilon);
            Row<F>.Scale(u, 0, scales[i], u);
            if (b.IsEmpty)
                Row<F>.Weigh(u, 0, w, y.Slice(i * n, n));
            else
                Row<F>.MultiplyAdd(u, w, b[..n], y.Slice(i * n, n));
        }
    }

    public override void NormaliseBack(
        Span<float> delta, ReadOnlySpan<float> w, ReadOnlySpan<float> unit, ReadOnlySpan<float> scales, Span<float> byW, Span<float> byX)
    {
        for (int i = 0, n = w.Length; i < scales.Length; i++)
        {
            var d = delta.Slice(i * n, n);
            var u = unit.Slice(i * n, n);
            Row<F>.MultiplyAdd(d, u, byW[..n], byW);
            Row<F>.Weigh(d, 0, w, d);
            Row<F>.AddRest(d, Row<F>.Sum(d) / n, Row<F>.Dot(d, u) / n, u, scales[i], byX.Slice(i * n, n));
        }
    }

    public override void Gelu(Span<float> u, Span<float> slopes)
    {
        for (var at = 0; at < u.Length; at += Piece)
        {
            var x = u.Slice(at, Math.Min(Piece, u.Length - at));
            var bell = slopes.Slice(at, x.Length);
            Row<F>.Scale(x, 0, -0.5f, bell);
            Row<F>.Weigh(bell, 0, x, bell);
            Row<F>.Exp(bell, 0);
            Row<F>.Gelu(x, bell);
        }
    }
}
