namespace Starling.Files.Tables;

/// <summary>Recognises CSV files without a header, and names their columns by position.</summary>
internal static class MissingHeader
{
    private const int SearchedLines = 20;

    // Beside tabs or semicolons, commas are decimal marks.
    private static readonly char[] _separators = ['\t', ';', ',', '|'];

    /// <summary>Finds the delimiter and the first row, below any title. Returns null if the text is empty.</summary>
    /// <remarks>It may read the whole text, to find <see cref="CsvStart.EmptyColumns"/>.</remarks>
    public static CsvStart? FindStart(TextReader text)
    {
        var lines = new List<string>();
        while (lines.Count < SearchedLines && text.ReadLine() is { } line)
            lines.Add(line);
        var filled = lines.FindAll(line => !string.IsNullOrWhiteSpace(line));
        if (filled.Count == 0)
            return null;
        var separator = _separators.FirstOrDefault(
            candidate => 2 * filled.Count(line => CsvText.Cells(line, candidate).Length > 1) > filled.Count, ',');
        var rows = lines.ConvertAll(line => CsvText.Cells(line, separator));
        var width = CountColumns(rows);
        var titles = rows.TakeWhile(cells => IsTitle(cells, width)).Count();
        var firstTitle = rows.FindIndex(cells => cells.Length > 0);
        return CreateStart(titles, separator, width) with
        {
            Above = firstTitle < titles ? $"the text above line {titles + 1} is not a row and was skipped" : null,
            EmptyColumns = FindEmptyColumns(rows.Skip(titles), text, separator, width),
            HasSpacedNumbers = width == 1 && 2 * filled.Count(HasSpacedNumbers) > filled.Count,
        };
    }

    /// <summary>Returns the start of a table whose first row follows the given number of lines.</summary>
    public static CsvStart CreateStart(int skipped, char separator, int width) =>
        new(skipped, separator, [.. Enumerable.Range(1, width).Select(position => $"{position}")]) { HasHeader = false };

    /// <summary>Whether a line has too many numbers to be a header. Those of a header ascend, as pixel numbers and years do.</summary>
    public static bool IsSample(string[] cells)
    {
        var numbers = ParseNumbers(cells);
        if (cells.Length < 2 || numbers.Index().All(number => number.Item == number.Index))
            return false;
        return numbers.Length == cells.Length || (4 * numbers.Length >= cells.Length && !AreNames(numbers));
    }

    /// <summary>Checks a line in which the label column was found. Returns a note if it may be a sample, and otherwise null.</summary>
    /// <exception cref="InputException">It is certainly a sample.</exception>
    public static string? Check(CsvHeader header, ParsedTable table, TableRules rules)
    {
        var cells = header.Start.WrittenColumns;
        if (!header.Start.HasHeader || header.Label < 0 || !IsSample(cells))
            return null;
        if (!CsvNumbers.IsNumber(cells[header.Label]) && table.TextLabels?.Contains(cells[header.Label]) != true)
            return null;
        const string Remedy = "set data.header: false, and give data.label as a position from 1";
        var numbers = ParseNumbers(cells);
        if (AreNames(numbers) || (numbers.Length > 4 && (AreAscending(numbers) || AreAscending([.. numbers.Reverse()]))))
            return $"line {header.Start.Line} is read as the header. If it is a sample, {Remedy}";
        rules.Text.Run.Reject($"{table.Path}: the header is missing, because line {header.Start.Line} is a sample; {Remedy}.");
        return null;
    }

    // A spreadsheet may end every row with delimiters.
    private static int CountColumns(List<string[]> rows)
    {
        var usual = rows.Where(cells => cells.Length > 0).CountBy(cells => cells.Length).DefaultIfEmpty().Max(
            width => (width.Value, width.Key)).Key;
        return Math.Min(usual, rows.Max(cells => Array.FindLastIndex(cells, cell => cell != "")) + 1);
    }

    private static bool HasSpacedNumbers(string line) =>
        line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is { Length: > 1 } words && Array.Exists(words, CsvNumbers.IsNumber);

    // A separator may split a title, as in "Export, 5 March 2026".
    private static bool IsTitle(string[] cells, int width)
    {
        var length = Array.FindLastIndex(cells, cell => cell != "") + 1;
        return length == 0 || (length < Math.Min(width, 3) && cells[0] != "" && !Array.Exists(cells, CsvNumbers.IsNumber));
    }

    private static HashSet<int> FindEmptyColumns(IEnumerable<string[]> firstRows, TextReader rest, char separator, int width)
    {
        var empty = Enumerable.Range(0, width).ToHashSet();
        foreach (var cells in firstRows)
            RemoveFilled(cells);
        while (empty.Count > 0 && rest.ReadLine() is { } line)
            RemoveFilled(CsvText.Cells(line, separator));
        return empty;

        void RemoveFilled(string[] cells) => empty.RemoveWhere(column => column < cells.Length && cells[column] != "");
    }

    private static double[] ParseNumbers(string[] cells) =>
    [
        .. cells.Select(cell => cell.Replace(',', '.')).Where(CsvNumbers.IsNumber)
            .Select(cell => double.Parse(cell, NumberStyles.Float, CultureInfo.InvariantCulture)),
    ];

    private static bool AreAscending(double[] numbers) => numbers.Zip(numbers.Skip(1)).All(pair => pair.First < pair.Second);

    // pandas numbers its columns, and may have dropped or reordered some.
    private static bool AreNames(double[] numbers) =>
        Array.TrueForAll(numbers, number => number >= 0 && double.IsInteger(number))
        && numbers.Distinct().Count() == numbers.Length
        && (AreAscending(numbers) || numbers.Max() - numbers.Min() <= 4 * numbers.Length);
}
