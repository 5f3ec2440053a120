using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>A user's module in one experiment. It calls the user's code, and checks what that returns.</summary>
internal sealed record ModuleDefinition(
    string Name,
    Func<OptionValues, ModelTask, nn.Module<Tensor, Tensor>> Factory,
    Func<Tensor, Tensor, Tensor>? Loss,
    OptionValues Options,
    ModelTask Task)
{
    public ModuleCheck Check { get; } = new($"model: {Name}");

    /// <summary>The buffers of <c>model.init</c>, which replace those of the constructor.</summary>
    public IReadOnlyList<SafeTensor> InitialBuffers { get; init; } = [];

    /// <summary>Creates an instance under the experiment's seed.</summary>
    public nn.Module<Tensor, Tensor> CreateModule()
    {
        var module = TorchGenerator.RunSeeded(Task.Context.Seed, CPU, () => RunUserCode("the factory", () => Factory(Options, Task)));
        StateDict.Load(module, InitialBuffers);
        return module;
    }

    /// <summary>Returns the outputs, shape (n, outputs), for rows of shape (n, features).</summary>
    public Tensor ComputeOutputs(nn.Module<Tensor, Tensor> module, Tensor rows)
    {
        // Evaluation needs gradients too, because of the LSTM fault that TorchNetwork.Evaluate describes.
        using var gradients = enable_grad(true);
        var inputs = ModuleInputs.Shape(rows, Task.Input);

        // The module may change its inputs in place.
        var outputs = RunUserCode("the forward pass", () => module.call(inputs.clone()));
        Check.CheckOutputs(inputs, outputs, Task.Outputs);
        return outputs;
    }

    /// <summary>Returns the custom loss of each sample, shape (n).</summary>
    public Tensor ComputeLosses(Tensor outputs, Tensor labels)
    {
        var count = labels.shape[0];
        var losses = RunUserCode("the loss", () => Loss!(outputs.clone(), labels.clone()));
        if (losses.shape is [var length] && length == count)
            return losses;
        throw Check.Reject(
            $"the loss of {count} samples has shape ({string.Join(", ", losses.shape)})",
            $"return one value per sample, shape ({count}), for example with reduction: Reduction.None");
    }

    private T RunUserCode<T>(string step, Func<T> code)
    {
        try
        {
            return NativeAbort.RunStep($"{step} of {Name}", code) ?? throw Check.Reject($"{step} returned null", "return its result");
        }
        catch (Exception e) when (TorchFailure.IsOfModel(e))
        {
            throw TorchFailure.Wrap($"{step} of {Name}", e);
        }
    }
}
