namespace Starling.Files.Tables;

/// <summary>The rules for cells that are not plain numbers.</summary>
internal static class TableCells
{
    /// <summary>Whether a trimmed cell stands for a missing value. "Na" does not, because it is also sodium.</summary>
    public static bool IsGap(ReadOnlySpan<char> cell) =>
        cell is "" or "?" or "NA" or "na"
        || cell.Equals("N/A", StringComparison.OrdinalIgnoreCase)
        || cell.Equals("NaN", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the one spelling of a category or label, in which 1, 1.0 and true are equal.</summary>
    /// <param name="cell">The cell, or a value of the experiment file.</param>
    /// <param name="separator">The file's delimiter, which decides whether a comma can be a decimal mark.</param>
    public static string Canonicalise(ReadOnlySpan<char> cell, char separator = ',')
    {
        cell = cell.Trim();

        // Long codes would lose their last digits as float64.
        if (Int128.TryParse(cell, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var integer))
            return integer.ToString(CultureInfo.InvariantCulture);
        if (new CsvNumbers(separator).ReadOrFlag(cell, line: 1, out var number) is null)
            return (number + 0.0).ToString("R", CultureInfo.InvariantCulture);
        return Names.Composed(cell.ToString());
    }

    /// <summary>Whether a spreadsheet would run a cell as a formula, which it does even in quotes.</summary>
    public static bool LooksLikeFormula(string text) => text.TrimStart() is ['=' or '+' or '-' or '@', ..];

    /// <summary>Quotes a text for a CSV file that a spreadsheet may open.</summary>
    public static string Quote(string text)
    {
        // An apostrophe marks the cell as text.
        var mark = LooksLikeFormula(text) ? "'" : "";
        return $"\"{mark}{text.ReplaceLineEndings(" ").Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }
}
