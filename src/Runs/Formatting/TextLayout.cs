namespace Starling.Runs.Formatting;

/// <summary>Lays out plain text for a terminal.</summary>
internal static class TextLayout
{
    /// <summary>Turns a name such as test_loss into "Test loss".</summary>
    public static string CreateTitle(string name) => char.ToUpperInvariant(name[0]) + name[1..].Replace('_', ' ');

    /// <summary>Breaks a text at spaces. The first line is indented by <paramref name="first"/>, and the others by the indent.</summary>
    public static IEnumerable<string> Wrap(string text, int width, int first = 0, int indent = 0)
    {
        var (line, start) = (new string(' ', first), first);
        foreach (var word in text.Split(' '))
        {
            if (line.Length > start && line.Length + 1 + word.Length > width)
            {
                yield return line;
                (line, start) = (new string(' ', indent), indent);
            }

            line += line.Length > start ? $" {word}" : word;
        }

        yield return line;
    }

    /// <summary>Names the first items and counts the others, as in "a, b and 3 more".</summary>
    public static string ShortenList(IReadOnlyCollection<string> items, int maxShown)
    {
        var shown = string.Join(", ", items.Take(maxShown));
        return items.Count > maxShown ? $"{shown} and {items.Count - maxShown} more" : shown;
    }

    /// <summary>Pads cells into columns, which are left-aligned unless <paramref name="alignsRight"/> selects them.</summary>
    public static string[] Align(IReadOnlyList<IReadOnlyList<string>> rows, Func<int, bool>? alignsRight = null)
    {
        var widths = rows[0].Select((_, i) => rows.Max(row => row[i].Length)).ToArray();
        return [.. rows.Select(row => string.Join("  ", row.Select(Pad)).TrimEnd())];

        string Pad(string cell, int i) => alignsRight?.Invoke(i) == true ? cell.PadLeft(widths[i]) : cell.PadRight(widths[i]);
    }
}
