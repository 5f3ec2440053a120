using static TorchSharp.torch;

namespace Starling.Training.Models;

/// <summary>A user's module of PyTorch, saved as TorchScript. It is computed in evaluation mode.</summary>
internal static class TorchScriptModel
{
    private const int CheckedSamples = 8;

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
        var check = new TorchScriptCheck(file, Samples(task.Input).to(task.Target.Device));
        check.Run(task.Outputs, frozenBuffers);
        var (layout, initial) = (new ParameterLayout(), new List<InitialValues>());
        using var module = file.Load(CPU);
        foreach (var (name, parameter) in module.named_parameters())
        {
            var start = parameter.data<float>().ToArray();
            layout.Add(name, [.. parameter.shape.Select(size => checked((int)size))]);
            initial.Add((_, tensor) => start.CopyTo(tensor));
        }

        return task.ByTorch(layout, initial, device => Model(file.Load(device), task.Input)) with
        {
            WriteModule = file.Write,
            Frozen = [.. module.named_parameters().Where(pair => !pair.parameter.requires_grad).Select(pair => pair.name)],
            Layers = check.HasRepresentation ? [Layer.Representation, Layer.Outputs] : [Layer.Outputs],
        };
    }

    private static TorchModel Model(jit.ScriptModule<Tensor, object> module, InputShape input)
    {
        module.eval();
        // Networks give the gradient of the whole model, from which that of adapters follows.
        Tensor[] parameters = [.. module.parameters()];
        Array.ForEach(parameters, parameter => parameter.requires_grad = true);
        return new(parameters, x => TorchScriptFile.Call(module, Shaped(x, input)).Outputs)
        {
            Both = x => TorchScriptFile.Call(module, Shaped(x, input))!,
        };
    }

    // Zeros and ones are numbers of words, too.
    private static Tensor Samples(InputShape input)
    {
        float[] values = [.. Enumerable.Range(0, CheckedSamples * input.Features).Select(i => (float)(7919L * i % 10007 % 2))];
        return Shaped(tensor(values).view(CheckedSamples, -1), input);
    }

    private static Tensor Shaped(Tensor x, InputShape input) =>
        input.IsText ? x.to_type(int64) : input.Image is { } image ? x.view(-1, image.Channels, image.Height, image.Width) : x;
}
