namespace Starling.Training.Networks.Transformer;

/// <summary>The sizes of a GPT.</summary>
/// <param name="Vocabulary">Different tokens V.</param>
/// <param name="Context">Places T of a sample.</param>
/// <param name="Width">Numbers C at each place, a multiple of the heads.</param>
/// <param name="Heads">Heads H of attention.</param>
/// <param name="Layers">Blocks L.</param>
internal sealed record GptShape(int Vocabulary, int Context, int Width, int Heads, int Layers);

/// <summary>Where a block's tensors lie. A normalisation has a weight and a bias for each output, as a layer of one input has.</summary>
internal sealed record BlockLayers(Dense FirstNorm, Dense Queries, Dense Merge, Dense SecondNorm, Dense Widen, Dense Narrow);

/// <summary>Where the tensors of a GPT lie in the flat parameters. An embedding is a layer with a row for each token or place.</summary>
internal sealed record GptLayers(GptShape Shape, Dense Tokens, Dense Places, IReadOnlyList<BlockLayers> Blocks, Dense LastNorm, Dense Head)
{
    /// <summary>Appends the tensors to a layout, with the names and in the order of nanoGPT's state dict.</summary>
    public static GptLayers Append(ParameterLayout layout, GptShape shape, bool bias, bool tied)
    {
        var c = shape.Width;
        var tokens = Dense.Append(layout, "transformer.wte.", c, shape.Vocabulary, bias: false);
        var places = Dense.Append(layout, "transformer.wpe.", c, shape.Context, bias: false);
        BlockLayers[] blocks = [.. Enumerable.Range(0, shape.Layers).Select(layer => Block($"transformer.h.{layer}."))];
        var last = Norm("transformer.ln_f.");
        return new(shape, tokens, places, blocks, last, tied ? tokens : Dense.Append(layout, "lm_head.", c, shape.Vocabulary, bias: false));

        BlockLayers Block(string name) => new(
            Norm($"{name}ln_1."),
            Dense.Append(layout, $"{name}attn.c_attn.", c, 3 * c, bias),
            Dense.Append(layout, $"{name}attn.c_proj.", c, c, bias),
            Norm($"{name}ln_2."),
            Dense.Append(layout, $"{name}mlp.c_fc.", c, 4 * c, bias),
            Dense.Append(layout, $"{name}mlp.c_proj.", 4 * c, c, bias));

        Dense Norm(string name)
        {
            var norm = new Dense(1, c, layout.Dim, bias ? layout.Dim + c : -1);
            layout.Add($"{name}weight", c);
            if (bias)
                layout.Add($"{name}bias", c);
            return norm;
        }
    }
}
