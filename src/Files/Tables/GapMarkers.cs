namespace Starling.Files.Tables;

/// <summary>The key <c>data.missing_values</c>. Numbers are compared by value, and text must match exactly.</summary>
internal sealed class GapMarkers
{
    // Some of these are real categories in published tables, so they are only suggested.
    private static readonly HashSet<string> _usual = new(StringComparer.OrdinalIgnoreCase)
    {
        "NULL", "None", "nil", "missing", "unknown", "n.a.", "<NA>", @"\N", ".", "..", "-", "--", "\u2013", "\u2014",
        "#N/A", "#NA", "#DIV/0!", "#NULL!", "#NUM!", "#VALUE!",
    };

    private readonly HashSet<string> _texts = [];
    private readonly HashSet<double> _numbers = [];

    public GapMarkers(IReadOnlyList<string> markers)
    {
        foreach (var marker in markers.Select(marker => marker.Trim()))
        {
            _texts.Add(Names.Composed(marker));
            if (ParseNumber(marker, ',') is { } number)
                _numbers.Add(number);
        }
    }

    /// <summary>Whether a text among numbers usually stands for a missing value.</summary>
    public static bool IsUsual(string text) => _usual.Contains(text) || CsvNumbers.IsNoNumber(text);

    public bool Contains(double number) => _numbers.Count > 0 && _numbers.Contains(number);

    /// <param name="cell">A trimmed cell.</param>
    /// <param name="separator">The file's delimiter, which decides whether a comma can be a decimal mark.</param>
    public bool Contains(ReadOnlySpan<char> cell, char separator)
    {
        if (_texts.Count == 0)
            return false;
        if (_texts.Contains(Names.Composed(cell.ToString())))
            return true;
        return _numbers.Count > 0 && ParseNumber(cell, separator) is { } number && Contains(number);
    }

    /// <summary>Returns a note if the values of an NPZ file contain a marker, and otherwise null.</summary>
    public string? InspectArray(string path, IEnumerable<float> values)
    {
        if (_numbers.Count == 0)
            return null;
        var markers = _numbers.Select(number => (float)number).ToHashSet();
        var count = values.Count(markers.Contains);
        return count == 0 ? null
            : $"{path}: {count} values are listed in data.missing_values, but are used as numbers, because that key applies only to "
                + "tables; fill these missing values, or give a CSV file.";
    }

    // Python and R write inf, YAML writes .inf, and Java and .NET write Infinity.
    private static double? ParseNumber(ReadOnlySpan<char> cell, char separator)
    {
        var word = cell.TrimStart("+-.");
        if (word.Equals("inf", StringComparison.OrdinalIgnoreCase) || word.Equals("infinity", StringComparison.OrdinalIgnoreCase))
            return cell[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity;
        return new CsvNumbers(separator).TryParse(cell, line: 1, out var number) ? number : null;
    }
}
