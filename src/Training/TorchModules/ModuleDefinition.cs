using TorchSharp;
using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>A user's module in one experiment. It calls the user's code, and checks what that returns.</summary>
internal sealed record ModuleDefinition(
    string Name,
    Func<OptionValues, ModelTask, nn.Module> Factory,
    Func<Tensor, Tensor, Tensor>? Loss,
    OptionValues Options,
    ModelTask Task)
{
    private const string DisposedRemedy =
        "A tensor was used after its disposal. Starling disposes of those that a pass creates, so create lasting ones in the constructor. "
        + "On a GPU, a buffer must also have the name of its field";

    public ModuleCheck Check { get; } = new($"model: {Name}");

    /// <summary>The buffers of <c>model.init</c>, which replace those of the constructor.</summary>
    public IReadOnlyList<SafeTensor> InitialBuffers { get; init; } = [];

    /// <summary>The loss of a task, or null if the module maps one tensor to another.</summary>
    public TaskLoss? TaskLoss { get; init; }

    /// <summary>Creates an instance under the experiment's seed.</summary>
    public nn.Module CreateModule()
    {
        var module = TorchGenerator.RunSeeded(Task.Context.Seed, CPU, () => RunUserCode("the factory", () => Factory(Options, Task)));
        StateDict.Load(module, InitialBuffers);
        return module;
    }

    /// <summary>Creates an instance, and moves it to a device.</summary>
    /// <exception cref="InputException">TorchSharp cannot move it.</exception>
    public nn.Module CreateModule(Device device)
    {
        var module = CreateModule();
        var tied = StateDict.ListTied(module);
        try
        {
            return RunUserCode($"the move to {device}", () => module.to(device));
        }
        catch (StarlingException e) when (tied is [var (name, original), ..] && IsUseAfterDisposal(e.InnerException))
        {
            throw Check.Reject(
                $"'{name}' and '{original}' are tied, and TorchSharp cannot move tied weights to {device}",
                "register the weight once and pass it to functional.linear(), or set device: cpu");
        }
    }

    /// <summary>Returns the rows on which the module is tried, shape (n, features).</summary>
    public Tensor CreateTrialRows() =>
        TaskLoss is null ? ModuleInputs.CreateTrialRows(Task.Input) : tensor(TaskLoss.TrialRows).view(ModuleInputs.TrialSamples, -1);

    /// <summary>Returns the outputs, shape (n, outputs), for rows of shape (n, features).</summary>
    public Tensor ComputeOutputs(nn.Module module, Tensor rows)
    {
        // Evaluation needs gradients too, because of the LSTM fault that TorchNetwork.Evaluate describes.
        using var gradients = enable_grad(true);
        if (TaskLoss is not null)
            return AveragePerSample(CallTaskLoss(module, rows)).to_type(float32).unsqueeze(1);

        var inputs = ModuleInputs.Shape(rows, Task.Input);

        // The module may change its inputs in place.
        var outputs = RunUserCode("the forward pass", () => ((nn.Module<Tensor, Tensor>)module).call(inputs.clone()));
        Check.CheckOutputs(inputs, outputs, Task.Outputs);
        return outputs;
    }

    /// <summary>Returns the custom loss of each sample, shape (n).</summary>
    public Tensor ComputeLosses(Tensor outputs, Tensor labels) => AveragePerSample(CallLoss(outputs, labels));

    /// <summary>Returns the result of the custom loss, shape (n, …).</summary>
    public Tensor CallLoss(Tensor outputs, Tensor labels)
    {
        var losses = RunUserCode("the loss", () => Loss!(outputs.clone(), labels.clone()));
        CheckLosses(losses, labels.shape[0]);
        return losses;
    }

    /// <summary>Returns the result of a task's loss, shape (n, …).</summary>
    public Tensor CallTaskLoss(nn.Module module, Tensor rows)
    {
        var losses = RunUserCode("the loss", () => TaskLoss!.Compute(module, TaskLoss.Fields.Unpack(rows)));
        CheckLosses(losses, rows.shape[0]);
        return losses;
    }

    private Tensor AveragePerSample(Tensor losses)
    {
        if (losses.ndim == 1)
            return losses;
        long[] further = [.. Enumerable.Range(1, (int)losses.ndim - 1).Select(dimension => (long)dimension)];
        return RunUserCode("the loss", () => losses.mean(further));
    }

    // TorchSharp has no exception type for this.
    private static bool IsUseAfterDisposal(Exception? failure) =>
        failure is InvalidOperationException && failure.Message.Contains("empty handle", StringComparison.Ordinal);

    private void CheckLosses(Tensor losses, long count)
    {
        var shape = losses.shape;
        if (shape is [var length, ..] && length == count && !shape.Contains(0))
            return;

        // A single number may be a sum or a mean.
        var remedy = losses.numel() <= 1
            ? $"return one value per sample, shape ({count}), for example with reduction: Reduction.None"
            : $"the first dimension must be the samples, so reshape or transpose it to ({count}, …)";
        throw Check.Reject($"the loss of {count} samples has shape ({string.Join(", ", shape)})", remedy);
    }

    private T RunUserCode<T>(string step, Func<T> code)
    {
        try
        {
            return NativeAbort.RunStep($"{step} of {Name}", code) ?? throw Check.Reject($"{step} returned null", "return its result");
        }
        catch (Exception e) when (IsUseAfterDisposal(e))
        {
            throw new StarlingException($"model: {step} of {Name} failed{TorchFailure.DescribeCause(e)}. {DisposedRemedy}.", e);
        }
        catch (Exception e) when (TorchFailure.IsOfModel(e))
        {
            throw TorchFailure.Wrap($"{step} of {Name}", e);
        }
    }
}
