namespace Starling.Training.Networks.Residual;

/// <summary>
/// A convolution with one filter for each channel. Each of its three passes lists pairs of rows, and sums their elementwise products.
/// Every channel has its own sums, so the width of the vectors changes no bit.
/// </summary>
internal sealed unsafe class DepthwiseConvolution<F>(ConvolutionShape shape, ConvolutionMemory memory) : IConvolution
    where F : struct, IFloats<F>
{
    /// <summary>The most taps of a filter. It is also the number of terms after which a sum of the gradient starts again.</summary>
    public const int MaxTaps = 128;

    private readonly int _channels = shape.Outputs;

    public void Forward(ReadOnlySpan<float> weights, ReadOnlySpan<float> inputs, Span<float> outputs) =>
        Apply(isBackward: false, weights, inputs, outputs, shape.CountSamples(inputs.Length, outputs.Length), adds: false);

    public void Backward(ReadOnlySpan<float> weights, ReadOnlySpan<float> deltas, Span<float> into, bool adds) =>
        Apply(isBackward: true, weights, deltas, into, shape.CountSamples(into.Length, deltas.Length), adds);

    public void AddGradient(ReadOnlySpan<float> inputs, ReadOnlySpan<float> deltas, float factor, float beta, Span<float> target)
    {
        var samples = shape.CountSamples(inputs.Length, deltas.Length);
        var sums = memory.Weights.Pin(shape.WeightCount);
        memory.Weights.Span.Clear();

        // All taps visit a block of samples while it is in the cache.
        var block = Math.Max(1, MaxTaps / 4 / shape.Output.Positions);
        fixed (float* x = inputs, dy = deltas, gradient = target[..shape.WeightCount])
        {
            for (var first = 0; first < samples; first += block)
            {
                for (var tap = 0; tap < shape.Taps; tap++)
                    AddTapGradient(tap, new(first, Math.Min(samples, first + block)), x, dy, sums + (tap * _channels));
            }

            Transposition.Add(factor, sums, _channels, shape.Taps, _channels, beta, gradient, shape.Taps);
        }
    }

    // Lists the taps that connect a position of the map that a pass writes to the map that it reads, along one axis.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int ListLinks(bool isBackward, FilterAxis axis, int position, int sources, Pair* links)
    {
        var count = 0;
        for (var tap = 0; tap < axis.Size; tap++)
        {
            var source = isBackward ? position - axis.InputOf(0, tap) : axis.InputOf(position, tap);
            if (isBackward && axis.Stride > 1)
                source = source % axis.Stride == 0 ? source / axis.Stride : -1;
            if (source >= 0 && source < sources)
                links[count++] = new((int)source, tap);
        }

        return count;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    [SkipLocalsInit]
    private void Apply(bool isBackward, ReadOnlySpan<float> weights, ReadOnlySpan<float> from, Span<float> to, int samples, bool adds)
    {
        var source = isBackward ? shape.Output : shape.Input;
        var result = isBackward ? shape.Input : shape.Output;
        var taps = memory.Taps.Pin(shape.WeightCount);
        var rows = stackalloc Pair[MaxTaps];
        var columns = stackalloc Pair[MaxTaps];
        var pairs = stackalloc Pair[MaxTaps];

        // The pairs of a position serve a block of samples, whose current rows stay in the cache.
        var block = Math.Clamp(16384 / source.Width / _channels, 1, 32);
        fixed (float* w = weights[..shape.WeightCount], x = from, y = to)
        {
            Transposition.Add(1f, w, shape.Taps, _channels, shape.Taps, 0, taps, _channels);
            for (var first = 0; first < samples; first += block)
            {
                var end = Math.Min(samples, first + block);
                for (var row = 0; row < result.Height; row++)
                {
                    var rowCount = ListLinks(isBackward, shape.Rows, row, source.Height, rows);
                    for (var column = 0; column < result.Width; column++)
                    {
                        var columnCount = ListLinks(isBackward, shape.Columns, column, source.Width, columns);
                        var last = CombineLinks(new(rows, rowCount), new(columns, columnCount), source.Width, pairs);
                        for (var sample = first; sample < end; sample++)
                            SumProducts(pairs, last, x + source.IndexOf(sample, 0, 0), taps, y + result.IndexOf(sample, row, column), adds);
                    }
                }
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Pair* CombineLinks(ReadOnlySpan<Pair> rows, ReadOnlySpan<Pair> columns, int width, Pair* pairs)
    {
        foreach (var row in rows)
        {
            foreach (var column in columns)
            {
                var position = (row.First * width) + column.First;
                var tap = (row.Second * shape.Columns.Size) + column.Second;
                *pairs++ = new(position * _channels, tap * _channels);
            }
        }

        return pairs;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    [SkipLocalsInit]
    private void AddTapGradient(int tap, Interval samples, float* inputs, float* deltas, float* sums)
    {
        var input = shape.Input;
        var output = shape.Output;
        var (tapRow, tapColumn) = Math.DivRem(tap, shape.Columns.Size);
        var rows = shape.Rows.FindOutputs(tapRow, input.Height, output.Height);
        var columns = shape.Columns.FindOutputs(tapColumn, input.Width, output.Width);
        var left = (int)shape.Columns.InputOf(columns.Start, tapColumn);
        var step = (nint)shape.Columns.Stride * _channels;
        var pairs = stackalloc Pair[MaxTaps];
        var end = pairs;
        for (var sample = samples.Start; sample < samples.End; sample++)
        {
            for (var row = rows.Start; row < rows.End; row++)
            {
                var from = input.IndexOf(sample, (int)shape.Rows.InputOf(row, tapRow), left);
                var to = output.IndexOf(sample, row, columns.Start);
                for (var count = columns.Length; count > 0; count--, from += step, to += _channels)
                {
                    *end++ = new((int)from, (int)to);
                    if (end < pairs + MaxTaps)
                        continue;
                    SumProducts(pairs, end, inputs, deltas, sums, adds: true);
                    end = pairs;
                }
            }
        }

        if (end > pairs)
            SumProducts(pairs, end, inputs, deltas, sums, adds: true);
    }

    // to[c] ← Σ a[pair.First + c]·b[pair.Second + c] for each channel c, or that sum is added to it.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void SumProducts(Pair* pairs, Pair* end, float* a, float* b, float* to, bool adds)
    {
        nint rest = _channels;
        for (; rest >= 4 * F.Count; rest -= 4 * F.Count, a += 4 * F.Count, b += 4 * F.Count, to += 4 * F.Count)
        {
            F s0 = 0, s1 = 0, s2 = 0, s3 = 0;
            for (var pair = pairs; pair < end; pair++)
            {
                var x = a + pair->First;
                var y = b + pair->Second;
                s0 = F.Fma(F.Load(x[0]), F.Load(y[0]), s0);
                s1 = F.Fma(F.Load(x[F.Count]), F.Load(y[F.Count]), s1);
                s2 = F.Fma(F.Load(x[2 * F.Count]), F.Load(y[2 * F.Count]), s2);
                s3 = F.Fma(F.Load(x[3 * F.Count]), F.Load(y[3 * F.Count]), s3);
            }

            StoreSum(s0, to, adds);
            StoreSum(s1, to + F.Count, adds);
            StoreSum(s2, to + (2 * F.Count), adds);
            StoreSum(s3, to + (3 * F.Count), adds);
        }

        nint c = 0;
        for (; c <= rest - F.Count; c += F.Count)
            SumVector<F>(pairs, end, a + c, b + c, to + c, adds);
        for (; c < rest; c++)
            SumVector<Floats1>(pairs, end, a + c, b + c, to + c, adds);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void SumVector<G>(Pair* pair, Pair* end, float* a, float* b, float* to, bool adds)
        where G : struct, IFloats<G>
    {
        G sum = 0;
        for (; pair < end; pair++)
            sum = G.Fma(G.Load(a[pair->First]), G.Load(b[pair->Second]), sum);
        StoreSum(sum, to, adds);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void StoreSum<G>(G sum, float* to, bool adds)
        where G : struct, IFloats<G>
    {
        if (adds)
            sum += G.Load(*to);
        G.Store(sum, ref *to);
    }

    private readonly record struct Pair(int First, int Second);
}
