namespace Starling.Experiments.Graphs;

/// <summary>A line of an edge list.</summary>
/// <param name="Line">Its number, 1-based.</param>
/// <param name="Cells">At least one cell. Integers have their shortest form, so 1.0e+00 is 1.</param>
/// <param name="Dictionary">The attributes that NetworkX writes at the end of the line, or an empty string.</param>
internal sealed record EdgeRow(int Line, string[] Cells, string Dictionary, bool IsComment);

/// <summary>Splits an edge list into cells, with the encodings, separators, quotes and numbers of the other text tables.</summary>
internal static partial class EdgeListRows
{
    private const int MaxLines = 1 << 21, MaxLineLength = 1 << 20;

    // Above this, a double no longer tells all integers apart.
    private const double MaxExactInteger = 1e15;

    /// <summary>Returns the lines that are not empty.</summary>
    /// <exception cref="InputException">The file exceeds a limit.</exception>
    public static List<EdgeRow> Read(string text, ParsedGraph graph)
    {
        var lines = ReadLines(new StringReader(text), graph);
        var separator = FindSeparator([.. lines.Where(line => !line.IsComment).Select(line => line.Cells[0])]);

        // NetworkX also writes its separator before the attributes, so other punctuation belongs to names, as in Austin,TX.
        if (lines.Find(line => !line.IsComment) is { Dictionary: not "", Cells: [[.., var last, ' ']] } && last != separator
            && lines.TrueForAll(line => line.IsComment || line.Cells[0].Trim().Contains(' ')))
            separator = ' ';
        var rows = lines.Select(line => line with { Cells = Split(line, line.IsComment ? FindSeparator(line.Cells) : separator) });
        return [.. rows.Where(row => row.Cells.Length > 0)];
    }

    // Each row has its whole text in one cell.
    private static List<EdgeRow> ReadLines(TextReader reader, ParsedGraph graph)
    {
        var rows = new List<EdgeRow>();
        for (var line = 1; reader.ReadLine() is { } text; line++)
        {
            if ((line > MaxLines && !graph.Origin.IsStored) || text.Length > MaxLineLength)
                throw graph.CreateError(line, $"the limit is {MaxLines} lines of {MaxLineLength} characters; {GraphFormats.UseMatrix}");
            var comment = CommentStart().Match(text);
            var end = LineEnd().Match(text, comment.Length);
            var content = text[comment.Length..end.Index];
            if (!string.IsNullOrWhiteSpace(content))
                rows.Add(new(line, [content], end.Groups["dictionary"].Value.TrimEnd(), comment.Success));
        }

        return rows;
    }

    // Commas come last, because beside another separator they belong to names or numbers.
    private static char FindSeparator(string[] lines)
    {
        var unquoted = Array.ConvertAll(lines, line => QuotedText().Replace(line, "x").Trim());
        return CsvText.Separators.OrderBy(separator => separator == ',')
            .FirstOrDefault(separator => 2 * unquoted.Count(line => line.Contains(separator)) > lines.Length, ' ');
    }

    private static string[] Split(EdgeRow row, char separator)
    {
        // A list of numbers may have spaces in some lines.
        separator = row.Cells[0].All(letter => char.IsAsciiDigit(letter) || letter is ' ' or '\t') && separator != '\t' ? ' ' : separator;
        var text = separator == ' ' ? row.Cells[0].Replace('\t', ' ') : row.Cells[0];
        var cells = text.Contains('"') ? CsvText.Cells(text, separator) : text.Split(separator, StringSplitOptions.TrimEntries);
        var numbers = new CsvNumbers(separator);
        var count = Array.FindLastIndex(cells, cell => cell != "") + 1;
        return [.. cells.Take(count).Where(cell => separator != ' ' || cell != "").Select(Normalise)];

        string Normalise(string cell) =>
            numbers.Read(cell, row.Line, out var value) is null && double.IsInteger(value) && Math.Abs(value) < MaxExactInteger
                ? ((long)value).ToString(CultureInfo.InvariantCulture)
                : Names.Composed(cell);
    }

    // A spreadsheet's error value, such as #REF!, is not a comment.
    [GeneratedRegex(@"^\s*(?!#[A-Z/0]+[!?]|#N/A)[#%]+")]
    private static partial Regex CommentStart();

    [GeneratedRegex(@"""?(?<dictionary>\{['""}].*)|\s#(\s|$)|$")]
    private static partial Regex LineEnd();

    [GeneratedRegex("\"[^\"]*\"")]
    private static partial Regex QuotedText();
}
