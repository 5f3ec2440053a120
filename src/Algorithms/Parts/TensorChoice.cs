namespace Starling.Algorithms.Parts;

/// <summary>The tensors that a value of <see cref="OptionKind.Tensors"/> names.</summary>
internal static class TensorChoice
{
    private const int MostNames = 100;

    /// <summary>The chosen tensors in their order.</summary>
    /// <param name="key">The key below <c>model.parts</c>, or the whole path of one in <c>local</c>, for messages.</param>
    /// <param name="value">Its value; null names none.</param>
    /// <param name="model">The model, whose layers are counted.</param>
    /// <param name="among">The tensors that may be chosen.</param>
    /// <exception cref="InputException">A pattern has no match, or there are fewer layers.</exception>
    public static TensorSlot[] Select(string key, object? value, ParameterLayout model, IReadOnlyList<TensorSlot> among)
    {
        var patterns = Patterns(key, value, model);
        TensorSlot[] chosen = [.. among.Where(tensor => patterns.Any(pattern => Matches(pattern, tensor.Name)))];
        var idle = patterns.FirstOrDefault(pattern => !chosen.Any(tensor => Matches(pattern, tensor.Name)));
        // Layers may have tensors that cannot be chosen, beside others.
        return idle is null || (value is int && chosen.Length > 0)
            ? chosen
            : throw new InputException(
                $"{QualifyKey(key)}: '{idle}' matches none of the tensors {Names(among)}; use these names, with * as a wildcard.");
    }

    /// <summary>The value as patterns: layers are the names of their tensors.</summary>
    /// <inheritdoc cref="Select"/>
    public static IReadOnlyList<string> Patterns(string key, object? value, ParameterLayout model)
    {
        if (value is not int count)
            return value is string pattern ? [pattern] : (IReadOnlyList<string>?)value ?? [];
        var layers = model.Slots.GroupBy(slot => slot.Layer, slot => slot.Name).ToArray();
        return count <= layers.Length
            ? [.. layers[^count..].SelectMany(layer => layer)]
            : throw new InputException(
                $"{QualifyKey(key)}: the model has fewer than {count} layers (its tensors are {Names(model.Slots)}); use at most "
                    + $"{layers.Length}.");
    }

    /// <summary>Names of tensors, for messages.</summary>
    public static string Names(IReadOnlyList<TensorSlot> tensors) =>
        string.Join(", ", tensors.Take(MostNames).Select(tensor => tensor.Name))
        + (tensors.Count > MostNames ? $" and {tensors.Count - MostNames} more" : "");

    /// <summary>Whether a name matches a pattern in which * is a wildcard.</summary>
    public static bool Matches(string pattern, string name) =>
        System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    private static string QualifyKey(string key) => key.StartsWith("local.", StringComparison.Ordinal) ? key : $"model.parts.{key}";
}
