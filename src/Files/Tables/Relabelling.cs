namespace Starling.Files.Tables;

/// <summary>The key <c>data.relabel</c>. Each label is replaced once, so a mapping can also swap two labels.</summary>
internal sealed class Relabelling
{
    private const int MaxCached = 10_000;

    private readonly Dictionary<string, string> _replacements = [];
    private readonly Dictionary<string, string> _unused = [];
    private readonly Dictionary<string, string?> _cache = [];

    /// <exception cref="InputException">Two entries are the same label.</exception>
    public Relabelling(OptionValues mapping)
    {
        foreach (var (label, replacement) in mapping)
        {
            var key = TableCells.Canonicalise(label);
            if (!_replacements.TryAdd(key, (string)replacement!))
                throw new InputException($"data.relabel: '{_unused[key]}' and '{label}' are the same label; remove one.");
            _unused.Add(key, label);
        }
    }

    /// <summary>The labels of the mapping that have not occurred so far.</summary>
    public IReadOnlyList<string> Unused => [.. _unused.Values];

    /// <summary>Returns the replacement of a label, or null if it has none.</summary>
    public string? FindReplacement(ReadOnlySpan<char> cell, char separator = ',')
    {
        var cache = _cache.GetAlternateLookup<ReadOnlySpan<char>>();
        if (cache.TryGetValue(cell, out var replacement))
            return replacement;
        var key = TableCells.Canonicalise(cell, separator);
        replacement = _replacements.GetValueOrDefault(key);
        _unused.Remove(key);
        if (_cache.Count < MaxCached)
            cache[cell] = replacement;
        return replacement;
    }
}
