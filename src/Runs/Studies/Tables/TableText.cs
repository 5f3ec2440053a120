namespace Starling.Runs.Studies.Tables;

/// <summary>The layout that all tables of studies and sweeps share, in plain text and in Markdown.</summary>
internal static class TableText
{
    /// <summary>The width of the prose in table.txt.</summary>
    public const int ProseWidth = 79;

    /// <summary>The columns of a wider table in table.txt continue below it.</summary>
    public const int TableWidth = 100;

    /// <summary>Returns the lines of as many tables as it takes to fit a width. Each repeats the first column.</summary>
    public static IEnumerable<IEnumerable<string>> SplitToFit(IReadOnlyList<TableColumn> columns, int width)
    {
        List<List<TableColumn>> parts = [];
        foreach (var column in columns.Skip(1))
        {
            // A column without a heading belongs to the one before it.
            if (parts.Count == 0 || (column.Heading != "" && MeasureWidth(parts[^1].Append(column)) > width))
                parts.Add([columns[0]]);
            parts[^1].Add(column);
        }

        return parts.Select(AlignColumns);
    }

    /// <summary>Returns the headings, and then the cells of each row.</summary>
    public static string[][] ListRows(IReadOnlyList<TableColumn> columns) =>
    [
        [.. columns.Select(column => column.Heading)],
        .. columns[0].Cells.Select((_, row) => columns.Select(column => column.Cells[row]).ToArray()),
    ];

    /// <summary>Returns a table in Markdown, followed by a blank line.</summary>
    public static string WriteMarkdown(IReadOnlyList<TableColumn> columns)
    {
        var lines = ListRows(columns).Select(cells => $"| {string.Join(" | ", cells.Select(Escapes.Markdown))} |").ToList();
        lines.Insert(1, $"|{string.Concat(columns.Select(column => column.AlignsRight ? "--:|" : "---|"))}");
        return $"{string.Join('\n', lines)}\n\n";
    }

    public static IEnumerable<string> WrapNotes(IEnumerable<string> notes, int width) =>
        notes.SelectMany(note => LineWrapping.WrapProse(note, width, indent: 2));

    /// <summary>Joins the lines of some tables, the notes and the caption.</summary>
    public static string AppendNotes(IEnumerable<IEnumerable<string>> parts, StudyTable table, int width = ProseWidth) =>
        JoinParagraphs([.. parts, WrapNotes(table.Notes, width), LineWrapping.WrapProse(table.Caption, width, indent: 0)]);

    public static string JoinParagraphs(IEnumerable<IEnumerable<string>> paragraphs)
    {
        var texts = paragraphs.Select(lines => string.Join('\n', lines)).Where(text => text != "");
        return string.Join("\n\n", texts) + "\n";
    }

    private static IEnumerable<string> AlignColumns(List<TableColumn> columns)
    {
        var lines = TextLayout.Align(ListRows(columns), i => columns[i].AlignsRight);
        return [lines[0], new string('─', lines.Max(line => line.Length)), .. lines[1..]];
    }

    private static int MeasureWidth(IEnumerable<TableColumn> columns) =>
        columns.Sum(column => column.Cells.Append(column.Heading).Max(cell => cell.Length) + 2) - 2;
}
