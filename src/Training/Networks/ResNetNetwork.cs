using System.Numerics.Tensors;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Networks;

/// <summary>A ResNet on native kernels. Evaluation runs forward in float32, as training does, and takes the losses in double.</summary>
/// <param name="layout">The layers before the classifier.</param>
/// <param name="classifier">The last, linear layer.</param>
/// <param name="loss">The loss.</param>
/// <param name="batchNorm">The mode of its BatchNorm layers, or null for GroupNorm.</param>
internal sealed class ResNetNetwork<F>(ResNetLayout layout, Dense classifier, LossKind loss, BatchNormMode? batchNorm) : INetwork
    where F : struct, IFloats<F>
{
    private readonly LoadedSamples _samples = new(layout.Stem.Shape.Input.Size), _evaluated = new(layout.Stem.Shape.Input.Size);
    private readonly DenseStack _head = new([classifier], loss);
    private readonly ScratchArray _featureDeltas = new();
    private double[] _logits = [];

    /// <inheritdoc/>
    public int Capacity { get; } = layout.Capacity;

    /// <inheritdoc/>
    public int BatchCapacity => batchNorm is { AreFrozen: false } ? BatchNormMode.WholeBatch : Capacity;

    /// <summary>The layers before the classifier.</summary>
    public ResNetBody<F> Body { get; } = new(layout);

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows)
    {
        var stem = layout.Stem.Shape;
        if (Array.MaxLength / ((long)stem.Output.Positions * Math.Max(stem.Outputs, stem.Input.Channels * stem.Taps)) is var most
            && rows.Length > most)
        {
            throw new InputException(
                $"local.batch_size: BatchNorm needs whole batches, but one layer holds at most {most} of these images, not {rows.Length}; "
                + "use smaller batches.");
        }

        _samples.Load(data, rows);
    }

    /// <inheritdoc/>
    public void FreezeBuffers(bool areFrozen) => batchNorm?.Freeze(areFrozen);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into) => Gradient(x, scale, accumulate, term: null, into);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, LayerTerm? term, Vector into) =>
        Backpropagate(Training(x) with { Target = into.Writable, Factor = 1, Beta = accumulate ? 1 : 0 }, scale, term);

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step)
    {
        if (step.IsPlain)
            Backpropagate(Training(y) with { Target = y.Writable, Factor = -step.Rate, Beta = 1 }, 1f / _samples.Count);
        else
            this.DescendByGradient(y, step, _samples.Count);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<float> Read(Vector x, Layer layer)
    {
        var outputs = Forward(new(x.Values, _samples.Count), _samples);
        return layer == Layer.Outputs ? outputs : Body.Features;
    }

    /// <inheritdoc/>
    public void UpdateStatistics(Vector x, bool isFirst)
    {
        var counters = layout.Units.Select(unit => unit.Buffers!.Value + (2 * unit.Shape.Outputs)).ToArray();
        foreach (var counter in isFirst ? counters : [])
            x.Writable[counter] = 0;
        var pass = new Pass(x.Values, _samples.Count) { Momentum = 1 / (x.Values[counters[0]] + 1), Target = x.Writable };
        Body.Forward(pass, _samples.Inputs);
        foreach (var unit in Body.Units)
            unit.Normalisation.WriteBuffers(pass);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random)
    {
        how.Move(_samples.Writable, _samples.Count, random, into => Backpropagate(new(x.Values, _samples.Count), 1, imageDeltas: into));
        return _samples.Inputs;
    }

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        _evaluated.Load(data, rows);
        var z = Forward(new(x.Values, rows.Length), _evaluated);
        if (_logits.Length < z.Length)
            _logits = new double[z.Length];
        TensorPrimitives.ConvertTruncating<float, double>(z, _logits);
        Loss.Evaluate(loss, _logits.AsSpan(0, z.Length), _head.Outputs, data, rows, into, start);
    }

    private Pass Training(Vector x) => new(x.Values, _samples.Count) { Momentum = batchNorm?.TrainingMomentum ?? 0 };

    private ReadOnlySpan<float> Forward(scoped in Pass pass, LoadedSamples samples)
    {
        Body.Forward(pass, samples.Inputs);
        _head.Reserve(pass.Samples);
        _head.Forward(pass.Parameters, Body.Features, pass.Samples);
        return _head.ValuesOf(Layer.Outputs, pass.Samples);
    }

    private void Backpropagate(in Pass pass, float scale, LayerTerm? term = null, Span<float> imageDeltas = default)
    {
        Forward(pass, _samples);
        var deltas = _featureDeltas.Take(Body.Features.Length);
        _head.Backpropagate(pass.Parameters, _samples.Batch, pass.Samples, scale, term?.Layer == Layer.Outputs ? term : null);
        _head.InputDeltas(pass.Parameters, pass.Samples, deltas);
        if (term?.Layer == Layer.Representation)
            TensorPrimitives.MultiplyAdd(term.Slopes(Body.Features, _samples.Batch.Labels), scale, deltas, deltas);
        if (!pass.Target.IsEmpty)
            _head.AddGradient(Body.Features, pass.Samples, pass.Factor, pass.Beta, pass.Target);
        Body.Backward(pass, deltas, imageDeltas);
    }
}
