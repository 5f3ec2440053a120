namespace Starling.Algorithms.Parts;

/// <summary>The two factors of a low-rank update B·A, with their places in a vector.</summary>
/// <param name="A">Shape (rank, in), where in is all axes but the first.</param>
/// <param name="B">Shape (out, rank), which may be followed by axes of length 1.</param>
internal record LoraFactors(TensorSlot A, TensorSlot B)
{
    private static readonly (string A, string B)[] _names = [("lora_A", "lora_B"), ("lora_embedding_A", "lora_embedding_B")];

    public int Outputs { get; } = B.Shape[0];

    public int Rank { get; } = A.Shape[0];

    public int Inputs { get; } = A.Length / A.Shape[0];

    /// <summary>Whether a module has a tensor with the name of a factor.</summary>
    public static bool AreIn(ParameterLayout model) =>
        model.Slots.SelectMany(slot => slot.Name.Split('.')).Any(part => Array.Exists(_names, names => part == names.A || part == names.B));

    /// <summary>Finds the factors among a module's shared tensors, by the names that PEFT gives them.</summary>
    /// <exception cref="InputException">There are none, one lacks its partner, or their update is not B·A.</exception>
    public static LoraFactors[] Find(ParameterLayout shared)
    {
        var matrices = PartLayout.Matrices(shared);
        var named = matrices.ToDictionary(matrix => matrix.Name);
        var found = new List<LoraFactors>();
        foreach (var (matrix, (a, b)) in matrices.SelectMany(_ => _names, (matrix, names) => (matrix, names)))
        {
            var path = matrix.Name.Split('.');
            if (Array.FindLastIndex(path, part => part == a || part == b) is not (>= 0 and var at))
                continue;
            if (!named.ContainsKey(With(a)) || !named.ContainsKey(With(b)))
            {
                throw new InputException(
                    $"algorithm.name: flexlora needs both {With(a)} and {With(b)} to be trained and shared; train and share them, or use "
                    + "fedavg.");
            }

            if (path[at] != a)
                continue;
            var factors = new LoraFactors(matrix, named[With(b)]);
            var isStacked = path[..at].LastOrDefault(part => part != "base_layer") == "experts";
            if ((named.ContainsKey(With("lora_E")) ? "AdaLoRA has a third factor" : factors.Fault(isStacked)) is { } fault)
            {
                throw new InputException(
                    $"algorithm.name: flexlora cannot multiply {With(b)} by {With(a)}, because {fault}; use plain LoRA layers, or fedavg.");
            }

            found.Add(factors);

            string With(string name) => string.Join('.', [.. path[..at], name, .. path[(at + 1)..]]);
        }

        return found.Count > 0 ? [.. found] : throw new InputException(
            "algorithm.name: flexlora finds no shared tensors named lora_A and lora_B; share the model's LoRA factors, or set "
            + "model.parts.adapters.");
    }

    /// <summary>The place of a number of A.</summary>
    public int OfA(int row, int column) => A.Offset + (row * Inputs) + column;

    /// <summary>The place of a number of B.</summary>
    public int OfB(int row, int column) => B.Offset + (row * Rank) + column;

    // Factors of shapes (in, rank) and (rank, out) fit too if in = out, but their rank then seems to exceed both other sizes.
    private string? Fault(bool isStacked) =>
        isStacked ? "they hold the factors of several experts"
        : B.Shape[1] != Rank || B.Length != (long)Outputs * Rank || Rank > Math.Max(Inputs, Outputs)
            ? $"their shapes ({string.Join(", ", B.Shape)}) and ({string.Join(", ", A.Shape)}) are not (out, rank) and (rank, in) with a "
                + "low rank"
            : null;
}
