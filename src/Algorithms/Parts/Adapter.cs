namespace Starling.Algorithms.Parts;

/// <summary>
/// Two factors of a low rank beside a weight, with which a network computes as W + scale·B·A: Hu et al., "LoRA: low-rank adaptation of
/// large language models", ICLR 2022. Places are those among all tensors.
/// </summary>
/// <param name="W">The weight; it counts as (out, in), where in is all axes but the first.</param>
/// <param name="A">Shape (rank, in).</param>
/// <param name="B">Shape (out, rank).</param>
/// <param name="Scale">Factor of the product.</param>
internal sealed record Adapter(TensorSlot W, TensorSlot A, TensorSlot B, float Scale) : LoraFactors(A, B)
{
    /// <summary>Appends the factors of a weight to all tensors, under the names that PEFT saves them by.</summary>
    public static Adapter Append(ParameterLayout all, TensorSlot weight, int rank, double scale)
    {
        const string ending = ".weight";
        var layer = weight.Name.EndsWith(ending, StringComparison.Ordinal) ? weight.Name[..^ending.Length] : weight.Name;
        all.Add($"{layer}.lora_A{ending}", rank, weight.Length / weight.Shape[0]).Add($"{layer}.lora_B{ending}", weight.Shape[0], rank);
        return new(weight, all.Slots[^2], all.Slots[^1], (float)scale);
    }

    /// <summary>W of the whole model ← W + scale·B·A.</summary>
    public void Merge(ReadOnlySpan<float> all, Span<float> whole)
    {
        for (var i = 0; i < Outputs; i++)
        {
            // The product first, which is far smaller than W.
            var row = whole[Row(W, i)];
            row.Clear();
            for (var k = 0; k < Rank; k++)
                Add(row, Scale * all[OfB(i, k)], all[Row(A, k)]);
            Add(row, 1, all[Row(W, i)]);
        }
    }

    /// <summary>From W's gradient G, those of A and B: scale·BᵀG and scale·G·Aᵀ.</summary>
    /// <param name="all">Where the gradient was taken.</param>
    /// <param name="gradient">Has G in the place of W, and receives the others in theirs.</param>
    public void Pull(ReadOnlySpan<float> all, Span<float> gradient)
    {
        gradient.Slice(A.Offset, A.Length).Clear();
        for (var i = 0; i < Outputs; i++)
        {
            var row = gradient[Row(W, i)];
            for (var k = 0; k < Rank; k++)
            {
                Add(gradient[Row(A, k)], Scale * all[OfB(i, k)], row);
                gradient[OfB(i, k)] = (float)(Scale * Reductions.Dot(row, all[Row(A, k)]));
            }
        }
    }

    private static void Add(Span<float> into, float factor, ReadOnlySpan<float> x) => Elementwise.Map(new AddScaled(factor), x, into, into);

    private Range Row(TensorSlot tensor, int row) => (tensor.Offset + (row * Inputs))..(tensor.Offset + ((row + 1) * Inputs));
}
