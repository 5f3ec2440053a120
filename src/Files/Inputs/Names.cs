using ADRaffy.ENSNormalize;

namespace Starling.Files.Inputs;

/// <summary>Names in data files, of columns, classes and clients.</summary>
internal static partial class Names
{
    // A client's file may be compressed, as in north.csv.gz.
    private static readonly string[] _extensions = [".csv", ".tsv", ".txt", ".parquet", ".pq", ".npz", ".json", ".gz", ".bz2"];

    /// <summary>Returns the last extension of a client that is named after its data file, or null.</summary>
    public static string? FindExtension(string client) =>
        Array.Find(_extensions, known => client.EndsWith(known, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the name of a client without the extensions of its data file.</summary>
    public static string RemoveExtensions(string client) =>
        FindExtension(client) is { } extension ? RemoveExtensions(client[..^extension.Length]) : client;

    /// <summary>Sorts names by the numbers in them, so that site10 follows site9, and otherwise as text.</summary>
    public static IEnumerable<string> InNumericOrder(IEnumerable<string> names) => names
        .OrderBy(name => Digits().Replace(name, number => number.Value.PadLeft(20, '0')), StringComparer.Ordinal)
        .ThenBy(name => name, StringComparer.Ordinal);

    /// <summary>
    /// A name in the one form (Unicode's NFC) of all that look the same: é is one character, or e with an accent of its own as on a Mac.
    /// .NET's own normalisation does nothing where no cultures are installed.
    /// </summary>
    public static string Composed(string name) => Ascii.IsValid(name) ? name : Compose(name);

    /// <summary>Where a name stands among others: as it is written, else in other letter case, or with spaces for underscores.</summary>
    /// <returns>-1: nowhere, or in several such places.</returns>
    public static int Find(IReadOnlyList<string> names, string name)
    {
        for (var i = 0; i < names.Count; i++)
        {
            if (names[i] == name)
                return i;
        }

        var (place, key) = (-1, KeyOf(name));
        for (var i = 0; i < names.Count; i++)
        {
            if (KeyOf(names[i]) == key)
                place = place == -1 ? i : -2;
        }

        return Math.Max(place, -1);
    }

    /// <summary>The first few names in quotes, with control characters escaped, for a message.</summary>
    /// <param name="names">The names.</param>
    /// <param name="plural">What they are, such as <c>classes</c>.</param>
    public static string List(IReadOnlyList<string> names, string plural)
    {
        const int shown = 5;
        var quoted = names.Take(shown).Select(name => $"'{string.Concat(name.Select(Visible))}'");
        return string.Join(", ", quoted) + (names.Count > shown ? $", … ({names.Count} {plural})" : "");

        static string Visible(char letter) => letter == '\n' ? "\\n" : char.IsControl(letter) ? $"\\u{(int)letter:x4}" : $"{letter}";
    }

    /// <summary>The columns that a key can name. Of many, both ends are shown, because the label is usually at one of them.</summary>
    public static string ListColumns(string[] names)
    {
        const int shown = 10;
        return names.Length <= 2 * shown
            ? string.Join(", ", names)
            : $"{string.Join(", ", names[..shown])}, …, {string.Join(", ", names[^shown..])} ({names.Length} columns)";
    }

    /// <summary>Two names that differ in letter case, width or marks at their ends alone; null: there are none.</summary>
    public static (string First, string Second)? FindAlike(IEnumerable<string> names)
    {
        var seen = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var name in names)
        {
            var key = string.Concat(name.Select(letter => letter is >= '！' and <= '～' ? (char)(letter - '！' + '!') : letter))
                .TrimEnd('.', ' ', '\0', '\n', '\t').ToLowerInvariant();
            if (!seen.TryAdd(key, name))
                return (seen[key], name);
        }

        return null;
    }

    // The library is loaded when it is needed.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static string Compose(string name) => ENSNormalize.NF.NFC(name);

    /// <summary>What <see cref="Find"/> compares if no name matches exactly. NumPy writes "# " before the first name.</summary>
    public static string KeyOf(string name) =>
        Composed(name).TrimStart('#', ' ').Replace(' ', '_').Replace('-', '_').ToLowerInvariant();

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
