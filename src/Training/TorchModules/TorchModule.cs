using Starling.Training.TorchModules;
using static TorchSharp.torch;

namespace Starling.Training.Models;

/// <summary>Trains TorchSharp modules, and loads their trained weights.</summary>
public static class TorchModule
{
    /// <summary>Returns the catalogue entry of a module. Declare its options using <c>with { Options = [...] }</c>.</summary>
    /// <remarks>
    /// Loading an experiment tries the module and its loss, and throws an <see cref="InputException"/> if they do not fit the data.
    /// Other threads of your program must not draw from libtorch's default generator during a run.
    /// </remarks>
    /// <param name="name">The value of <c>model.kind</c> that selects it.</param>
    /// <param name="create">
    /// Returns a new float32 module on the CPU, which Starling then owns. It is called several times, under the experiment's seed. The
    /// module receives float32 inputs of shape (n, channels, height, width) for images, or else (n, features). It returns logits or
    /// predicted targets of shape (n, <see cref="ModelTask.Outputs"/>). Parameters without <c>requires_grad</c> are frozen.
    /// </param>
    /// <param name="loss">
    /// Returns the loss of each sample, shape (n), from the outputs and the labels. Further dimensions are averaged. Labels have shape (n),
    /// and are int64, or float32 for regression. The default, null, uses <c>model.loss</c>.
    /// </param>
    public static ModelKind CreateKind(
        string name, Func<OptionValues, ModelTask, nn.Module<Tensor, Tensor>> create, Func<Tensor, Tensor, Tensor>? loss = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(create);
        return new(name, "A TorchSharp module.", [], (options, task) => ModuleArchitecture.Create(new(name, create, loss, options, task)))
        {
            HasOwnStart = true,
            HasTrial = true,
            HasBuffers = true,
            WrappedCode = loss is null ? [create] : [create, loss],
        };
    }

    /// <summary>Loads all parameters and buffers of a module. Call <c>eval()</c> before you predict with it.</summary>
    /// <remarks>
    /// If the run has normalised its samples, the module's <c>call</c> does so too, and returns the predictions of a regression in their
    /// original unit. <c>forward</c> does neither.
    /// </remarks>
    /// <param name="module">The module, on any device.</param>
    /// <param name="path">A safetensors file, such as a run's <c>model.safetensors</c>.</param>
    /// <exception cref="InputException">
    /// The file is missing or damaged, or its names or shapes differ from the module's. The module is then unchanged.
    /// </exception>
    public static void LoadWeights(this nn.Module module, string path)
    {
        ArgumentNullException.ThrowIfNull(module);
        var tensors = SafeTensorsReader.Read(path, isRaw: _ => true);
        if (StateDict.FindMismatch(module, tensors) is { } mismatch)
            throw new InputException($"{path}: {mismatch}; create the module with the code and options that it was trained with.");
        StateDict.Load(module, tensors);
        if (module is nn.Module<Tensor, Tensor> ofTensors)
            ScaleHooks.Install(ofTensors, path);
    }
}
