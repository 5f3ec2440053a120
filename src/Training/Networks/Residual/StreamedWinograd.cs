namespace Starling.Training.Networks.Residual;

/// <summary>
/// Winograd's scheme for few channels on one thread, with AVX-512 and the bits of <see cref="ConvolutionLayer"/>. Such a layer spends
/// more time on moving its maps than on its products. Its blocks therefore fit the L2 cache, and the products prefetch the maps.
/// </summary>
internal sealed unsafe class StreamedWinograd(ConvolutionShape shape, ConvolutionScheme scheme, ConvolutionMemory memory) : IConvolution
{
    private const int MaxChannelPairs = 32 * 64;

    // The tiles that are transformed at a time. Neither number affects the bits.
    private const int PassTiles = 24, GradientTiles = 32;

    private readonly ConvolutionLayer _shared = new(shape, scheme, memory);
    private readonly ConvolutionBlocks _blocks = new(scheme);
    private readonly FilterTaps _taps = new(scheme.Filters, scheme.UsedTaps);

    public static bool Suits(ConvolutionShape shape, ConvolutionScheme scheme) =>
        StreamingTile.IsSupported
        && scheme is WinogradScheme<Floats16>
        && shape.Groups == 1
        && shape.GroupChannels % StreamingTile.Columns == 0
        && shape.Outputs % StreamingTile.Columns == 0
        && (long)shape.GroupChannels * shape.Outputs <= MaxChannelPairs;

    public void Forward(ReadOnlySpan<float> weights, ReadOnlySpan<float> inputs, Span<float> outputs)
    {
        var samples = shape.CountSamples(inputs.Length, outputs.Length);
        if (IsShared(samples))
            _shared.Forward(weights, inputs, outputs);
        else
            Apply(isBackward: false, weights, inputs, outputs, samples, adds: false);
    }

    public void Backward(ReadOnlySpan<float> weights, ReadOnlySpan<float> deltas, Span<float> into, bool adds)
    {
        var samples = shape.CountSamples(into.Length, deltas.Length);
        if (IsShared(samples))
            _shared.Backward(weights, deltas, into, adds);
        else
            Apply(isBackward: true, weights, deltas, into, samples, adds);
    }

    public void AddGradient(ReadOnlySpan<float> inputs, ReadOnlySpan<float> deltas, float factor, float beta, Span<float> target)
    {
        var samples = shape.CountSamples(inputs.Length, deltas.Length);
        if (IsShared(samples))
        {
            _shared.AddGradient(inputs, deltas, factor, beta, target);
            return;
        }

        var tileCount = samples * scheme.CountTiles(isBackward: false);
        var sums = new Planes(memory.Weights, scheme.PlaneCount, shape.Outputs, shape.GroupChannels, isDense: true);
        var addend = new Planes(memory.Addends, scheme.PlaneCount, shape.Outputs, shape.GroupChannels, isDense: true);
        fixed (float* x = inputs, dy = deltas)
        {
            for (var first = 0; first < tileCount; first += _blocks.Tiles)
            {
                var block = new Interval(first, Math.Min(first + _blocks.Tiles, tileCount));
                SumBlock(new(x, inputs.Length, tileCount), new(dy, deltas.Length, tileCount), block, first == 0 ? sums : addend);
                for (var plane = 0; first > 0 && plane < scheme.PlaneCount; plane++)
                    Channels<Floats16>.Add(addend.Row(plane, 0), sums.Row(plane, 0), sums.Rows * sums.Columns);
            }
        }

        _taps.Add(scheme.ToTaps(sums, memory.Taps), first: 0, factor, beta, target[..shape.WeightCount]);
    }

