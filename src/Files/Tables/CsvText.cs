using nietras.SeparatedValues;

namespace Starling.Files.Tables;

/// <summary>Text files of cells in rows: quotes as in RFC 4180, and the separators that spreadsheets write.</summary>
internal static class CsvText
{
    /// <summary>The separators that are tried, in this order.</summary>
    internal static IReadOnlyList<char> Separators { get; } = [',', ';', '\t', '|'];

    /// <summary>Reads a table of numbers without names of columns: cells separated as in other tables, or by spaces. Lines above the first
    /// number, empty ones, and what stands behind a <c>#</c> of its own are left out.</summary>
    /// <param name="path">The file.</param>
    /// <exception cref="InputException">The file is missing, damaged or no text, or has decimal commas beside decimal points.</exception>
    public static IReadOnlyList<NumberRow> ReadNumbers(string path) => Read<IReadOnlyList<NumberRow>>(path, text =>
    {
        var (all, rows) = (text.ReadToEnd(), new List<NumberRow>());
        var separator = SeparatorOfNumbers(all);
        var numbers = new CsvNumbers(separator);
        ForEachRow(new StringReader(all), separator, (line, row) =>
        {
            string[] cells = [.. row.Cells().SelectMany(Words).TakeWhile(cell => cell != "#")];
            var values = Array.ConvertAll(cells, cell => numbers.ReadOrFlag(cell, line, out var value) is null ? value : double.NaN);
            if (cells.Length > 0 && (rows.Count > 0 || !Array.TrueForAll(values, double.IsNaN)))
                rows.Add(new(line, cells, values));
            return true;
        });
        if (numbers.Fault is { } fault)
            throw new InputException($"{path}: {fault}");

        // Behind the last column there may be a separator in every row.
        var width = rows.Count == 0 ? 0 : rows.Max(row => Array.FindLastIndex(row.Cells, cell => cell.Length > 0)) + 1;
        return [.. rows.Select(row => row.Cells.Length <= width ? row : new(row.Line, row.Cells[..width], row.Values[..width]))];
    });

    /// <summary>Opens a file as text and reads it.</summary>
    internal static T Read<T>(string path, Func<TextReader, T> read) =>
        InputFile.Read(path, file => TextFile.Read(path, file, TextRules.Utf8, read));

    /// <summary>The cells of a single line.</summary>
    internal static string[] Cells(string line, char separator)
    {
        string[] cells = [];
        ForEachRow(new StringReader(line), separator, (_, row) =>
        {
            cells = row.Cells();
            return false;
        });
        return cells;
    }

    /// <summary>Visits rows until told to stop; rows without anything in their cells are left out.</summary>
    /// <param name="text">The text.</param>
    /// <param name="separator">What stands between cells.</param>
    /// <param name="visit">Gets the line, 1-based, and the row; says whether to go on.</param>
    /// <param name="keepsEmptyRows">Whether rows of empty cells are visited too. Blank lines never are.</param>
    internal static void ForEachRow(TextReader text, char separator, RowVisitor visit, bool keepsEmptyRows = false)
    {
        using var reader = Sep.New(separator).Reader(options => options with
        {
            HasHeader = false,
            Unescape = true,
            Trim = SepTrim.All,
            DisableColCountCheck = true,
            CultureInfo = CultureInfo.InvariantCulture,
        }).From(text);
        var isFirst = true;
        foreach (var row in reader)
        {
            // Without a header, Sep gives the first row the number of the line behind it.
            var line = isFirst ? 1 : row.LineNumberFrom;
            isFirst = false;
            if (keepsEmptyRows ? row.ColCount == 1 && row.Span.IsWhiteSpace() : IsEmpty(row))
                continue;
            if (!visit(line, new Row(row)))
                return;
        }
    }

    private static bool IsEmpty(SepReader.Row row)
    {
        for (var i = 0; i < row.ColCount; i++)
        {
            if (!row[i].Span.Trim().IsEmpty)
                return false;
        }

        return true;
    }

    // Commas last: where there is another separator, they are decimal ones.
    private static char SeparatorOfNumbers(string text)
    {
        var first = text.AsSpan();
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (line.TrimStart().StartsWith('#') || !line.ContainsAnyInRange('0', '9'))
                continue;
            first = line;
            break;
        }

        return first.Contains(';') ? ';' : first.Contains('|') ? '|' : first.Contains('\t') ? '\t' : ',';
    }

    private static string[] Words(string cell) =>
        cell.Length == 0 ? [cell] : cell.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The cells of one row.</summary>
    internal static string[] Cells(this Row row)
    {
        var cells = new string[row.Count];
        for (var i = 0; i < cells.Length; i++)
            cells[i] = row[i].ToString();
        return cells;
    }

    /// <summary>Gets one row; says whether to go on.</summary>
    internal delegate bool RowVisitor(int line, Row row);

    /// <summary>One row.</summary>
    internal readonly ref struct Row(SepReader.Row row)
    {
        private readonly SepReader.Row _row = row;

        /// <summary>Number of cells.</summary>
        public int Count => _row.ColCount;

        /// <summary>Whether all cells are empty.</summary>
        public bool IsEmpty => IsEmpty(_row);

        /// <summary>A cell without quotes and outer spaces.</summary>
        public ReadOnlySpan<char> this[int column] => _row[column].Span.Trim();

        /// <summary>Reads a number without a comma, finite in float32; twice as fast as .NET, and to the same bits.</summary>
        /// <returns>False for everything else, also for some numbers.</returns>
        public bool TryRead(int column, out double value)
        {
            var cell = _row[column];
            value = cell.TryParse(out double number) ? number : double.NaN;
            return float.IsFinite((float)value) && !cell.Span.Contains(',');
        }
    }
}

/// <summary>A row of a table of numbers.</summary>
/// <param name="Line">Its line, 1-based.</param>
/// <param name="Cells">What stands in its cells.</param>
/// <param name="Values">The numbers; NaN where a cell holds none.</param>
internal sealed record NumberRow(int Line, string[] Cells, double[] Values);
