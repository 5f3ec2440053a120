using static TorchSharp.torch;

namespace Starling.Training.Networks;

/// <summary>
/// Refuses a module that cannot be trained here as PyTorch would. It computes some samples of zeros and ones: once for the shape of its
/// outputs and the use of its parameters, and twice as in training, where dropout changes outputs and batch normalisation buffers.
/// </summary>
/// <param name="file">The module's file.</param>
/// <param name="samples">The samples, shape (n, …) as the module gets them, on the device that will train it.</param>
internal sealed class TorchScriptCheck(TorchScriptFile file, Tensor samples)
{
    private readonly ModuleCheck _check = new(file.Path);

    /// <summary>After the checks: whether the module returns a representation, too: float32, shape (n, width), with a gradient.</summary>
    public bool HasRepresentation { get; private set; }

    private bool IsText => samples.dtype == int64;

    /// <summary>Does all checks.</summary>
    /// <param name="outputs">Outputs that a sample must have.</param>
    /// <param name="frozenBuffers">Whether buffers that training would change stay as they are.</param>
    /// <exception cref="InputException">The module is refused.</exception>
    public void Run(int outputs, bool frozenBuffers)
    {
        using var recording = enable_grad(true);
        using var module = file.Load(samples.device);
        _check.CheckParameters(module, "save a module with trainable layers", "call model.float() before you save it");
        foreach (var parameter in module.parameters())
            parameter.requires_grad = true;
        module.eval();
        CheckOutputs(module, outputs);
        module.train();
        CheckTraining(module, frozenBuffers);
    }

    private void CheckOutputs(jit.ScriptModule<Tensor, object> module, int outputs)
    {
        var y = Compute(module);
        _check.CheckOutputs(samples, y, outputs);
        Differentiate(y);
        if (module.named_parameters().FirstOrDefault(pair => pair.parameter.grad is null).name is { } unused)
            throw Rejected($"'{unused}' does not affect the outputs", "remove that layer");
    }

    private void CheckTraining(jit.ScriptModule<Tensor, object> module, bool frozenBuffers)
    {
        var buffers = module.named_buffers().Select(pair => (pair.name, pair.buffer, Before: pair.buffer.clone())).ToArray();
        if (!ModuleCheck.AreSame(Compute(module), Compute(module)))
        {
            throw Rejected(
                "the module's outputs are not deterministic in training mode, for example because of dropout, which the seed "
                + "does not control",
                "set p=0 or remove that layer");
        }

        var changed = Array.Find(buffers, buffer => !ModuleCheck.AreSame(buffer.Before, buffer.buffer));
        if (changed.name is not null && !frozenBuffers)
        {
            throw Rejected(
                $"training changes the buffer '{changed.name}', as batch normalisation does, but clients exchange only parameters",
                "use GroupNorm, or freeze all buffers at their saved values with model.frozen_buffers: true");
        }
    }

    private Tensor Compute(jit.ScriptModule<Tensor, object> module)
    {
        try
        {
            var (outputs, z) = TorchGenerator.RunExclusively(() => TorchScriptFile.Call(module, samples));
            HasRepresentation = z is { dtype: ScalarType.Float32, requires_grad: true, shape: [var rows, > 0] } && rows == samples.shape[0];
            return outputs;
        }
        catch (Exception e) when (e is ExternalException or InvalidCastException)
        {
            throw Rejected(
                $"the module fails on inputs of shape ({string.Join(", ", samples.shape)}): {TorchFailure.GetReason(e)}",
                IsText ? "it must take one int64 tensor of tokens with shape (n, context) and return one tensor" :
                "it must take one float32 tensor with shape (n, channels, height, width) for images or (n, features) otherwise, and "
                + "return one tensor");
        }
    }

    // This also fails for an LSTM on a GPU, which needs training mode.
    private void Differentiate(Tensor outputs)
    {
        try
        {
            outputs.sum().backward();
        }
        catch (ExternalException e)
        {
            throw Rejected(
                $"the module's outputs have no gradient: {TorchFailure.GetReason(e)}",
                "remove detach, argmax and no_grad, and use device: cpu for operations that a GPU cannot train");
        }
    }

    private InputException Rejected(string what, string remedy) => _check.Reject(what, remedy);
}
