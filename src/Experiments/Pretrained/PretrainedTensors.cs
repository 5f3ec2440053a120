namespace Starling.Experiments.Pretrained;

/// <summary>Adapts the named tensors of <c>model.init</c> to the model: it removes a common prefix, and replaces another head.</summary>
/// <param name="model">The model.</param>
/// <param name="key">The key from which a new head is initialised.</param>
internal sealed class PretrainedTensors(Architecture model, RandomKey key)
{
    private const int MaxPrefixLength = 200;

    private readonly List<string> _notes = [];

    /// <summary>What was changed, one sentence each.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>Whether the last layer comes from the seed.</summary>
    public bool HasNewHead { get; private set; }

    /// <summary>Returns the length of the prefix of all names, such as "model.", without which most of them are in a layout.</summary>
    public static int MeasurePrefix(IReadOnlyList<string> names, ParameterLayout layout)
    {
        if (names.Count == 0)
            return 0;
        var wanted = layout.Slots.Select(slot => StoredParameters.WithoutWrappers(slot.Name)).ToHashSet();
        var shared = Math.Min(MaxPrefixLength, names.Min(name => name.AsSpan().CommonPrefixLength(names[0])));
        return Enumerable.Range(0, shared + 1).Where(length => length == 0 || names[0][length - 1] == '.')
            .MaxBy(length => names.Count(name => wanted.Contains(StoredParameters.WithoutWrappers(name[length..]))));
    }

    /// <summary>Returns the adapted tensors. All other differences from the model remain, for the caller to report.</summary>
    public IReadOnlyList<SafeTensor> Adapt(IReadOnlyList<SafeTensor> tensors)
    {
        var prefix = MeasurePrefix([.. tensors.Select(tensor => tensor.Name)], model.Layout);
        return ReplaceHead([.. tensors.Select(tensor => tensor with { Name = tensor.Name[prefix..] })]);
    }

    private SafeTensor[] ReplaceHead(SafeTensor[] tensors)
    {
        var slots = model.Parameters.Slots;
        var layer = FindLayer(slots[^1].Name);
        TensorSlot[] head = [.. slots.Where(slot => FindLayer(slot.Name) == layer)];
        if (head.Length == slots.Count || head is not ([{ Shape.Count: > 1 }] or [{ Shape.Count: > 1 }, { Shape.Count: 1 }]))
            return tensors;
        var isHead = tensors.ToLookup(tensor => FindLayer(tensor.Name) == layer);
        if (DescribeMismatch([.. isHead[true]], head[0]) is not { } mismatch)
            return tensors;

        // An unknown layer may be the head under another name, which the caller's error suggests.
        var layers = model.Layout.Slots.Select(slot => FindLayer(slot.Name)).Append("").ToHashSet();
        if (!isHead[false].Any() || !tensors.All(tensor => layers.Contains(FindLayer(tensor.Name))))
            return tensors;
        HasNewHead = true;
        _notes.Add($"model.init: the last layer '{layer}' {mismatch}, so it is initialised as in a run without model.init.");
        var initial = Initialiser.KaimingUniform(model, key);
        var fresh = head.Select(slot => new SafeTensor(slot.Name, [.. slot.Shape], initial.AsMemory(slot.Offset, slot.Length)));
        return [.. isHead[false], .. fresh];
    }

    // Null unless the whole layer is missing, or differs only in its number of outputs.
    private static string? DescribeMismatch(SafeTensor[] given, TensorSlot weight)
    {
        if (given.Length == 0)
            return "is not in the file";
        var inputs = weight.Shape.Skip(1).Select(size => (long)size);
        if (Array.Find(given, tensor => tensor.Shape.Skip(1).SequenceEqual(inputs)) is not { Shape: [var outputs, ..] })
            return null;
        var isConsistent = given.All(tensor => tensor.Shape is [var rows, ..] && rows == outputs);
        return isConsistent && outputs != weight.Shape[0] ? $"has {outputs} outputs in the file instead of {weight.Shape[0]}" : null;
    }

    private static string FindLayer(string name) => string.Join('.', StoredParameters.WithoutWrappers(name).Split('.')[..^1]);
}
