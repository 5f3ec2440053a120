using Starling.Training.Networks.Residual;

namespace Starling.Training.Networks.Pooled;

/// <summary>
/// The forward pass of a pooled convolution with at most six output channels, such as LeNet's first, for AVX-512. So few channels would
/// leave most lanes of <see cref="PooledForward{F}"/> empty, so each lane is a sample here. The results are bit-identical.
/// </summary>
internal sealed unsafe class NarrowForward(PooledShape shape, ConvolutionMemory memory)
{
    /// <summary>The number of samples that are computed together.</summary>
    public const int Lanes = 16;

    private const int MaxOutputs = 6, WindowPositions = 4;

    // Larger transposed maps would not stay in the L2 cache.
    private const int MaxMapSize = 8192;

    public static bool Supports(PooledShape shape) =>
        Avx512F.IsSupported
        && shape is { Outputs: <= MaxOutputs, SumsByRow: false, Padded.Size: >= Lanes and <= MaxMapSize, Pooled.Size: >= Lanes };

    /// <summary>Computes <see cref="Lanes"/> samples. The filters have the shape (tap, input channel, 16 output channels).</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Run(float* filters, float* bias, float* inputs, float* outputs, int* choices)
    {
        var inputSize = shape.Padded.Size;
        var outputSize = shape.Pooled.Size;
        var sums = memory.Sources.Pin(((MaxOutputs * WindowPositions) + inputSize + (2 * outputSize)) * Lanes);
        var laneInputs = sums + (MaxOutputs * WindowPositions * Lanes);
        var laneOutputs = laneInputs + (inputSize * Lanes);
        var laneChoices = laneOutputs + (outputSize * Lanes);

        WideTransposition.Write(inputs, inputSize, Lanes, inputSize, laneInputs, Lanes);
        PoolWindows(filters, bias, laneInputs, sums, laneOutputs, (int*)laneChoices);
        WideTransposition.Write(laneOutputs, Lanes, outputSize, Lanes, outputs, outputSize);
        WideTransposition.Write(laneChoices, Lanes, outputSize, Lanes, (float*)choices, outputSize);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void PoolWindows(float* filters, float* bias, float* inputs, float* sums, float* outputs, int* choices)
    {
        for (var y = 0; y < shape.Pooled.Height; y++)
        {
            for (var x = 0; x < shape.Pooled.Width; x++)
            {
                SumWindow(filters, inputs + (shape.Padded.IndexOf(0, 2 * y, 2 * x) * Lanes), (Vector512<float>*)sums);
                for (var output = 0; output < shape.Outputs; output++, outputs += Lanes, choices += Lanes)
                    PooledForward<Floats16>.PoolWindow(sums + (output * WindowPositions * Lanes), bias[output], outputs, choices);
            }
        }
    }

    // The sums get the shape (outputs, positions, lanes).
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private void SumWindow(float* filters, float* input, Vector512<float>* sums)
    {
        nint right = shape.Channels * Lanes;
        nint below = shape.Line * Lanes;
        nint length = shape.Run * Lanes;
        var both = right + below;
        var rows = shape.FilterRows;
        Window w0 = default, w1 = default, w2 = default, w3 = default, w4 = default, w5 = default;
        for (; rows > 0; rows--, input += below - length)
        {
            var end = input + length;
            do
            {
                var a = Vector512.Load(input);
                var b = Vector512.Load(input + right);
                var c = Vector512.Load(input + below);
                var d = Vector512.Load(input + both);
                w0.Add(a, b, c, d, filters);
                w1.Add(a, b, c, d, filters + 1);
                w2.Add(a, b, c, d, filters + 2);
                w3.Add(a, b, c, d, filters + 3);
                w4.Add(a, b, c, d, filters + 4);
                w5.Add(a, b, c, d, filters + 5);
                filters += Lanes;
                input += Lanes;
            }
            while (input < end);
        }

        w0.Store(sums);
        w1.Store(sums + WindowPositions);
        w2.Store(sums + (2 * WindowPositions));
        w3.Store(sums + (3 * WindowPositions));
        w4.Store(sums + (4 * WindowPositions));
        w5.Store(sums + (5 * WindowPositions));
    }

    /// <summary>The sums of one output channel at the four positions of a pooling window.</summary>
    private struct Window
    {
        private Vector512<float> _a;
        private Vector512<float> _b;
        private Vector512<float> _c;
        private Vector512<float> _d;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(Vector512<float> a, Vector512<float> b, Vector512<float> c, Vector512<float> d, float* filter)
        {
            var weight = Vector512.Create(*filter);
            _a = Avx512F.FusedMultiplyAdd(a, weight, _a);
            _b = Avx512F.FusedMultiplyAdd(b, weight, _b);
            _c = Avx512F.FusedMultiplyAdd(c, weight, _c);
            _d = Avx512F.FusedMultiplyAdd(d, weight, _d);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void Store(Vector512<float>* to)
        {
            to[0] = _a;
            to[1] = _b;
            to[2] = _c;
            to[3] = _d;
        }
    }
}
