using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Operators;

/// <summary>A convolution, its optional bias, and an optional clamp such as ReLU.</summary>
internal sealed unsafe class ConvLayer<F>(Value output, Value input, Node node, IConvolution convolution, IClamp? clamp)
    : GraphLayer(output, input)
    where F : struct, IFloats<F>
{
    // The gradient of the bias is summed in blocks of so many positions, which keeps the rounding error small.
    private const int Chain = 256;

    private readonly Operand _weight = node.Inputs[1]!;
    private readonly Operand? _bias = node.Inputs[2];
    private readonly int _channels = output.Shape.Channels;
    private readonly float _low = clamp?.Low ?? float.NegativeInfinity;
    private readonly float _high = clamp?.High ?? float.PositiveInfinity;
    private readonly ScratchArray _sums = new();
    private readonly ScratchArray _blockSums = new();

    /// <summary>Whether the forward pass leaves out the bias, because the layer that reads the output adds it.</summary>
    public bool LeavesBiasToReader { get; init; }

    public override void Forward(in Pass pass)
    {
        convolution.Forward(_weight.Read(pass), Input.Data, Output.Data);
        if (LeavesBiasToReader)
            return;
        if (_bias is not null)
            AddBiasAndClamp(_bias.Read(pass));
        else if (clamp is not null)
            AddBiasAndClamp(TakeZeros(_sums));
    }

    public override void Backward(in Pass pass)
    {
        if (clamp is not null)
            MaskDeltas();
        if (Input.NeedsDeltas)
        {
            var deltas = Input.Storage.TakeDeltas(out var adds);
            convolution.Backward(_weight.Read(pass), Output.Deltas, deltas, adds);
        }

        if (_weight.FindTarget(pass) is { IsEmpty: false } weights)
            convolution.AddGradient(Input.Data, Output.Deltas, pass.Factor, pass.Beta, weights);
        if (_bias is not null && _bias.FindTarget(pass) is { IsEmpty: false } bias)
            AddBiasGradient(pass.Factor, pass.Beta, bias);
    }

    // NaN stays NaN.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void AddAndClamp<G>(float* y, float* bias, G low, G high)
        where G : struct, IFloats<G>
    {
        var value = G.Load(*y) + G.Load(*bias);
        value = G.IfLess(value, low, low, value);
        G.Store(G.IfLess(high, value, high, value), ref *y);
    }

    private Span<float> TakeZeros(ScratchArray memory)
    {
        memory.Take(_channels).Clear();
        return memory.Span;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddBiasAndClamp(ReadOnlySpan<float> bias)
    {
        nint channels = _channels;
        F low = _low, high = _high;
        fixed (float* start = Output.Data, b = bias[.._channels])
        {
            for (float* y = start, end = start + Output.Data.Length; y < end; y += channels)
            {
                nint c = 0;
                for (; c <= channels - F.Count; c += F.Count)
                    AddAndClamp(y + c, b + c, low, high);
                for (; c < channels; c++)
                    AddAndClamp<Floats1>(y + c, b + c, _low, _high);
            }
        }
    }

    // The last vector may reach into the slack of both buffers.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MaskDeltas()
    {
        F low = _low, high = _high;
        nint length = Output.Data.Length;
        fixed (float* y = Output.Storage.PaddedData, deltas = Output.Storage.PaddedDeltas)
        {
            for (nint i = 0; i < length; i += F.Count)
            {
                var value = F.Load(y[i]);
                var delta = F.IfLess(low, value, F.Load(deltas[i]), 0);
                F.Store(F.IfLess(value, high, delta, 0), ref deltas[i]);
            }
        }
    }

    private void AddBiasGradient(float factor, float beta, Span<float> target)
    {
        var sums = TakeZeros(_sums);
        var scratch = _blockSums.Take(_channels);
        for (var rest = Output.Deltas; !rest.IsEmpty;)
        {
            var length = (int)Math.Min(rest.Length, (long)Chain * _channels);
            Activations.AddColumnSums(sums, rest[..length], 1, 1, scratch);
            rest = rest[length..];
        }

        Activations.AddColumnSums(target, sums, factor, beta, scratch);
    }
}
