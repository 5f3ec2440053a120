namespace Starling.Files.Tables;

/// <summary>The line of a table that names the columns. There may be others above it: a title, or <c>sep=;</c>.</summary>
/// <param name="Line">The line, 1-based.</param>
/// <param name="Separator">What stands between cells.</param>
/// <param name="Columns">All columns; some may have no name.</param>
internal sealed partial record CsvStart(int Line, char Separator, string[] Columns)
{
    private const int Searched = 20;
    private readonly bool _areNamed = !Array.Exists(Columns, IsUnnamed);

    /// <summary>What a person should know of lines above; null: there are none but empty ones.</summary>
    public string? Above { get; init; }

    /// <summary>Whether the line names the columns. If not, the first row follows it, and the names are positions.</summary>
    public bool HasHeader { get; init; } = true;

    /// <summary>For a table without a header, whether its only column contains numbers that are separated by spaces.</summary>
    public bool HasSpacedNumbers { get; init; }

    /// <summary>For a table without a header, the columns that are empty in all rows.</summary>
    public HashSet<int> EmptyColumns { get; init; } = [];

    /// <summary>The names before <see cref="RenameRepeated"/>.</summary>
    public string[] WrittenColumns { get => field ?? Columns; private init; }

    /// <summary>The columns that may have values without having a name.</summary>
    public IReadOnlySet<int>? Ignored { get; init; }

    /// <summary>Reads up to the first line that has a column of one of these names, or the first line of all where none has.</summary>
    /// <returns>Null: the text is empty.</returns>
    public static CsvStart? Find(TextReader text, IReadOnlyList<string> names)
    {
        CsvStart? first = null;
        for (var line = 1; line <= Searched && text.ReadLine() is { } content; line++)
        {
            if (content.AsSpan().Trim().IsEmpty)
                continue;
            var start = Split(line, content, names);
            var isFirst = first is null;
            first ??= start;

            // Names below the first line are no numbers: else a row of data might be taken for them.
            if (start.HasAny(names) && (isFirst || !Array.Exists(start.Columns, CsvNumbers.IsNumber)))
                return isFirst ? start : start with { Above = Describe(first.Line, line - 1) };
        }

        return first;
    }

    public CsvStart RenameRepeated() => this with { WrittenColumns = Columns, Columns = RepeatedNames.MakeUnique(Columns) };

    /// <summary>Whether a column has no name: what programs write above an index, or nothing.</summary>
    public bool IsUnnamed(int column) => IsUnnamed(Columns[column]);

    /// <summary>What is wrong with the number of a row's cells, or null: cells without a name must be empty.</summary>
    public string? FaultOf(CsvText.Row row)
    {
        if (_areNamed && row.Count == Columns.Length)
            return null;
        for (var column = 0; column < Math.Max(row.Count, Columns.Length); column++)
        {
            var isNamed = column < Columns.Length && !IsUnnamed(column);
            var isEmpty = column >= row.Count || row[column].IsEmpty;
            if (column < Columns.Length && !isNamed && !isEmpty)
            {
                if (Ignored?.Contains(column) == true)
                    continue;
                return Unnamed(column);
            }

            if (isNamed ? column >= row.Count : !isEmpty)
                return $"the row has {row.Count} cells, but the {(HasHeader ? "header" : "table")} has {Columns.Length}";
        }

        return null;
    }

    private static string Describe(int from, int to) => from == to
        ? $"line {from} is not a header and was skipped"
        : $"lines {from} to {to} are not a header and were skipped";

    private static CsvStart Split(int line, string content, IReadOnlyList<string> names)
    {
        CsvStart? best = null;
        foreach (var separator in CsvText.Separators)
        {
            var start = new CsvStart(line, separator, CsvText.Cells(content, separator));
            if (start.HasAny(names))
                return start;
            best = start.Columns.Length > best?.Columns.Length ? start : best ?? start;
        }

        return best!;
    }

    private bool HasAny(IReadOnlyList<string> names) => names.Any(name => Names.Find(Columns, name) >= 0);

    private string Unnamed(int column) =>
        $"column {column + 1} {(Columns[column].Length == 0 ? "has no name" : $"is called '{Columns[column]}'")} but contains values, so "
        + "it is probably an index; remove it (pandas: to_csv(path, index=False); R: row.names=FALSE), "
        + (Ignored is null ? "" : $"set data.ignore_columns: [\"{Columns[column]}\"], ") + "or give it a name to use it";

    // What pandas and R write before the first column, and what pandas makes of it when it reads it back.
    public static bool IsUnnamed(string name) => name.Length == 0 || UnnamedColumn().IsMatch(name);

    [GeneratedRegex(@"^Unnamed: \d+$", RegexOptions.CultureInvariant)]
    private static partial Regex UnnamedColumn();
}
