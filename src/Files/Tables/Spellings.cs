namespace Starling.Files.Tables;

/// <summary>
/// The rule for letter case: texts that differ only in case or surrounding spaces are one value, unless the experiment lists both. Single
/// letters may be different values, as in a dataset of handwriting, so they are never merged.
/// </summary>
internal sealed class Spellings
{
    private readonly Dictionary<string, int> _exact = [];
    private readonly Dictionary<string, int> _folded = [];
    private readonly bool _isCaseSensitive;

    /// <param name="values">The known values.</param>
    public Spellings(IEnumerable<string> values, RunOrigin origin)
    {
        Values = [.. values];
        _isCaseSensitive = origin.Reads(EarlierReading.CaseSensitive);
        foreach (var (position, value) in Values.Index())
        {
            if (_exact.TryAdd(value, position) && !_folded.TryAdd(Fold(value), position))
                _folded[Fold(value)] = -1;
        }
    }

    public IReadOnlyList<string> Values { get; }

    /// <summary>Returns the values that some spellings stand for: the listed ones, and otherwise the most frequent spelling.</summary>
    /// <param name="counts">How often each spelling occurs.</param>
    public static Spellings Choose(IEnumerable<KeyValuePair<string, int>> counts, IReadOnlyList<string> listed, RunOrigin origin)
    {
        var known = listed.Select(Fold).ToHashSet();
        var others = counts.Where(one => !known.Contains(Fold(one.Key))).OrderByDescending(one => one.Value)
            .ThenBy(one => one.Key, StringComparer.Ordinal).Select(one => one.Key);
        return new(listed.Concat(origin.Reads(EarlierReading.CaseSensitive) ? others : others.DistinctBy(Fold)), origin);
    }

    /// <summary>Whether any of some texts would be merged with another, or with a listed value.</summary>
    public static bool AreMixed(IReadOnlyCollection<string> texts, IReadOnlyList<string> listed)
    {
        var values = Choose(texts.Select(text => KeyValuePair.Create(text, 1)), listed, RunOrigin.New);
        return texts.Any(text => Names.Composed(values.Respell(text)) != Names.Composed(text));
    }

    /// <summary>Returns the position of a text's value, or -1 if it has none.</summary>
    public int Find(string text)
    {
        if (_exact.TryGetValue(text, out var position))
            return position;
        return !_isCaseSensitive && FindVariant(text) is { } other && !AreLetters(text, other) ? _exact[other] : -1;
    }

    /// <summary>Returns the value of a text, or the text itself if it has none.</summary>
    public string Respell(string text) => Values.ElementAtOrDefault(Find(text)) ?? text;

    /// <summary>Returns the only value that differs from an unknown text just in case or spaces, or null.</summary>
    public string? FindVariant(string text) =>
        !_exact.ContainsKey(text) && _folded.GetValueOrDefault(Fold(text), -1) is >= 0 and var position ? Values[position] : null;

    /// <summary>Returns the first text that is a single letter whose value has the other case, with that value, or null.</summary>
    public (string Text, string Value)? FindLetterPair(IEnumerable<string> texts) =>
        texts.Select(text => FindVariant(text) is { } other && AreLetters(text, other) ? (text, other) : default((string, string)?))
            .FirstOrDefault(pair => pair is not null);

    public static string Fold(string text) => Names.Composed(text.Trim()).ToLowerInvariant();

    private static bool AreLetters(string text, string other) =>
        Fold(text).Length == 1 && Names.Composed(text.Trim()) != Names.Composed(other.Trim());
}
