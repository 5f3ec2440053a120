using static TorchSharp.torch;

namespace Starling.Training.Networks;

/// <summary>The requirements that TorchScript files and TorchSharp modules have in common.</summary>
/// <param name="subject">The file or the model, which begins each message.</param>
internal sealed class ModuleCheck(string subject)
{
    /// <summary>Whether two tensors have the same bytes.</summary>
    public static bool AreSame(Tensor a, Tensor b) =>
        a.detach().cpu().contiguous().bytes.SequenceEqual(b.detach().cpu().contiguous().bytes);

    /// <exception cref="InputException">The parameters cannot become separate parts of a float32 vector.</exception>
    public void CheckParameters(
        nn.Module module, string remedyIfNone, string remedyForType, string remedyIfShared = "give each layer its own parameters")
    {
        var parameters = module.named_parameters().ToArray();
        if (parameters.Length == 0)
            throw Reject("the module has no parameters", remedyIfNone);
        var places = new Dictionary<nint, string>();
        foreach (var (name, parameter) in parameters)
        {
            if (parameter.dtype != float32)
                throw Reject($"the elements of '{name}' are {parameter.dtype}", remedyForType);
            var place = parameter.storage<float>().data_ptr();
            if (!places.TryAdd(place, name))
                throw Reject($"'{name}' and '{places[place]}' are the same parameter", remedyIfShared);
        }
    }

    /// <param name="count">The number of outputs that a sample or a token must have.</param>
    /// <exception cref="InputException">The outputs have another shape.</exception>
    public void CheckOutputs(Tensor samples, Tensor outputs, int count)
    {
        var isText = samples.dtype == int64;
        long[] wanted = isText ? [.. samples.shape, count] : [samples.shape[0], count];
        if (outputs.shape.SequenceEqual(wanted))
            return;
        throw Reject(
            $"{samples.shape[0]} samples produce outputs of shape ({string.Join(", ", outputs.shape)})",
            $"the dataset requires ({string.Join(", ", wanted)}), one output per {(isText ? "position and token" : "class or target")}");
    }

    public InputException Reject(string fault, string remedy) => new($"{subject}: {fault}; {remedy}.");
}
