namespace Starling.Files.Tables;

/// <summary>The key <c>data.relabel</c>. Each label is replaced once, so a mapping can also swap two labels.</summary>
internal sealed class Relabelling
{
    private const int MaxCached = 10_000;

    private readonly Dictionary<string, string> _replacements = [];
    private readonly Dictionary<string, string> _unused = [];
    private readonly Dictionary<string, string?> _cache = [];
    private readonly Spellings _labels;

    /// <exception cref="InputException">Two entries are the same label.</exception>
    public Relabelling(OptionValues mapping, RunOrigin origin)
    {
        foreach (var (label, replacement) in mapping)
        {
            var key = TableCells.Canonicalise(label);
            if (!_replacements.TryAdd(key, (string)replacement!))
                throw new InputException($"data.relabel: '{_unused[key]}' and '{label}' are the same label; remove one.");
            _unused.Add(key, label);
        }

        _labels = new(_replacements.Keys, origin);
    }

    /// <summary>The labels of the mapping that have not occurred so far.</summary>
    public IReadOnlyList<string> Unused => [.. _unused.Values];

    /// <summary>Whether a label that changes has occurred in another case.</summary>
    public bool HasOtherCases { get; private set; }

    /// <summary>Returns the replacement of a label, or null if it has none.</summary>
    public string? FindReplacement(ReadOnlySpan<char> cell, char separator = ',')
    {
        var cache = _cache.GetAlternateLookup<ReadOnlySpan<char>>();
        if (cache.TryGetValue(cell, out var replacement))
            return replacement;
        var key = TableCells.Canonicalise(cell, separator);
        HasOtherCases |= key.Length > 1 && _labels.FindVariant(key) is { } listed && _replacements[listed] != key;
        key = _labels.Respell(key);
        replacement = _replacements.GetValueOrDefault(key);
        _unused.Remove(key);
        if (_cache.Count < MaxCached)
            cache[cell] = replacement;
        return replacement;
    }
}
