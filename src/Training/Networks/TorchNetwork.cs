using TorchSharp;
using static TorchSharp.torch;

namespace Starling.Training.Networks;

/// <summary>Any model that torch can compute, by autograd, on the CPU or a GPU.</summary>
internal sealed class TorchNetwork : IHessianNetwork, IDisposable
{
    private const int LargeModel = 1_000_000;

    private readonly TorchModel _model;
    private readonly ParameterLayout _layout;
    private readonly LossKind _loss;
    private readonly TorchLoss _losses;
    private readonly LoadedSamples _samples;
    private readonly int _features;
    private readonly bool _isText;
    private readonly Device _device;
    private readonly float[] _host;
    private readonly Tensor _hostView;
    private readonly Tensor _flat;

    /// <summary>Makes a network with buffers of its own.</summary>
    /// <param name="layout">The parameters.</param>
    /// <param name="features">Features of a sample.</param>
    /// <param name="create">Makes the model, for this network alone.</param>
    /// <param name="loss">The loss.</param>
    /// <param name="device">Where it is computed.</param>
    /// <param name="isText">Whether features are tokens, and the model scores the successor of each.</param>
    public TorchNetwork(
        ParameterLayout layout, int features, Func<Device, TorchModel> create, LossKind loss, string device, bool isText = false)
    {
        TorchRuntime.Prepare();
        (_features, _loss, _isText) = (features, loss, isText);
        (_samples, _device) = (new LoadedSamples(features), torch.device(device));
        _layout = layout;

        // The setting is global, so a TorchScript module's results would otherwise depend on which experiments ran before it.
        if (_device.type == DeviceType.CUDA)
            Cudnn.TryMakeDeterministic();
        _host = GC.AllocateArray<float>(layout.Dim, pinned: true);
        _hostView = frombuffer(_host, float32).DetachFromDisposeScope();
        _flat = zeros(layout.Dim, float32, _device).DetachFromDisposeScope();
        _model = Place(create(_device), layout, _flat);
        _losses = new(loss, _model.Loss, _device, isText ? features : null);
    }

    /// <inheritdoc/>
    /// <remarks>Fewer for large models: with 64 samples the activations of ResNet-18 take half a gigabyte.</remarks>
    public int Capacity
    {
        get
        {
            if (_isText)
                return TokenLoss.CapacityFor(_features);
            return _model.Modes?.EvaluationBatch ?? (_host.Length > LargeModel ? 64 : 256);
        }
    }

    /// <inheritdoc/>
    public int BatchCapacity => _model.Modes is { NeedsWholeBatch: true } ? BatchNormMode.WholeBatch : Capacity;

    /// <inheritdoc/>
    public void FreezeBuffers(bool areFrozen) => _model.Modes?.FreezeBuffers(areFrozen);

