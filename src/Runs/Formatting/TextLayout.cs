using Spectre.Console;

namespace Starling.Runs.Formatting;

/// <summary>Lays out plain text for a terminal.</summary>
internal static class TextLayout
{
    /// <summary>Turns a name such as test_loss into "Test loss".</summary>
    public static string CreateTitle(string name) => char.ToUpperInvariant(name[0]) + name[1..].Replace('_', ' ');

    /// <summary>Returns the number of cells that a line occupies. Chinese characters, for example, take two.</summary>
    public static int MeasureText(string text) => Ascii.IsValid(text) ? text.Length : text.GetCellWidth();

    /// <summary>Fills a cell of a table with spaces.</summary>
    public static string PadCell(string cell, int width, bool alignsRight)
    {
        var padding = new string(' ', width - MeasureText(cell));
        return alignsRight ? padding + cell : cell + padding;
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
        var widths = rows[0].Select((_, i) => rows.Max(row => MeasureText(row[i]))).ToArray();
        return [.. rows.Select(row => string.Join("  ", row.Select(Pad)).TrimEnd())];

        string Pad(string cell, int i) => PadCell(cell, widths[i], alignsRight?.Invoke(i) == true);
    }
}