    // Without samples, there is nothing to stream.
    private bool IsShared(int samples) => samples == 0 || _blocks.CountThreads(samples * scheme.CountTiles(isBackward: false)) > 1;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Apply(bool isBackward, ReadOnlySpan<float> weights, ReadOnlySpan<float> from, Span<float> to, int samples, bool adds)
    {
        var inner = isBackward ? shape.Outputs : shape.GroupChannels;
        var outer = isBackward ? shape.GroupChannels : shape.Outputs;
        var tileCount = samples * scheme.CountTiles(isBackward);
        fixed (float* w = weights[..shape.WeightCount], x = from, y = to)
        {
            var filters = scheme.FromTaps(isBackward, _taps.Read(isBackward, w, first: 0, outer, memory), memory.Weights);
            var sourceMaps = new Maps(x, from.Length, tileCount);
            var resultMaps = new Maps(y, to.Length, tileCount);
            for (var first = 0; first < tileCount; first += PassTiles)
            {
                var tiles = new TileRange(first, Math.Min(PassTiles, tileCount - first));
                var sources = new Planes(memory.Sources, scheme.PlaneCount, tiles.Count, inner);
                var results = new Planes(memory.Results, scheme.PlaneCount, tiles.Count, outer);
                scheme.ReadSources(isBackward, x, tiles, sources);
                var products = new Products(new(tiles.Count, outer, inner), sources, filters, results, Continues: false);
                Multiply(products, resultMaps.Locate(first, PassTiles), sourceMaps.Locate(first + PassTiles, PassTiles));
                scheme.WriteResults(isBackward, results, tiles, channel: 0, y, adds);
            }
        }
    }

    // The gradient of a block of tiles is one chain, which is computed in parts.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void SumBlock(in Maps inputs, in Maps outputDeltas, Interval block, in Planes sums)
    {
        for (var first = block.Start; first < block.End; first += GradientTiles)
        {
            var tiles = new TileRange(first, Math.Min(GradientTiles, block.End - first));
            var sources = new Planes(memory.Sources, scheme.PlaneCount, tiles.Count, shape.GroupChannels);
            var deltas = new Planes(memory.Results, scheme.PlaneCount, tiles.Count, shape.Outputs);
            scheme.ReadSources(isBackward: false, inputs.Start, tiles, sources);
            scheme.ReadDeltas(outputDeltas.Start, tiles, channel: 0, deltas);
            var product = new MatMulShape(shape.Outputs, shape.GroupChannels, tiles.Count, TransposeA: true);
            var products = new Products(product, deltas, sources, sums, Continues: first > block.Start);
            var next = first + tiles.Count;
            Multiply(products, inputs.Locate(next, GradientTiles), outputDeltas.Locate(next, GradientTiles));
        }
    }

    private void Multiply(in Products products, Region first, Region second)
    {
        var half = scheme.PlaneCount / 2;
        MultiplyPlanes(products, new(0, half), first);
        MultiplyPlanes(products, new(half, scheme.PlaneCount), second);
    }

    // The terms of all tiles prefetch a region evenly.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void MultiplyPlanes(in Products products, Interval planes, Region upcoming)
    {
        var (s, a, b, c, continues) = products;
        var strides = StreamingTile.FindStrides(s with { StrideA = a.Stride, StrideB = b.Stride, StrideC = c.Stride });
        var bands = (s.M + StreamingTile.MaxRows - 1) / StreamingTile.MaxRows;
        var (height, higher) = Math.DivRem(s.M, bands);
        var terms = planes.Length * bands * (s.N / StreamingTile.Columns) * s.K;
        strides.Continues = continues;
        strides.Ahead = upcoming.Address;
        strides.AheadStep = (upcoming.Bytes + terms - 1) / terms;
        for (var plane = planes.Start; plane < planes.End; plane++)
        {
            var bandOfA = a.Row(plane, 0);
            var bandOfC = c.Row(plane, 0);
            for (var band = 0; band < bands; band++)
            {
                var rows = band < higher ? height + 1 : height;
                for (var left = 0; left < s.N; left += StreamingTile.Columns, strides.Ahead += strides.AheadStep * s.K)
                    StreamingTile.Run(rows, strides, bandOfA, b.Row(plane, 0) + left, bandOfC + left);
                bandOfA += s.TransposeA ? rows : rows * a.Stride;
                bandOfC += rows * c.Stride;
            }
        }
    }

    /// <summary>C ← op(A)·B for each plane. The sums start with zero, or continue those in C.</summary>
    private readonly record struct Products(MatMulShape Shape, Planes A, Planes B, Planes C, bool Continues);

    /// <summary>Memory to prefetch. It may lie past the maps, because a prefetch never faults.</summary>
    private readonly record struct Region(nint Address, nint Bytes);

    /// <summary>A batch of maps that is cut into so many tiles.</summary>
    private readonly struct Maps(float* start, int length, int tiles)
    {
        public float* Start { get; } = start;

        /// <summary>Returns about the memory of some tiles.</summary>
        public Region Locate(int first, int count) =>
            new((nint)(Start + ((long)first * length / tiles)), (nint)((long)count * length / tiles * sizeof(float)));
    }
}