    /// <inheritdoc/>
    public void UpdateStatistics(Vector x, bool isFirst)
    {
        Take(x);
        using var scope = NewDisposeScope();
        using var quiet = no_grad();
        _model.Modes!.StartCumulative(isFirst);
        Outputs(_samples);
        Give(_flat, accumulate: false, x);
    }

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows) => _samples.Load(data, rows);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into) => Gradient(x, scale, accumulate, term: null, into);

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, LayerTerm? term, Vector into)
    {
        Take(x);
        _model.Modes?.StartTraining();
        using var scope = NewDisposeScope();

        // Each thread has its own mode, and the caller's may be within no_grad.
        using var recording = enable_grad(true);
        var loss = term is null ? _losses.ComputeSum(Outputs(_samples), _samples) : LossWith(term);
        if (!float.IsFinite(loss.item<float>()))
            throw new NotFiniteNumberException("The loss is not finite.");
        var trainable = _model.Trainable;
        var gradients = TorchDerivatives.Differentiate(loss, trainable);

        // Layer graphs and modules may have unused parameters, whose gradient is zero.
        if (_model.Modes is null && Array.FindIndex(gradients, gradient => gradient is null) is >= 0 and var unused)
        {
            throw new StarlingException(
                $"model: '{_layout.Slots[unused].Name}' does not affect the outputs; use it in the forward pass, or remove it.");
        }

        using var quiet = no_grad();
        // The parameters are copied anew before every pass, so the gradient can take their place.
        foreach (var (parameter, gradient) in trainable.Zip(gradients))
            parameter.copy_(gradient ?? zeros_like(parameter));
        _flat.narrow(0, 0, trainable.Sum(parameter => parameter.numel())).TimesInPlace(scale);
        Give(_flat, accumulate, into);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<float> Read(Vector x, Layer layer)
    {
        Take(x);
        using var scope = NewDisposeScope();
        using var recording = enable_grad(true);
        return NumbersOf(RunForward(layer, InputsOf(_samples)).Values);
    }

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step) => this.DescendByGradient(y, step, _samples.Count);

    /// <inheritdoc/>
    public ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random)
    {
        Take(x);
        how.Move(_samples.Writable, _samples.Count, random, into =>
        {
            using var scope = NewDisposeScope();
            using var recording = enable_grad(true);
            var inputs = InputsOf(_samples).detach().requires_grad_(true);
            var loss = _losses.ComputeSum(RunForward(Layer.Outputs, inputs).Outputs, _samples);
            if (!float.IsFinite(loss.item<float>()))
                throw new NotFiniteNumberException("The loss is not finite.");
            var gradient = TorchDerivatives.Differentiate(loss, [inputs])[0]
                ?? throw new InputException(
                    "adversarial: the model has no gradients with respect to its inputs; remove this section, or use another model.");
            MemoryMarshal.Cast<byte, float>(gradient.cpu().contiguous().bytes).CopyTo(into);
        });
        return _samples.Inputs;
    }

    /// <inheritdoc/>
    public void EvaluateGradient(Vector x, Dataset data, ReadOnlySpan<int> rows, float[] into) =>
        DifferentiateMean(x, data, rows, into, loss => TorchDerivatives.ComputeGradient(loss, _model.Trainable));

    /// <inheritdoc/>
    public void MultiplyHessian(Vector x, float[] direction, Dataset data, ReadOnlySpan<int> rows, float[] into) =>
        DifferentiateMean(x, data, rows, into, loss => TorchDerivatives.MultiplyHessian(loss, _model.Trainable, direction));

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        Take(x);
        var samples = new LoadedSamples(_features);
        samples.Load(data, rows);
        using var scope = NewDisposeScope();

        // Within no_grad, libtorch 2.10 takes another LSTM on the CPU, which is wrong with 16 hidden units. Layer graphs have no LSTM, and
        // modules enable gradients again.
        using var recording = enable_grad(_model.Modes is null);
        if (_isText)
        {
            var scores = MemoryMarshal.Cast<byte, float>(Outputs(samples).detach().to_type(float32).cpu().contiguous().bytes).ToArray();
            TokenLoss.Evaluate(RowKernels.Here, scores, samples, into, start);
            return;
        }

        var z = new double[rows.Length * Loss.Outputs(_loss, data.Classes)];
        var outputs = Outputs(samples);
        MemoryMarshal.Cast<byte, double>(outputs.detach().to_type(float64).cpu().contiguous().bytes).CopyTo(z);
        Loss.Evaluate(_loss, z, z.Length / rows.Length, data, rows, into, start);
        _losses.ReplaceWithCustom(outputs, samples, into.Losses.AsSpan(start));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        (_model.Modes as IDisposable)?.Dispose();
        foreach (var parameter in _model.Parameters)
            parameter.Dispose();
        _flat.Dispose();
        _hostView.Dispose();
    }

    // The model's parameters become parts of one vector, so that one copy sets them all.
    private static TorchModel Place(TorchModel model, ParameterLayout layout, Tensor flat)
    {
        using var scope = NewDisposeScope();
        using var quiet = no_grad();
        foreach (var (parameter, slot) in model.Parameters.Zip(layout.Slots))
        {
            parameter.DetachFromDisposeScope();
            parameter.set_(flat.narrow(0, slot.Offset, slot.Length).view([.. slot.Shape.Select(size => (long)size)]));
        }

        return model;
    }

    private static float[] NumbersOf(Tensor values) => [.. MemoryMarshal.Cast<byte, float>(values.detach().cpu().contiguous().bytes)];

    // Σ values·slopes has the gradient of the term.
    private Tensor LossWith(LayerTerm term)
    {
        var (outputs, values) = RunForward(term.Layer, InputsOf(_samples));
        var slopes = tensor(term.Slopes(NumbersOf(values), _samples.Batch.Labels), float32).to(_device);
        return (values.flatten() * slopes).sum().PlusInPlace(_losses.ComputeSum(outputs, _samples));
    }

    private void DifferentiateMean(Vector x, Dataset data, ReadOnlySpan<int> rows, float[] into, Func<Tensor, Tensor> differentiate)
    {
        Take(x);
        Load(data, rows);
        using var scope = NewDisposeScope();
        using var recording = enable_grad(true);
        var loss = _losses.ComputeSum(Outputs(_samples), _samples).Times(1f / rows.Length);
        NumbersOf(differentiate(loss)).CopyTo(into, 0);
    }

    private Tensor Outputs(LoadedSamples samples) => RunForward(Layer.Outputs, InputsOf(samples)).Outputs;

    private (Tensor Outputs, Tensor Values) RunForward(Layer layer, Tensor inputs)
    {
        try
        {
            return _model.Through(layer, inputs);
        }
        catch (ExternalException e) when (TorchFailure.IsOfModel(e))
        {
            throw TorchFailure.Wrap("the forward pass", e);
        }
    }

    private Tensor InputsOf(LoadedSamples samples)
    {
        var memory = samples.InputMemory;
        var shared = frombuffer(memory.Array!, float32).narrow(0, memory.Start, (long)samples.Count * _features);
        return shared.view(samples.Count, _features).to(_device);
    }

    // Each pass starts here, in evaluation mode.
    private void Take(Vector x)
    {
        TorchRuntime.UseOneThread();
        _model.Modes?.StartEvaluation();
        using var quiet = no_grad();
        if (x.Storage is TorchStorage storage)
        {
            _flat.copy_(storage.Tensor);
            return;
        }

        x.Values.CopyTo(_host);
        _flat.copy_(_hostView);
    }

    private void Give(Tensor gradient, bool accumulate, Vector into)
    {
        if (into.Storage is TorchStorage storage)
        {
            _ = accumulate ? storage.Tensor.PlusInPlace(gradient) : storage.Tensor.copy_(gradient);
            return;
        }

        if (accumulate)
            into.Values.CopyTo(_host);
        _ = accumulate ? _hostView.PlusInPlace(gradient) : _hostView.copy_(gradient);
        _host.CopyTo(into.Writable);
    }
}
