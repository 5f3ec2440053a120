using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Pooled;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Operators;

/// <summary>
/// A convolution with an optional bias, ReLU and 2×2 max pooling. At least three quarters of the convolution's deltas are zero, and the
/// backward pass skips them.
/// </summary>
internal sealed unsafe class PooledConvLayer<F> : GraphLayer
    where F : struct, IFloats<F>
{
    private readonly Operand _weight;
    private readonly Operand? _bias;
    private readonly ConvolutionShape _convolution;
    private readonly PooledShape _shape;
    private readonly PooledForward<F> _forward;
    private readonly PooledGradient<F> _gradient;
    private readonly PooledInputDeltas<F> _inputDeltas;
    private readonly ScratchArray _padded = new();
    private readonly ScratchArray _choices = new();

    public PooledConvLayer(Value output, Value input, Node node, ConvolutionShape convolution, ConvolutionMemory memory)
        : base(output, input)
    {
        _weight = node.Inputs[1]!;
        _bias = node.Inputs[2];
        _convolution = convolution;
        _shape = new(convolution);
        _forward = new(_shape, memory);
        _gradient = new(_shape, memory);
        _inputDeltas = new(_shape, memory);
    }

    public override long ScratchPerSample => (long)_shape.Padded.Size * Input.Shape.Sizes[0];

    private int Samples => Input.Data.Length / _convolution.Input.Size;

    private Span<float> PaddedInputs => _convolution.IsPadded ? _padded.Span : Input.Storage.PaddedData;

    public override void Forward(in Pass pass)
    {
        if (_convolution.IsPadded)
            PadInputs();
        var bias = _bias is null ? [] : _bias.Read(pass);
        fixed (float* inputs = PaddedInputs, outputs = Output.Storage.PaddedData)
            _forward.Run(_weight.Read(pass), bias, inputs, Samples, outputs, PinChoices());
    }

    public override void Backward(in Pass pass)
    {
        var weights = _weight.FindTarget(pass);
        var bias = _bias is null ? [] : _bias.FindTarget(pass);
        fixed (float* inputs = PaddedInputs, deltas = Output.Storage.PaddedDeltas)
        {
            if (Input.NeedsDeltas)
                PropagateDeltas(_weight.Read(pass), deltas);
            if (weights.IsEmpty && bias.IsEmpty)
                return;
            _gradient.Compute(inputs, deltas, PinChoices(), Samples);
        }

        _gradient.AddTo(pass.Factor, pass.Beta, weights, bias);
    }

    private int* PinChoices() => (int*)_choices.Pin(Output.Data.Length + PooledShape.Slack);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void PadInputs()
    {
        var map = _convolution.Input;
        var line = map.Width * map.Channels;
        var inputs = Input.Data;
        var padded = _padded.Take(checked((Samples * _shape.Padded.Size) + PooledShape.Slack));
        padded.Clear();
        for (var row = 0; row * line < inputs.Length; row++)
        {
            var (sample, y) = Math.DivRem(row, map.Height);
            var start = (int)_shape.Padded.IndexOf(sample, y + _convolution.Rows.Padding, _convolution.Columns.Padding);
            inputs.Slice(row * line, line).CopyTo(padded[start..]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void PropagateDeltas(ReadOnlySpan<float> weights, float* deltas)
    {
        var map = _convolution.Input;
        var line = map.Width * map.Channels;
        var choices = PinChoices();
        _inputDeltas.PackFilters(weights);
        fixed (float* into = Input.Storage.TakeDeltas(out var adds))
        {
            for (var sample = 0; sample < Samples; sample++, deltas += _shape.Pooled.Size, choices += _shape.Pooled.Size)
            {
                var from = _inputDeltas.Compute(deltas, choices);
                from += _shape.Padded.IndexOf(0, _convolution.Rows.Padding, _convolution.Columns.Padding);
                for (var y = 0; y < map.Height; y++, from += _shape.Line)
                {
                    if (adds)
                        Channels<F>.Add(from, into + map.IndexOf(sample, y, 0), line);
                    else
                        Channels<F>.Copy(from, into + map.IndexOf(sample, y, 0), line);
                }
            }
        }
    }
}
