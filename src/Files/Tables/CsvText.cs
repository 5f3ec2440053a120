using CsvHelper;

namespace Starling.Files.Tables;

/// <summary>Text files of cells in rows. Quotes are as in RFC 4180, but one inside a cell that starts without one is text.</summary>
internal static partial class CsvText
{
    private const int MaxRowBytes = 1 << 26;

    /// <summary>Gets one row and its line, 1-based, and says whether to go on.</summary>
    public delegate bool RowVisitor(int line, Row row);

    /// <summary>The separators that are tried, in this order.</summary>
    public static IReadOnlyList<char> Separators { get; } = [',', ';', '\t', '|'];

    /// <summary>Opens a file as text and reads it.</summary>
    public static T Read<T>(string path, Func<TextReader, T> read) =>
        InputFile.Read(path, file => TextFile.Read(path, file, TextRules.Utf8, read));

    /// <summary>Returns the cells of a single line, or none if all are empty.</summary>
    /// <param name="checksQuotes">Whether a quoted cell that does not end with its quote gives no cells either.</param>
    public static string[] Cells(string line, char separator, bool checksQuotes = false)
    {
        using var reader = CsvReader.FromText(line, new() { Separator = separator, HasHeader = false, TrimWhitespace = true });
        var row = new Row(reader);
        if (!reader.Read() || row.IsEmpty || (checksQuotes && FindOpenQuote(reader) is not null))
            return [];
        return [.. Enumerable.Range(0, row.Count).Select(column => row[column].ToString())];
    }

    /// <summary>Visits the rows below the start of a table, except for empty ones. Returns whether a row has a single quote.</summary>
    /// <param name="text">The text, which has been read up to the end of the start's line.</param>
    /// <param name="rules">Those of a table of samples, or null. A prediction also gets the rows whose cells are all empty.</param>
    /// <exception cref="InputException">A quoted cell does not end with its quote.</exception>
    public static bool ForEachRow(string path, TextReader text, CsvStart start, RowVisitor visit, TableRules? rules = null)
    {
        var (isMalformed, hasSingleQuote) = (false, false);
        using var reader = CsvReader.Create(text, leaveOpen: true, options: new()
        {
            Separator = start.Separator,
            HasHeader = false,
            TrimWhitespace = true,
            TrackLineNumbers = true,
            MaxRecordSize = MaxRowBytes,
            OnMalformedRecord = _ => isMalformed = true,
        });
        var row = new Row(reader);
        while (ReadRow(path, reader, start))
        {
            var line = start.Line + (int)reader.LineNumber;
            if (isMalformed)
            {
                CheckQuotes(path, reader, line, rules?.Text.Run ?? RunOrigin.New);
                hasSingleQuote |= reader.RawRecord.Count((byte)'"') % 2 == 1;
                isMalformed = false;
            }

            if ((rules?.Use == TableUse.Prediction || !row.IsEmpty) && !visit(line, row))
                break;
        }

        return hasSingleQuote;
    }

    private static bool ReadRow(string path, CsvReader reader, CsvStart start)
    {
        try
        {
            return reader.Read();
        }
        catch (CsvFormatException e)
        {
            throw new InputException(
                $"{path}, line {start.Line + e.LineNumber}: the row exceeds {MaxRowBytes >> 20} MiB; check that its quotes are closed.");
        }
    }

    private static void CheckQuotes(string path, CsvReader reader, int line, RunOrigin origin)
    {
        if (FindOpenQuote(reader) is not { } column)
            return;
        var cells = Enumerable.Range(0, column + 1).Select(cell => reader.GetString(cell).ReplaceLineEndings("\n")).ToArray();
        line += cells[..^1].Sum(cell => cell.AsSpan().Count('\n'));
        var fault = $"{path}, line {line}: cell {column + 1} starts with a quote (\"), but does not end with the closing one; remove the "
            + "quote, or quote the whole cell and double the quotes in it.";
        if (cells[^1].TrimEnd().Contains('\n'))
            throw new InputException(origin.IsStored ? $"{fault} This run has lost the rows behind it, so it must be repeated." : fault);
        origin.Reject(fault);
    }

    // The reader reports only the first irregular quote of a row, which may be a harmless one.
    private static int? FindOpenQuote(CsvReader reader)
    {
        for (var column = 0; column < reader.FieldCount; column++)
        {
            if (reader.GetRawSpan(column).Trim(" \t"u8) is [(byte)'"', ..] cell && !QuotedCell().IsMatch(Encoding.UTF8.GetString(cell)))
                return column;
        }

        return null;
    }

    [GeneratedRegex("""\A"(?>[^"]+|"")*"\z""")]
    private static partial Regex QuotedCell();

    /// <summary>The current row of a reader.</summary>
    public sealed class Row(CsvReader reader)
    {
        private char[] _cell = [];

        /// <summary>Number of cells.</summary>
        public int Count => reader.FieldCount;

        /// <summary>Whether all cells are empty.</summary>
        public bool IsEmpty
        {
            get
            {
                var column = 0;
                while (column < Count && this[column].IsEmpty)
                    column++;
                return column == Count;
            }
        }

        /// <summary>A cell without quotes and outer spaces. It is valid until the next cell is read.</summary>
        public ReadOnlySpan<char> this[int column]
        {
            get
            {
                var bytes = reader.GetSpan(column);
                if (_cell.Length < bytes.Length)
                    _cell = new char[2 * bytes.Length];
                return _cell.AsSpan(0, Encoding.UTF8.GetChars(bytes, _cell)).Trim();
            }
        }

        /// <summary>Reads a number without a comma, finite in float32; faster than .NET, with a bit-identical result.</summary>
        /// <returns>False for everything else, also for some numbers.</returns>
        public bool TryRead(int column, out double value) =>
            reader.TryParse(column, out value) && float.IsFinite((float)value) && !reader.GetSpan(column).Contains((byte)',');
    }
}
