using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>The loss of a task, which takes the place of a module's forward pass.</summary>
/// <param name="TrialRows">Real rows, because invented ones need not be valid samples.</param>
/// <param name="Compute">The user's function, which returns the losses, shape (n, …).</param>
internal sealed record TaskLoss(SampleFields Fields, float[] TrialRows, Func<nn.Module, Dictionary<string, Tensor>, Tensor> Compute);

/// <summary>A TorchSharp module with its own dataset and loss. To the engine, it is a model whose one output is a sample's loss.</summary>
internal static class TorchTask
{
    private const string HasPackedRows = "keeps inputs and targets in one row";

    /// <summary>Returns the model of a task. Its source must have the same name.</summary>
    public static ModelKind CreateKind<T>(string name, Func<T> create, TorchSource source, Func<T, Dictionary<string, Tensor>, Tensor> loss)
        where T : nn.Module =>
        new(name, "A TorchSharp task.", [], (options, task) =>
        {
            var (fields, rows) = source.ReadTrialRows();
            CheckWidth(name, fields, task.Input);

            // Of the built-in losses, only this one has a single output and needs no classes.
            var oneOutput = task with { Loss = LossKind.HalfSquaredError };
            var definition = new ModuleDefinition(name, (_, _) => create(), (losses, _) => losses.squeeze(1), options, oneOutput)
            {
                TaskLoss = new(fields, rows, (module, batch) => loss((T)module, batch)),
            };
            return ModuleArchitecture.Create(definition);
        })
        {
            HasTorchDataset = true,
            HasOwnStart = true,
            HasTrial = true,
            HasOwnLoss = true,
            HasBuffers = true,
            ReadsText = true,
            Traits = [Trait.ContinuousFeatures.RuledOut(HasPackedRows)],
            Validate = v => ValidateKeys(v, name),
            WrappedCode = [create, loss],
        };

    private static void ValidateKeys(Validation v, string name)
    {
        if (v.Get<string>("data.source") is { } source && source != name && source != ExternalSource.Kind.Name)
            v.Reject("data.source", $"the task {name} has its own samples; use source: {name}");
        v.Forbid($"{name} {HasPackedRows}; normalise the inputs in its dataset's GetTensor", "data.normalise");
        v.Forbid($"the task {name} has its own loss; remove this key", "model.loss");
    }

    private static void CheckWidth(string name, SampleFields fields, InputShape input)
    {
        if (fields.Width == input.Features)
            return;
        throw new InputException(
            $"model: a sample of {name} has {fields.Width} values here, but the experiment's have {input.Features}; give all machines "
            + "samples of the same shapes.");
    }
}
