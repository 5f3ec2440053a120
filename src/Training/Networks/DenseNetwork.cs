using System.Numerics.Tensors;

namespace Starling.Training.Networks;

/// <summary>
/// Fully connected layers in closed form. In <see cref="Descend"/> the gradient's product writes into the parameters.
/// </summary>
/// <param name="layers">The layers, first to last.</param>
/// <param name="loss">The loss.</param>
/// <param name="targets">The targets of tpSGD, or null for backpropagation.</param>
internal sealed class DenseNetwork(IReadOnlyList<Dense> layers, LossKind loss, ProjectedTargets? targets = null) : INetwork
{
    private const int EvaluationBatch = 256;

    private readonly LoadedSamples _samples = new(layers[0].Inputs);
    private readonly DenseStack _dense = new(layers, loss, targets);
    private readonly DenseEvaluation _evaluation = new(layers, loss);
    private double[]? _logits;

    /// <inheritdoc/>
    public int Capacity => 1024;

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows)
    {
        _samples.Load(data, rows);
        _dense.Reserve(rows.Length);
    }

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into) => Gradient(x, scale, accumulate, term: null, into);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, LayerTerm? term, Vector into)
    {
        Backpropagate(x.Values, scale, term);
        _dense.AddGradient(_samples.Inputs, _samples.Count, 1, accumulate ? 1 : 0, into.Writable);
    }

    /// <inheritdoc/>
    public int? AddClipped(Vector x, double c, Vector into)
    {
        Backpropagate(x.Values, 1);
        var longer = _dense.Clip(_samples.Inputs, _samples.Count, c);
        _dense.AddGradient(_samples.Inputs, _samples.Count, 1, 1, into.Writable);
        return longer;
    }

    /// <inheritdoc/>
    public ReadOnlySpan<float> Read(Vector x, Layer layer)
    {
        _dense.Forward(x.Values, _samples.Inputs, _samples.Count);
        return _dense.ValuesOf(layer, _samples.Count);
    }

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step)
    {
        Backpropagate(y.Values, 1f / _samples.Count);
        if (!step.IsPlain)
            step.ApplyTerms(y);
        _dense.AddGradient(_samples.Inputs, _samples.Count, -step.Rate, 1, y.Writable);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random)
    {
        how.Move(_samples.Writable, _samples.Count, random, into =>
        {
            Backpropagate(x.Values, 1);
            _dense.InputDeltas(x.Values, _samples.Count, into);
        });
        return _samples.Inputs;
    }

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start) =>
        _evaluation.Evaluate(x, data, rows, into, start);

    /// <summary>Like <see cref="Evaluate"/>, but only the loss of the logits is in float64. It replaces the loaded samples.</summary>
    public void EvaluateInFloat32(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        _logits ??= new double[EvaluationBatch * _dense.Outputs];
        for (var first = 0; first < rows.Length; first += EvaluationBatch)
        {
            var batch = rows.Slice(first, Math.Min(EvaluationBatch, rows.Length - first));
            Load(data, batch);
            var outputs = _dense.Forward(x.Values, _samples.Inputs, batch.Length);

            // A loss that is not finite ends the run, and the precision must not decide that.
            if (!TensorPrimitives.IsFiniteAll<float>(outputs))
            {
                Evaluate(x, data, batch, into, start + first);
                continue;
            }

            var logits = _logits.AsSpan(0, outputs.Length);
            TensorPrimitives.ConvertTruncating<float, double>(outputs, logits);
            Loss.Evaluate(loss, logits, _dense.Outputs, data, batch, into, start + first);
        }
    }

    private void Backpropagate(ReadOnlySpan<float> parameters, float scale, LayerTerm? term = null)
    {
        _dense.Forward(parameters, _samples.Inputs, _samples.Count);
        _dense.Backpropagate(parameters, _samples.Batch, _samples.Count, scale, term);
    }
}

/// <summary>
/// Losses of a fully connected network in double precision at its float32 parameters. Activations have a row per unit, so that weights are
/// widened and multiplied some units at a time: no copy of the whole model is made.
/// </summary>
internal sealed class DenseEvaluation(IReadOnlyList<Dense> layers, LossKind loss)
{
    // Numbers of 8 bytes: weights widened at a time, and what a layer's activations are kept to unless too few rows are left.
    private const int WeightsAtATime = 1 << 18, ActivationsAtATime = 1 << 20;
    private const int FewestRows = 64, MaxRows = 512;

    private readonly int _band =
        Math.Clamp(ActivationsAtATime / layers.Max(layer => Math.Max(layer.Inputs, layer.Outputs)), FewestRows, MaxRows);
    private readonly double[][] _activations = new double[layers.Count + 1][];
    private double[] _weights = [];
    private double[] _logits = [];

    /// <inheritdoc cref="INetwork.Evaluate"/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        for (var first = 0; first < rows.Length; first += _band)
            EvaluateBand(x, data, rows.Slice(first, Math.Min(_band, rows.Length - first)), into, start + first);
    }

    private void EvaluateBand(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        Reserve(rows.Length);
        data.GatherDouble(rows, _activations[0].AsSpan(0, rows.Length * layers[0].Inputs));
        for (var l = 0; l < layers.Count; l++)
            Forward(x.Values, l, rows.Length);
        var (z, outputs) = (_activations[^1], layers[^1].Outputs);
        for (var row = 0; row < rows.Length; row++)
        {
            for (var k = 0; k < outputs; k++)
                _logits[(row * outputs) + k] = z[(k * rows.Length) + row];
        }

        Loss.Evaluate(loss, _logits.AsSpan(0, rows.Length * outputs), outputs, data, rows, into, start);
    }

    private void Forward(ReadOnlySpan<float> parameters, int l, int rows)
    {
        var layer = layers[l];
        var weights = layer.WeightOf(parameters);
        var bias = layer.BiasOf(parameters);
        for (var unit = 0; unit < layer.Outputs; unit += UnitsAtATime(layer))
        {
            var units = Math.Min(UnitsAtATime(layer), layer.Outputs - unit);
            var z = _activations[l + 1].AsSpan(unit * rows, units * rows);
            for (var i = 0; i < units && !bias.IsEmpty; i++)
                z.Slice(i * rows, rows).Fill(bias[unit + i]);
            TensorPrimitives.ConvertTruncating(weights.Slice(unit * layer.Inputs, units * layer.Inputs), _weights.AsSpan());
            var product = new MatMulShape(units, rows, layer.Inputs, TransposeB: l == 0);
            MatMul.Multiply(product, 1, _weights, _activations[l], bias.IsEmpty ? 0 : 1, z);
            if (l < layers.Count - 1)
                TensorPrimitives.Max(z, 0, z);
        }
    }

    private static int UnitsAtATime(Dense layer) => Math.Min(layer.Outputs, Math.Max(1, WeightsAtATime / layer.Inputs));

    private void Reserve(int rows)
    {
        if (_activations[0] is { } inputs && inputs.Length >= rows * layers[0].Inputs)
            return;
        _weights = new double[layers.Max(layer => layer.Inputs * UnitsAtATime(layer))];
        _logits = new double[rows * layers[^1].Outputs];
        _activations[0] = new double[rows * layers[0].Inputs];
        for (var l = 0; l < layers.Count; l++)
            _activations[l + 1] = new double[rows * layers[l].Outputs];
    }
}
