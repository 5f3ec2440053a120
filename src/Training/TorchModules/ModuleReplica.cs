using Starling.Training.Graphs;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>One thread's instance of a TorchSharp module. Each pass depends only on the flat vector and the batch.</summary>
internal sealed class ModuleReplica : ITrainingModes, IDisposable
{
    private readonly ModuleDefinition _definition;
    private readonly ModuleTraits _traits;
    private readonly Device _device;
    private readonly nn.Module _module;
    private readonly Tensor[] _parameters;
    private readonly BufferCopy[] _changing;
    private readonly BufferCopy[] _constants;
    private readonly (NormBase Layer, double? Momentum)[] _norms;
    private readonly BatchNormMode _batchNorm;
    private Mode _mode;
    private Mode? _appliedMode;

    public ModuleReplica(ModuleDefinition definition, ModuleTraits traits, Device device)
    {
        _definition = definition;
        _traits = traits;
        _device = device;
        _module = definition.CreateModule(device);
        _batchNorm = GraphModel.CreateMode(definition.Task);
        _norms = [.. _module.modules().Append(_module).OfType<NormBase>().Select(layer => (layer, layer.momentum))];

        // The gradients of adapters follow from those of the frozen parameters.
        _parameters = [.. _module.parameters().Select(parameter => parameter.requires_grad_(true))];
        var buffers = _module.named_buffers().Select(pair => new BufferCopy(pair.name, pair.buffer, CopyBuffer(pair.name, pair.buffer)))
            .ToLookup(buffer => traits.ChangingBuffers.Contains(buffer.Name));
        _changing = [.. buffers[true]];
        _constants = [.. buffers[false]];
    }

    private enum Mode
    {
        Evaluation,
        Training,
        FrozenBuffers,
        Cumulative,
    }

    /// <inheritdoc/>
    public int BufferCount => _definition.Task.Context.Buffers == BufferMode.Constant ? 0 : _changing.Length;

    /// <inheritdoc/>
    public bool NeedsWholeBatch => true;

    /// <inheritdoc/>
    public int? EvaluationBatch => null;

    public TorchModel CreateModel() => new([.. _parameters, .. _changing.Take(BufferCount).Select(buffer => buffer.Copy)], Forward)
    {
        Modes = this,
        Loss = _definition.Loss is null ? null : ComputeLosses,
    };

    /// <inheritdoc/>
    public void FreezeBuffers(bool areFrozen) => _batchNorm.Freeze(areFrozen);

    /// <inheritdoc/>
    public void StartEvaluation() => _mode = Mode.Evaluation;

    /// <inheritdoc/>
    public void StartTraining() => _mode = _batchNorm.AreFrozen ? Mode.FrozenBuffers : Mode.Training;

    /// <inheritdoc/>
    public void StartCumulative(bool isFirst)
    {
        _mode = Mode.Cumulative;
        if (!isFirst)
            return;
        foreach (var buffer in _changing.Where(buffer => _norms.Any(norm => ReferenceEquals(norm.Layer.num_batches_tracked, buffer.Own))))
            buffer.Copy.zero_();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _module.Dispose();
        foreach (var buffer in _changing.Concat(_constants))
            buffer.Copy.Dispose();
    }

    private Tensor CopyBuffer(string name, Tensor buffer)
    {
        using var quiet = no_grad();
        return buffer.to_type(_traits.ChangingBuffers.Contains(name) ? float32 : buffer.dtype, copy: true).DetachFromDisposeScope();
    }

    private Tensor Forward(Tensor rows)
    {
        ApplyMode();
        var isRandom = _mode == Mode.Evaluation ? _traits.IsRandomInEvaluation : _traits.IsRandomInTraining;
        var outputs = RunStep(isRandom, rows, () =>
        {
            LoadBuffers();
            return _definition.ComputeOutputs(_module, rows);
        });
        if (_mode is Mode.Training or Mode.Cumulative)
            StoreBuffers();
        CheckConstants();
        return outputs;
    }

    private Tensor ComputeLosses(Tensor outputs, Tensor labels) =>
        RunStep(_traits.HasRandomLoss, outputs, () => _definition.ComputeLosses(outputs, labels));

    private Tensor RunStep(bool isRandom, Tensor batch, Func<Tensor> step) =>
        GuardedPass.Run(isRandom ? () => TorchGenerator.RunSeeded(ComputeSeed(batch), _device, step) : step);

    // Sums stand for the parameters, so that a GPU need not copy them to the host. They are in float64, because a step with
    // cross-entropy changes the sum of the last layer only by rounding.
    private ulong ComputeSeed(Tensor batch)
    {
        using var scope = NewDisposeScope();
        using var quiet = no_grad();
        var sums = stack(Array.ConvertAll(_parameters, parameter => parameter.sum(float64))).cpu();
        var values = batch.cpu().contiguous();
        return DropoutKey.Compute(MemoryMarshal.Cast<byte, float>(sums.bytes), MemoryMarshal.Cast<byte, float>(values.bytes));
    }

    // A module may override train() to keep some layers in evaluation mode, so no layer is forced into training mode.
    private void ApplyMode()
    {
        if (_appliedMode == _mode)
            return;
        _module.train(_mode != Mode.Evaluation);
        foreach (var (layer, momentum) in _norms)
        {
            layer.momentum = _mode == Mode.Cumulative ? null : momentum;
            if (_mode == Mode.FrozenBuffers)
                layer.eval();
        }

        _appliedMode = _mode;
    }

    // Counters are int64, so the module's buffers cannot be views of the flat vector.
    private void LoadBuffers()
    {
        using var quiet = no_grad();
        foreach (var (_, own, copy) in _changing)
            own.copy_(own.is_floating_point() ? copy : copy.round());
    }

    private void StoreBuffers()
    {
        using var quiet = no_grad();
        foreach (var (_, own, copy) in _changing)
            copy.copy_(own);
    }

    // Such a change would pass from one client to the next on this thread, and would be missing from the saved model.
    private void CheckConstants()
    {
        foreach (var (name, own, copy) in _constants)
        {
            // The first comparison stays on the device, and the second allows NaN.
            if (own.Equals(copy) || ModuleCheck.AreSame(own, copy))
                continue;
            throw new StarlingException(
                $"model: {_definition.Name} changed the buffer '{name}', which its trial pass left constant; update that buffer in every "
                + "training pass, or never.");
        }
    }

    /// <param name="Own">The module's tensor.</param>
    /// <param name="Copy">Its part of the flat vector, or its initial value if it is not in that vector.</param>
    private sealed record BufferCopy(string Name, Tensor Own, Tensor Copy);
}
