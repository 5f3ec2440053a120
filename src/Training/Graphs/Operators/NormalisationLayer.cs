using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Operators;

/// <summary>
/// y = clamp(normalised z + residual) for GroupNorm or BatchNorm, with channels last. The two differ in which numbers share their
/// statistics: a group of channels of one sample, or one channel of the whole batch.
/// </summary>
/// <param name="output">y.</param>
/// <param name="inputs">z and, optionally, the residual.</param>
/// <param name="norm">The normalisation.</param>
/// <param name="bounds">The range to which y is clamped.</param>
internal sealed unsafe class NormalisationLayer<F>(Value output, Value[] inputs, Normalisation norm, Bounds bounds)
    : GraphLayer(output, inputs)
    where F : struct, IFloats<F>
{
    private readonly int _channels = output.Shape.Channels;
    private readonly ChannelSums _sums = new(output.Shape.Channels);
    private readonly double[] _gradient = new double[2 * output.Shape.Channels];
    private readonly float[] _variances = new float[output.Shape.Channels];
    private readonly float[] _ones = norm.Weight is null ? [.. Enumerable.Repeat(1f, output.Shape.Channels)] : [];
    private readonly float[] _zeros = norm.Bias is null ? new float[output.Shape.Channels] : [];
    private readonly ScratchArray _means = new();
    private readonly ScratchArray _scales = new();
    private readonly ScratchArray _coefficients = new();

    // The batch consists of sets of rows, each with statistics of its own.
    private int _sets;
    private int _rows;

    private Value? Residual => Inputs.Count > 1 ? Inputs[1] : null;

    public override void Forward(in Pass pass)
    {
        var allRows = Input.Data.Length / _channels;
        _rows = norm.Running is null ? Input.Shape.Positions : allRows;
        _sets = allRows / _rows;
        var means = _means.Pin(_sets * _channels);
        var scales = _scales.Pin(_sets * _channels);
        var factors = _coefficients.Pin(_channels);
        var weight = ReadWeight(pass);
        fixed (float* z = Input.Data, y = Output.Data, residual = Residual is null ? [] : Residual.Data)
        fixed (float* bias = norm.Bias is null ? _zeros : norm.Bias.Read(pass))
        {
            for (var set = 0; set < _sets; set++)
            {
                var start = set * _rows * _channels;
                var mean = means + (set * _channels);
                var scale = scales + (set * _channels);
                if (norm.UsesRunningStatistics)
                    ReadStatistics(pass, mean, scale);
                else
                    EstimateStatistics(z + start, mean, scale);
                for (var c = 0; c < _channels; c++)
                    factors[c] = weight[c] * scale[c];
                var added = residual is null ? null : residual + start;
                Channels<F>.Normalise(z + start, new(mean, factors, bias), added, bounds, y + start, _rows, _channels);
            }
        }
    }

    public override void Backward(in Pass pass)
    {
        var residual = Residual is { NeedsDeltas: true } ? Residual : null;
        var adds = false;
        Span<float> inputDeltas = [];
        if (Input.NeedsDeltas)
        {
            // Unless the residual needs them too, the deltas of y turn into those of z in place.
            inputDeltas = residual is null ? Output.Deltas : Input.Storage.TakeDeltas(out adds);
        }

        PropagateBack(pass, inputDeltas, adds);
        if (residual is not null)
            residual.Storage.ReceiveDeltas(Output.Storage);
        else if (Input.NeedsDeltas)
            Input.Storage.ReceiveDeltas(Output.Storage);
        AddGradient(pass, _gradient.AsSpan(0, _channels), norm.Weight);
        AddGradient(pass, _gradient.AsSpan(_channels), norm.Bias);
    }

    public override void UpdateBuffers(in Pass pass)
    {
        if (!norm.UsesRunningStatistics)
            norm.Running?.Update(pass, _means.Span, _variances, _rows);
    }

    private static void AddGradient(in Pass pass, ReadOnlySpan<double> gradient, Operand? parameter)
    {
        var target = parameter is null ? [] : parameter.FindTarget(pass);
        for (var c = 0; c < target.Length; c++)
            target[c] = (float)((pass.Factor * gradient[c]) + (pass.Beta == 0 ? 0 : target[c]));
    }

    private ReadOnlySpan<float> ReadWeight(in Pass pass) => norm.Weight is null ? _ones : norm.Weight.Read(pass);

    private void PropagateBack(in Pass pass, Span<float> inputDeltas, bool adds)
    {
        var means = _means.Pin(_sets * _channels);
        var scales = _scales.Pin(_sets * _channels);
        var ofDelta = _coefficients.Pin(3 * _channels);
        _gradient.AsSpan().Clear();
        fixed (float* deltas = Output.Deltas, y = Output.Data, z = Input.Data, into = inputDeltas)
        {
            for (var set = 0; set < _sets; set++)
            {
                var start = set * _rows * _channels;
                var rest = new ChannelAffine(means + (set * _channels), ofDelta + _channels, ofDelta + (2 * _channels));
                Channels<F>.DeltaSums(deltas + start, y + start, bounds, z + start, rest.Mean, _rows, _sums);
                Differentiate(ReadWeight(pass), scales + (set * _channels), ofDelta, rest);
                if (into is not null)
                    Channels<F>.NormaliseBack(deltas + start, ofDelta, rest, z + start, into + start, adds, _rows, _channels);
            }
        }
    }

    private void ReadStatistics(in Pass pass, float* mean, float* scale)
    {
        norm.Running!.Mean!.Read(pass).CopyTo(new(mean, _channels));
        var variance = norm.Running.Variance!.Read(pass);
        for (var c = 0; c < _channels; c++)
            scale[c] = (float)(1 / Math.Sqrt(variance[c] + norm.Epsilon));
    }

    // The first pass finds the mean. The second one sums squares around it, so that nothing cancels.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void EstimateStatistics(float* z, float* mean, float* scale)
    {
        var size = norm.GroupSize;
        var count = (double)_rows * size;
        new Span<float>(mean, _channels).Clear();
        Channels<F>.Moments(z, mean, _rows, _sums);
        for (var first = 0; first < _channels; first += size)
            new Span<float>(mean + first, size).Fill((float)(Sum(_sums.First.Slice(first, size)) / count));
        Channels<F>.Moments(z, mean, _rows, _sums);
        for (var first = 0; first < _channels; first += size)
        {
            var variance = Sum(_sums.Second.Slice(first, size)) / count;
            _variances[first] = (float)variance;

            // A variance that overflows must not turn into a scale of 0, which would hide that training has diverged.
            var inverse = double.IsFinite(variance) ? (float)(1 / Math.Sqrt(variance + norm.Epsilon)) : float.NaN;
            new Span<float>(scale + first, size).Fill(inverse);
        }
    }

    // With u = (z − mean)·scale and means over a group: ∂z = scale·(γδ − mean(γδ) − u·mean(γδu)), ∂γ = Σ δu, ∂β = Σ δ.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Differentiate(ReadOnlySpan<float> weight, float* scale, float* ofDelta, in ChannelAffine rest)
    {
        var size = norm.GroupSize;
        var share = norm.UsesRunningStatistics ? 0 : 1.0 / _rows / size;
        var deltaSums = _sums.First;
        var productSums = _sums.Second;
        for (var first = 0; first < _channels; first += size)
        {
            double s = scale[first];
            var shift = 0.0;
            var slope = 0.0;
            for (var c = first; c < first + size; c++)
            {
                shift += weight[c] * deltaSums[c];
                slope += weight[c] * productSums[c];
                _gradient[c] += s * productSums[c];
                _gradient[_channels + c] += deltaSums[c];
                ofDelta[c] = weight[c] * scale[first];
            }

            new Span<float>(rest.Bias + first, size).Fill((float)(-s * shift * share));
            new Span<float>(rest.Factor + first, size).Fill((float)(-s * s * s * slope * share));
        }
    }

    private static double Sum(ReadOnlySpan<double> values)
    {
        var sum = 0.0;
        foreach (var value in values)
            sum += value;
        return sum;
    }
}
