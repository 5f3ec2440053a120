using static TorchSharp.torch;

namespace Starling.Training.Models;

/// <summary>Reads the tensors of a TorchScript or TorchSharp module on the CPU.</summary>
internal static class ModuleLayout
{
    /// <summary>Returns the layout of some tensors, and initialisers that write their present values.</summary>
    public static (ParameterLayout Layout, List<InitialValues> Initial) Describe(IEnumerable<(string Name, Tensor Value)> tensors)
    {
        var layout = new ParameterLayout();
        List<InitialValues> initial = [];
        foreach (var (name, value) in tensors)
        {
            var start = value.detach().to_type(float32).data<float>().ToArray();
            layout.Add(name, [.. value.shape.Select(size => checked((int)size))]);
            initial.Add((_, into) => start.CopyTo(into));
        }

        return (layout, initial);
    }

    public static string[] ListFrozen(nn.Module module) =>
        [.. module.named_parameters().Where(pair => !pair.parameter.requires_grad).Select(pair => pair.name)];
}
