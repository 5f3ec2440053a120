using static TorchSharp.torch;

namespace Starling.Training.Models;

/// <summary>A user's module of PyTorch, saved as TorchScript. It is computed in evaluation mode.</summary>
internal static class TorchScriptModel
{
    public static ModelKind Kind { get; } = new(
        "torchscript",
        "A PyTorch module saved with torch.jit.script(model).save(path).",
        [
            Option.File("path", "The TorchScript file, relative to the experiment file.", FileFormat.TorchScript),
            Option.Flag("frozen_buffers", false, "Whether to freeze buffers that training would change at their values in the file."),
        ],
        (o, task) => Create(o.Text("path"), o.Flag("frozen_buffers"), task))
    { HasOwnStart = true, ReadsText = true };

    private static Architecture Create(string path, bool frozenBuffers, ModelTask task)
    {
        task.RequireBias("torchscript");
        var file = new TorchScriptFile(path);
        using var scope = NewDisposeScope();
        var samples = ModuleInputs.Shape(ModuleInputs.CreateTrialRows(task.Input), task.Input);
        var check = new TorchScriptCheck(file, samples.to(task.Target.Device));
        check.Run(task.Outputs, frozenBuffers);
        using var module = file.Load(CPU);
        var (layout, initial) = ModuleLayout.Describe(module.named_parameters().Select(pair => (pair.name, (Tensor)pair.parameter)));
        return task.ByTorch(layout, initial, device => Model(file.Load(device), task.Input)) with
        {
            WriteModule = file.Write,
            Frozen = ModuleLayout.ListFrozen(module),
            Layers = check.HasRepresentation ? [Layer.Representation, Layer.Outputs] : [Layer.Outputs],
        };
    }

    private static TorchModel Model(jit.ScriptModule<Tensor, object> module, InputShape input)
    {
        module.eval();
        // Networks give the gradient of the whole model, from which that of adapters follows.
        Tensor[] parameters = [.. module.parameters()];
        Array.ForEach(parameters, parameter => parameter.requires_grad = true);
        return new(parameters, x => TorchScriptFile.Call(module, ModuleInputs.Shape(x, input)).Outputs)
        {
            Both = x => TorchScriptFile.Call(module, ModuleInputs.Shape(x, input))!,
        };
    }
}
