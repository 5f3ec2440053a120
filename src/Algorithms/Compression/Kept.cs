namespace Starling.Algorithms.Compression;

/// <summary>How many coordinates a compressor keeps: a number or a share, of the whole vector or of each tensor.</summary>
internal static class Kept
{
    public static IReadOnlyList<Option> Options { get; } =
    [
        Option.Count("k", null, "Number of coordinates to keep.") with { Required = false },
        Option.Positive("fraction", null, "Fraction of the coordinates to keep.") with { Required = false, Max = 1 },
        Option.Choice(
            "tensors", "flat",
            "Whether coordinates are selected among all parameters or separately in each tensor.", "flat", "per_tensor") with
        {
            IsLater = true,
        },
    ];

    public static IReadOnlyList<string[]> ExactlyOne { get; } = [["k"], ["fraction"]];

    /// <summary>Coordinates kept of a model: of a share to the nearest, and at least 1.</summary>
    /// <returns>How many in all, and of which tensors; null: of all parameters together.</returns>
    /// <exception cref="InputException">There are more than d, or a number is to be kept of each tensor.</exception>
    public static (int K, KeptPart[]? Tensors) Count(OptionValues options, ParameterLayout model, string kind)
    {
        var (k, share) = (options.IntegerOrNull("k"), options.NumberOrNull("fraction"));
        if (options.Text("tensors") == "per_tensor")
        {
            KeptPart[] tensors = share is null
                ? throw new InputException(
                    $"compression: {kind} with tensors: per_tensor keeps a fraction of each tensor; use fraction instead of k.")
                : [.. model.Slots.Select(slot => new KeptPart(slot.Offset, slot.Length, ShareOf(share.Value, slot.Length)))];
            return (tensors.Sum(tensor => tensor.K), tensors);
        }

        return k > model.Dim
            ? throw new InputException(
                $"compression: {kind} has k = {k}, but the model has only {model.Dim} parameters; use k from 1 to {model.Dim}, or use "
                    + "fraction.")
            : (k ?? ShareOf(share!.Value, model.Dim), null);
    }

    private static int ShareOf(double fraction, int length) => Math.Max(1, (int)Math.Round(fraction * length));
}

/// <summary>Coordinates kept of one tensor.</summary>
/// <param name="Offset">Its first element in the flat vector.</param>
/// <param name="Length">Its number of elements.</param>
/// <param name="K">How many are kept, at least 1.</param>
internal readonly record struct KeptPart(int Offset, int Length, int K)
{
    /// <summary>The share that is kept.</summary>
    public double Share => (double)K / Length;

    /// <summary>What makes the mean over draws the vector itself.</summary>
    public double Scale => (double)Length / K;
}
