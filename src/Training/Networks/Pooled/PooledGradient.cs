using Starling.Training.Networks.Residual;

namespace Starling.Training.Networks.Pooled;

/// <summary>
/// The gradient of a pooled convolution's weights and bias. Its bits are those of a matrix multiplication for each block of samples, with
/// the terms in the order (row, sample, column). It skips the terms whose delta is zero, which do not change a sum.
/// </summary>
internal sealed unsafe class PooledGradient<F>(PooledShape shape, ConvolutionMemory memory)
    where F : struct, IFloats<F>
{
    private const int BlockPositions = 256;

    // At most every second position of a chain has a term. The rest keeps the lists out of each other's cache sets.
    private const int ListLength = (ScalarMatMul.MaxChain / 2) + 8;

    // The sums have the shape (outputs, filter rows, _run).
    private readonly int _run = SparseSums<F>.RoundUp(shape.Run);
    private readonly ScratchArray _sums = memory.Weights;
    private readonly ScratchArray _blockSums = memory.Taps;
    private readonly ScratchArray _biasSums = memory.Strip;
    private readonly ScratchArray _terms = memory.Sources;
    private readonly int[] _termCounts = new int[shape.Outputs];

    private int Size => checked(shape.Outputs * shape.FilterRows * _run);

    /// <summary>Computes the gradient. All three operands need slack.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Compute(float* inputs, float* deltas, int* choices, int samples)
    {
        var sums = _sums.Pin(Size);
        _sums.Span.Clear();
        _biasSums.Take(shape.Outputs + PooledShape.Slack).Clear();
        var block = Math.Max(1, BlockPositions / shape.Convolved.Positions);
        for (var first = 0; first < samples; first += block)
        {
            var count = Math.Min(block, samples - first);
            var x = inputs + shape.Padded.IndexOf(first, 0, 0);
            var at = shape.Pooled.IndexOf(first, 0, 0);
            AddBiasGradient(deltas + at, choices + at, count);
            var positions = count * shape.Convolved.Positions;
            if (positions <= ScalarMatMul.MaxChain)
            {
                AddChain(x, deltas + at, choices + at, count, new(0, positions), sums);
                continue;
            }

            var blockSums = _blockSums.Pin(Size);
            _blockSums.Span.Clear();
            for (var start = 0; start < positions; start += ScalarMatMul.MaxChain)
                AddChain(x, deltas + at, choices + at, count, new(start, Math.Min(positions, start + ScalarMatMul.MaxChain)), blockSums);
            Channels<F>.Add(blockSums, sums, Size);
        }
    }

    /// <summary>Right after <see cref="Compute"/>: target ← β·target + factor·gradient for β = 0 or 1. Either may be empty.</summary>
    public void AddTo(float factor, float beta, Span<float> weights, Span<float> bias)
    {
        if (!weights.IsEmpty)
            AddToWeights(factor, beta, weights);
        Activations.AddColumnSums(bias, _biasSums.Span[..shape.Outputs], factor, beta, _biasSums.Span);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddToWeights(float factor, float beta, Span<float> weights)
    {
        if (beta == 0)
            weights.Clear();
        var taps = shape.Taps;
        var channels = shape.Channels;
        for (var output = 0; output < shape.Outputs; output++)
        {
            var filter = weights.Slice(output * channels * taps, channels * taps);
            for (var row = 0; row < shape.FilterRows; row++)
            {
                var sums = _sums.Span[(((output * shape.FilterRows) + row) * _run)..];
                for (var column = 0; column < shape.FilterColumns; column++)
                {
                    var at = (row * shape.FilterColumns) + column;
                    foreach (var sum in sums.Slice(column * channels, channels))
                    {
                        filter[at] += factor * sum;
                        at += taps;
                    }
                }
            }
        }
    }

    // Appends the terms of the windows whose choice is `left` or the position after it. It has no branch on the choices, which are random.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static SparseTerm* ListWindows(
        SparseTerm* end, int* choices, float* deltas, nint length, nint step, int offset, int channels, int left)
    {
        for (nint at = 0; at < length; at += step, offset += 2 * channels)
        {
            var column = choices[at] - left;
            *end = new(offset + (column * channels), deltas[at]);
            end += Unsafe.BitCast<bool, byte>((uint)column < 2);
        }

        return end;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddBiasGradient(float* deltas, int* choices, int samples)
    {
        nint outputs = shape.Outputs;
        nint end = samples * shape.Pooled.Size;
        var sums = _biasSums.Pin(shape.Outputs + PooledShape.Slack);
        for (nint first = 0; first < outputs; first += Vector256<float>.Count)
        {
            var sum = Vector256.Load(sums + first);
            for (var at = first; at < end; at += outputs)
            {
                var isActive = Vector256.LessThan(Vector256.Load(choices + at), Vector256.Create(PooledShape.NoChoice));
                sum += Vector256.Load(deltas + at) & isActive.AsSingle();
            }

            sum.Store(sums + first);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddChain(float* inputs, float* deltas, int* choices, int samples, Interval positions, float* sums)
    {
        var terms = (SparseTerm*)_terms.Pin(2 * ListLength * shape.Outputs);
        _termCounts.AsSpan().Clear();
        var width = shape.Convolved.Width;
        for (var line = positions.Start / width; line * width < positions.End; line++)
        {
            var (y, sample) = Math.DivRem(line, samples);
            var start = Math.Max(0, positions.Start - (line * width));
            var end = Math.Min(2 * shape.Pooled.Width, positions.End - (line * width));
            if (y < 2 * shape.Pooled.Height && start < end)
                ListLine(deltas, choices, sample, y, new(start, end), terms);
        }

        // A strip of the inputs stays in the L1 cache for all output channels.
        for (var first = 0; first < _run; first += SparseSums<F>.Strip)
        {
            var from = new StridedRows(inputs + first, shape.Line);
            for (var output = 0; output < shape.Outputs; output++)
            {
                var list = terms + (output * ListLength);
                var to = new StridedRows(sums + (output * shape.FilterRows * _run) + first, _run);
                SparseSums<F>.Add(list, list + _termCounts[output], from, to, shape.FilterRows, _run - first);
            }
        }
    }

    // Appends the terms of some columns in one row of the convolution's result to the list of each output channel.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void ListLine(float* deltas, int* choices, int sample, int y, Interval columns, SparseTerm* terms)
    {
        nint outputs = shape.Outputs;
        var channels = shape.Channels;
        var left = 2 * (y & 1);
        var firstWhole = (columns.Start + 1) / 2;
        var length = ((columns.End / 2) - firstWhole) * outputs;
        var offset = (int)shape.Padded.IndexOf(sample, y, 2 * firstWhole);
        var at = shape.Pooled.IndexOf(sample, y / 2, firstWhole);
        for (var output = 0; output < outputs; output++, at++, terms += ListLength)
        {
            // A chain may start or end in the middle of a window.
            var end = terms + _termCounts[output];
            if ((columns.Start & 1) == 1 && choices[at - outputs] == left + 1)
                *end++ = new(offset - channels, deltas[at - outputs]);
            end = ListWindows(end, choices + at, deltas + at, length, outputs, offset, channels, left);
            if ((columns.End & 1) == 1 && choices[at + length] == left)
                *end++ = new((int)shape.Padded.IndexOf(sample, y, columns.End - 1), deltas[at + length]);
            _termCounts[output] = (int)(end - terms);
        }
    }
}
