using Starling.Training.Networks.Transformer;

namespace Starling.Training.Models;

/// <summary>A decoder of the kind of GPT-2 (Radford et al. 2019) without dropout, whose tensors are those of Karpathy's nanoGPT.</summary>
internal static class GptModel
{
    private const double Deviation = 0.02;
    private const long MostNumbers = 1 << 28;

    public static ModelKind Kind { get; } = new(
        "gpt",
        "A transformer that predicts the next token at every position of a text.",
        [
            Option.Count("layers", 4, "Number of transformer blocks, each with attention and two linear layers.") with { Max = 1000 },
            Option.Count("heads", 4, "Number of attention heads."),
            Option.Count("width", 128, "Embedding dimension. It must be a multiple of heads.") with { Max = 1_000_000 },
            Option.Flag("tied", true, "Whether the output layer shares its weights with the token embedding."),
        ],
        Create)
    {
        Traits = [Trait.Text.Needed],
        Validate = Validate,
        ReadsText = true,
        StaysOnHost = true,
    };

    private static Architecture Create(OptionValues o, ModelTask task)
    {
        if (!task.Input.IsText)
            throw new InputException("model.kind: gpt requires data: { source: text }.");
        var shape = new GptShape(task.Input.Classes, task.Input.Features, o.Integer("width"), o.Integer("heads"), o.Integer("layers"));
        if (WidthFault(shape.Width, shape.Heads) is { } fault)
            throw new InputException($"model.width: {fault}.");
        var layout = new ParameterLayout();
        var layers = GptLayers.Append(layout, shape, task.Bias, o.Flag("tied"));
        var widest = Math.Max((double)shape.Heads * shape.Context, Math.Max(shape.Vocabulary, 4 * shape.Width));
        if (widest * Math.Max(shape.Context, GptNetwork.Places) > MostNumbers)
        {
            throw new InputException(
                $"data.context: with {shape.Context} tokens, one layer of this gpt model needs more than 1 GiB; use a shorter context.");
        }

        InitialValues[] initial = [.. layout.Slots.Select(slot => StartOf(slot, shape.Layers))];
        return new(layout, initial, "closed form", () => new GptNetwork(layers, RowKernels.Here))
        {
            IsRedundant = (tensor, all) => IsMask(tensor) || (o.Flag("tied") && IsTiedHead(tensor, all)),
        };
    }

    private static void Validate(Validation v)
    {
        if (v.Integer("model.width") is { } width && v.Integer("model.heads") is { } heads && WidthFault(width, heads) is { } fault)
            v.Reject("model.width", fault);
        v.Forbid("gpt has no native kernel for per-sample clipping; remove it, or use dp_fedavg (client-level)", "local.privacy");
        if (v.Get<string>("device") != "cpu")
            v.Forbid("gpt runs only on the CPU; use cpu or auto, or write the model in PyTorch (docs/guides/tasks.md)", "device");
    }

    private static string? WidthFault(long width, long heads) =>
        width % heads == 0 ? null : $"{width} is not divisible by the number of heads ({heads}); use a multiple of {heads}";

    // The 2L layers that add to the residual stream begin smaller, so that its variance does not grow with the depth.
    private static InitialValues StartOf(TensorSlot slot, int layers) =>
        slot.Shape.Count == 1 ? Initialiser.Constant(Is(slot.Name, ".bias") ? 0 : 1)
        : Initialiser.NormalOf(Is(slot.Name, ".c_proj.weight") ? Deviation / Math.Sqrt(2 * layers) : Deviation);

    // Before PyTorch 2, nanoGPT keeps its triangle of ones under this name.
    private static bool IsMask(SafeTensor tensor) => Is(tensor.Name, ".attn.bias");

    private static bool IsTiedHead(SafeTensor tensor, IReadOnlyList<SafeTensor> all) => Is(tensor.Name, "lm_head.weight")
        && all.Any(other => Is(other.Name, ".wte.weight") && other.Data.Span.SequenceEqual(tensor.Data.Span));

    private static bool Is(string name, string ending) => name.EndsWith(ending, StringComparison.Ordinal);
}
