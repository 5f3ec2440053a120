using TorchSharp.Modules;
using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>What a trial has found out about a module.</summary>
internal sealed record ModuleTraits(bool IsRandomInTraining, bool IsRandomInEvaluation, bool HasRandomLoss, bool HasBatchNorm)
{
    /// <summary>The names of the buffers that training changes.</summary>
    public required IReadOnlySet<string> ChangingBuffers { get; init; }

    /// <inheritdoc cref="PlugInModule.Unused"/>
    public required IReadOnlyList<string> Unused { get; init; }

    /// <inheritdoc cref="Architecture.Findings"/>
    public required IReadOnlyList<string> Findings { get; init; }
}

/// <summary>Evaluates and trains a module on a few samples, on the CPU.</summary>
/// <param name="module">An instance that the trial may change.</param>
internal sealed class ModuleTrial(ModuleDefinition definition, nn.Module module)
{
    private readonly List<string> _findings = [];

    /// <summary>Runs all passes.</summary>
    /// <exception cref="StarlingException">The module fails, or cannot be trained correctly.</exception>
    public ModuleTraits Run()
    {
        using var scope = NewDisposeScope();
        using var gradients = enable_grad(true);
        var buffers = module.named_buffers().Select(pair => StateDict.Export(pair.name, pair.buffer)).ToArray();
        CheckRegistration();
        var evaluation = RunPass(buffers, isTraining: false);
        var training = RunPass(buffers, isTraining: true);
        var hasRandomLoss = Differentiate(training.Outputs);
        var hasBatchNorm = module.modules().Append(module).Any(layer => layer is BatchNorm { training: true });
        var traits = new ModuleTraits(training.IsRandom, evaluation.IsRandom, hasRandomLoss, hasBatchNorm)
        {
            ChangingBuffers = FindChanging(buffers),
            Unused = [.. module.named_parameters().Where(pair => pair.parameter.grad is null).Select(pair => pair.name)],
            Findings = _findings,
        };
        CheckRepetition(buffers, training.Outputs, evaluation);
        CheckLogits(buffers, evaluation.Outputs);
        return traits;
    }

    private (Tensor Outputs, bool IsRandom) RunPass(SafeTensor[] buffers, bool isTraining, int samples = ModuleInputs.TrialSamples)
    {
        module.train(isTraining);
        var rows = definition.CreateTrialRows().narrow(0, -samples, samples);
        var isRandom = false;
        var outputs = GuardedPass.Run(() =>
        {
            StateDict.Load(module, buffers);
            var trial = TorchGenerator.RunTrial(() => definition.ComputeOutputs(module, rows));
            isRandom = trial.IsRandom;
            return trial.Result;
        });
        return (outputs, isRandom);
    }

    private void CheckRegistration()
    {
        foreach (var parameter in module.parameters())
            parameter.requires_grad = false;
        if (RunPass(buffers: [], isTraining: false).Outputs.requires_grad)
        {
            throw definition.Check.Reject(
                "the forward pass uses parameters that are not registered, which would be neither trained nor saved",
                "keep layers in fields or in a ModuleList, and call RegisterComponents() at the end of the constructor");
        }

        foreach (var parameter in module.parameters())
            parameter.requires_grad = true;
    }

    // Returns whether the loss draws random numbers.
    private bool Differentiate(Tensor outputs)
    {
        var labels = zeros(outputs.shape[0], definition.Task.Loss == LossKind.HalfSquaredError ? float32 : int64);
        var (losses, isRandom) = definition.Loss is null
            ? (outputs, false)
            : TorchGenerator.RunTrial(() => definition.ComputeLosses(outputs, labels));
        try
        {
            losses.sum().backward();
        }
        catch (ExternalException e)
        {
            throw TorchFailure.Wrap($"the backward pass of {definition.Name}", e);
        }

        return isRandom;
    }

    private HashSet<string> FindChanging(SafeTensor[] before)
    {
        // Running statistics may not have moved yet, as after a layer that starts at zero.
        var norms = module.modules().Append(module).Where(layer => layer is NormBase { training: true });
        var statistics = norms.SelectMany(layer => layer.buffers()).Select(buffer => buffer.Handle).ToHashSet();
        var now = module.state_dict();
        return [.. before.Where(buffer => statistics.Contains(now[buffer.Name].Handle) || HasChanged(buffer)).Select(b => b.Name)];

        bool HasChanged(SafeTensor buffer) => !now[buffer.Name].detach().contiguous().bytes.SequenceEqual(buffer.Raw!.Bytes.Value);
    }

    private void CheckRepetition(SafeTensor[] buffers, Tensor training, (Tensor Outputs, bool IsRandom) evaluation)
    {
        if (!ModuleCheck.AreSame(training, RunPass(buffers, isTraining: true).Outputs)
            || !ModuleCheck.AreSame(evaluation.Outputs, RunPass(buffers, isTraining: false).Outputs))
        {
            AddFinding(
                "gives different outputs when a pass is repeated, so its runs are not reproducible. Keep its state in persistent "
                + "buffers, and draw random numbers only from libtorch's default generator.");
        }
        else if (evaluation.IsRandom)
        {
            AddFinding("draws random numbers during evaluation, which distorts the reported metrics. Pass `training` to dropout().");
        }
        else if (MixesSamples(buffers, evaluation.Outputs))
        {
            AddFinding(
                "mixes the samples of a batch during evaluation, so the reported metrics depend on their order. Use BatchNorm layers "
                + "with running statistics, and set batchFirst in recurrent layers.");
        }
    }

    // These are the last samples, because a recurrent layer that runs along the batch does not affect the first ones.
    private bool MixesSamples(SafeTensor[] buffers, Tensor outputs)
    {
        const int Samples = 3;
        var alone = RunPass(buffers, isTraining: false, Samples).Outputs;
        return !alone.allclose(outputs.narrow(0, -Samples, Samples), rtol: 1e-3, atol: 1e-4, equal_nan: true);
    }

    // Logits may lie between 0 and 1 by chance, but not for much larger parameters of both signs too.
    private void CheckLogits(SafeTensor[] buffers, Tensor outputs)
    {
        if (definition.Task.Loss == LossKind.HalfSquaredError || !ReadValues(outputs).All(value => value is > 0 and < 1))
            return;
        using var quiet = no_grad();
        foreach (var factor in (float[])[4, -1])
        {
            foreach (var parameter in module.parameters())
                parameter.TimesInPlace(factor);
            if (!ReadValues(RunPass(buffers, isTraining: false).Outputs).All(value => value is >= 0 and <= 1))
                return;
        }

        AddFinding("seems to return probabilities, but the metrics and the built-in losses need logits. Remove its sigmoid or softmax.");
    }

    private static float[] ReadValues(Tensor values) => values.detach().to_type(float32).data<float>().ToArray();

    private void AddFinding(string text) => _findings.Add($"model: {definition.Name} {text}");
}
