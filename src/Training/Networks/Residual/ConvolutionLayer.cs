namespace Starling.Training.Networks.Residual;

/// <summary>
/// A convolution and its two gradients, as the matrix products of a <see cref="ConvolutionScheme"/>. It works through the groups, and
/// within each through blocks of tiles and of channels that fit the caches.
/// </summary>
internal sealed unsafe class ConvolutionLayer(ConvolutionShape shape, ConvolutionScheme scheme, ConvolutionMemory memory) : IConvolution
{
    // The weights of a small layer are arranged once and serve many small blocks of tiles. Those of a large layer are arranged in blocks
    // of channels, again for each large block of tiles. These sizes fix the order of a gradient's sums.
    private const int SmallWeights = 600_000, SmallBlock = 96, LargeBlock = 256, ChannelBlock = 64;

    // Limits the working memory of layers with extremely many channels or taps.
    private const int MaxBlockNumbers = 1 << 25;

    private readonly FilterShape _filters = scheme.Filters;
    private readonly bool _isSmall = (long)scheme.PlaneCount * scheme.Filters.Channels * scheme.Filters.Outputs <= SmallWeights;
    private readonly FilterTaps _taps = new(scheme.Filters, scheme.UsedTaps, memory);

    private int TileBlock => Math.Clamp(MaxTiles, 1, _isSmall ? SmallBlock : LargeBlock);

    private int MaxTiles => MaxBlockNumbers / scheme.PlaneCount / Math.Max(_filters.Channels, _filters.Outputs);

    public void Forward(ReadOnlySpan<float> weights, ReadOnlySpan<float> inputs, Span<float> outputs)
    {
        var tileCount = shape.CountSamples(inputs.Length, outputs.Length) * scheme.CountTiles(isBackward: false);
        scheme.Reset(isBackward: false, outputs);
        fixed (float* x = inputs, y = outputs)
        {
            for (var group = 0; group < shape.Groups; group++)
                Apply(isBackward: false, weights[WeightsOf(group)], x + InputsOf(group), y + OutputsOf(group), tileCount, adds: false);
        }
    }

    public void Backward(ReadOnlySpan<float> weights, ReadOnlySpan<float> deltas, Span<float> into, bool adds)
    {
        var tileCount = shape.CountSamples(into.Length, deltas.Length) * scheme.CountTiles(isBackward: true);
        if (!adds)
            scheme.Reset(isBackward: true, into);
        fixed (float* dy = deltas, dx = into)
        {
            for (var group = 0; group < shape.Groups; group++)
                Apply(isBackward: true, weights[WeightsOf(group)], dy + OutputsOf(group), dx + InputsOf(group), tileCount, adds);
        }
    }

    public void AddGradient(ReadOnlySpan<float> inputs, ReadOnlySpan<float> deltas, float factor, float beta, Span<float> target)
    {
        var tileCount = shape.CountSamples(inputs.Length, deltas.Length) * scheme.CountTiles(isBackward: false);
        fixed (float* x = inputs, dy = deltas)
        {
            for (var group = 0; group < shape.Groups; group++)
                AddGroupGradient(x + InputsOf(group), dy + OutputsOf(group), tileCount, factor, beta, target[WeightsOf(group)]);
        }
    }

    private Range WeightsOf(int group) => (group * _filters.WeightCount)..((group + 1) * _filters.WeightCount);

    private int InputsOf(int group) => group * shape.GroupChannels * scheme.InputChannelStride;

    private int OutputsOf(int group) => group * shape.GroupOutputs;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddGroupGradient(float* inputs, float* deltas, int tileCount, float factor, float beta, Span<float> target)
    {
        var channels = _filters.Channels;
        var width = _isSmall ? _filters.Outputs : ChannelBlock;
        var block = TileBlock;
        for (var first = 0; first < tileCount; first += block)
        {
            var tiles = new TileRange(first, Math.Min(block, tileCount - first));
            var sources = new Planes(memory.Sources, scheme.PlaneCount, tiles.Count, channels);
            scheme.ReadSources(isBackward: false, inputs, tiles, sources);
            for (var output = 0; output < _filters.Outputs; output += width)
            {
                var results = new Planes(memory.Results, scheme.PlaneCount, tiles.Count, Math.Min(width, _filters.Outputs - output));
                var sums = new Planes(memory.Weights, scheme.PlaneCount, results.Columns, channels, isDense: true);
                scheme.ReadDeltas(deltas, tiles, output, results);
                for (var p = 0; p < scheme.PlaneCount; p++)
                {
                    var product = new MatMulShape(results.Columns, channels, scheme.RowsOf(p, tiles), TransposeA: true)
                    {
                        StrideA = results.Stride,
                        StrideB = sources.Stride,
                    };
                    MatMul.Multiply(product, 1, results[p], sources[p], _isSmall && first > 0 ? 1 : 0, sums[p]);
                }

                if (!_isSmall || first + tiles.Count == tileCount)
                    _taps.Add(scheme.ToTaps(sums, memory.Taps), output, factor, _isSmall || first == 0 ? beta : 1, target);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Apply(bool isBackward, ReadOnlySpan<float> weights, float* from, float* to, int tileCount, bool adds)
    {
        var inner = isBackward ? _filters.Outputs : _filters.Channels;
        var outer = isBackward ? _filters.Channels : _filters.Outputs;
        var width = _isSmall ? outer : ChannelBlock;
        var block = TileBlock;
        var filters = default(Planes);
        for (var first = 0; first < tileCount; first += block)
        {
            var tiles = new TileRange(first, Math.Min(block, tileCount - first));
            var sources = new Planes(memory.Sources, scheme.PlaneCount, tiles.Count, inner);
            scheme.ReadSources(isBackward, from, tiles, sources);
            for (var channel = 0; channel < outer; channel += width)
            {
                var results = new Planes(memory.Results, scheme.PlaneCount, tiles.Count, Math.Min(width, outer - channel));
                if (!_isSmall || first == 0)
                    filters = scheme.FromTaps(isBackward, _taps.Read(isBackward, weights, channel, results.Columns), memory.Weights);
                Multiply(tiles, sources, filters, results);
                scheme.WriteResults(isBackward, results, tiles, channel, to, adds);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Multiply(TileRange tiles, in Planes sources, in Planes filters, in Planes results)
    {
        for (var p = 0; p < scheme.PlaneCount; p++)
        {
            var product = new MatMulShape(scheme.RowsOf(p, tiles), results.Columns, sources.Columns)
            {
                StrideA = sources.Stride,
                StrideC = results.Stride,
            };
            MatMul.Multiply(product, 1, sources[p], filters[p], 0, results[p]);
        }
    }
}

/// <summary>The working memory that the convolutions of one network share. None of them keeps data in it between two passes.</summary>
internal sealed class ConvolutionMemory
{
    public ScratchArray Sources { get; } = new();

    public ScratchArray Results { get; } = new();

    public ScratchArray Weights { get; } = new();

    public ScratchArray Taps { get; } = new();

    public ScratchArray Strip { get; } = new();
}
