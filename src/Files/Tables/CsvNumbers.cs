namespace Starling.Files.Tables;

/// <summary>
/// Reads the numbers of one table: with decimal points, or with decimal commas where cells are not separated by commas.
/// </summary>
internal sealed partial class CsvNumbers(char separator)
{
    private const int MaxNumber = 64;
    private int _commaLine;
    private int _pointLine;
    private string? _doubtful;
    private bool _isClear;

    /// <summary>Whether numbers had decimal commas.</summary>
    public bool HasCommas => _commaLine > 0;

    /// <summary>Why the file as a whole cannot be read, or null.</summary>
    public string? Fault => _commaLine > 0 && _pointLine > 0
        ? $"the file mixes decimal commas (line {_commaLine}) and decimal points (line {_pointLine}); use only one of them."
        : null;

    /// <summary>Why nobody can tell what the numbers are, or null.</summary>
    public string? Doubt => _doubtful is null || _isClear ? null
        : $"{_doubtful} is ambiguous: all such numbers have three digits after the separator, so it could be a thousands separator or a "
            + "decimal separator; remove thousands separators, or use decimal points and comma-separated cells.";

    /// <summary>Whether a text is a number, finite or not.</summary>
    public static bool IsNumber(string text) => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    /// <summary>Whether a text stands for a number that is infinite or for none, as programs write it.</summary>
    public static bool IsNoNumber(ReadOnlySpan<char> cell) => NoNumber().IsMatch(cell);

    /// <summary>As <see cref="Read"/>; true and false are 1 and 0.</summary>
    public string? ReadOrFlag(ReadOnlySpan<char> cell, int line, out double value)
    {
        if (Read(cell, line, out value) is not { } problem)
            return null;
        value = cell.Equals("true", StringComparison.OrdinalIgnoreCase) ? 1 : 0;
        return value == 1 || cell.Equals("false", StringComparison.OrdinalIgnoreCase) ? null : problem;
    }

    /// <summary>Reads a cell.</summary>
    /// <param name="cell">The cell.</param>
    /// <param name="line">Its line, 1-based.</param>
    /// <param name="value">The number, finite in float32 where nothing is wrong; 0 where the cell is empty or text.</param>
    /// <returns>What is wrong, or null.</returns>
    public string? Read(ReadOnlySpan<char> cell, int line, out double value)
    {
        value = 0;
        if (cell.IsEmpty)
            return "the cell is empty";
        if (!TryParse(cell, line, out value) || !double.IsFinite(value))
            return $"'{cell}' is not a finite number{RemedyFor(cell)}";
        return float.IsFinite((float)value) ? null : $"'{cell}' is not a finite number in float32 (at most 3.4e38)";
    }

    /// <summary>Whether a cell that <see cref="Read"/> rejects is meant as a number, and so must not become a category.</summary>
    public static bool IsMalformed(ReadOnlySpan<char> cell) =>
        IsNoNumber(cell)
        || double.TryParse(cell, NumberStyles.Float, CultureInfo.InvariantCulture, out _)
        || Grouped().IsMatch(cell)
        || Formatted().IsMatch(cell);

    /// <summary>Reads a number, which may be too large for float32.</summary>
    public bool TryParse(ReadOnlySpan<char> cell, int line, out double value)
    {
        if (double.TryParse(cell, NumberStyles.Float, CultureInfo.InvariantCulture, out value))
        {
            if (separator != ',' && cell.Contains('.'))
                Note(cell, '.', line, ref _pointLine);
            return true;
        }

        // What is left are few cells, or those of a file with decimal commas.
        if (cell.Length > MaxNumber || !cell.ContainsAnyInRange('0', '9'))
            return false;
        var text = Spaces().Replace(cell.ToString(), "").Replace('\u2212', '-');
        var hasComma = separator != ',' && IsWithComma(text);
        if (!double.TryParse(hasComma ? text.Replace(',', '.') : text, NumberStyles.Float, CultureInfo.InvariantCulture, out value))
            return false;
        if (hasComma)
            Note(text, ',', line, ref _commaLine);
        return true;
    }

    private void Note(ReadOnlySpan<char> cell, char mark, int line, ref int first)
    {
        first = first == 0 ? line : first;
        if (_isClear)
            return;

        // 1.234 with tabs or bars comes from programs, with semicolons from spreadsheets, too.
        _isClear = !(separator == ';' || mark == ',') || !Thousand().IsMatch(cell);
        _doubtful ??= $"'{cell}' in line {line}";
    }

    private string RemedyFor(ReadOnlySpan<char> cell) =>
        Grouped().IsMatch(cell) ? "; remove the thousands separators"
        : separator != ',' || !IsWithComma(cell) ? ""
        : Thousand().IsMatch(cell) ? "; remove the thousands separator or, if it is a decimal comma, use semicolons as the delimiter"
        : "; if you use decimal commas, use semicolons as the delimiter";

    private static bool IsWithComma(ReadOnlySpan<char> cell) => cell.Count(',') == 1 && !cell.Contains('.');

    [GeneratedRegex("^[-+]?(nan|inf|infinity)$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NoNumber();

    // Between thousands, as in French; no ordinary ones, which may separate two numbers.
    [GeneratedRegex(@"(?<=\d)[\u00A0\u2009\u202F](?=\d{3}(?!\d))", RegexOptions.CultureInvariant)]
    private static partial Regex Spaces();

    [GeneratedRegex(@"^[-+]?[1-9]\d{0,2}[.,]\d{3}$", RegexOptions.CultureInvariant)]
    private static partial Regex Thousand();

    [GeneratedRegex(@"^[-+]?\d{1,3}(?:(?:,\d{3})+\.\d+|(?:\.\d{3})+,\d+|(?:,\d{3}){2,}|(?:\.\d{3}){2,})$", RegexOptions.CultureInvariant)]
    private static partial Regex Grouped();

    // With a decimal comma, a currency or a percent sign.
    [GeneratedRegex(@"^[-+]?(?:\d+,\d+|\p{Sc}\s?-?\d[\d.,]*|\d[\d.,]*\s?[%\p{Sc}])$", RegexOptions.CultureInvariant)]
    private static partial Regex Formatted();
}
