namespace Starling.Client.Terminals;

/// <summary>Fits a table to a width without breaking an ID, a path or a number. The first column names the rows.</summary>
internal sealed class TableLayout
{
    private const string Gap = "  ";

    private readonly int _width;
    private readonly List<TableColumn> _below = [];
    private List<TableColumn> _columns;

    private TableLayout(IEnumerable<TableColumn> columns, int width)
    {
        _width = width;
        _columns = [.. columns.Select(column => column with { Cells = [.. column.Cells.Select(CleanCell)] })];
    }

    /// <summary>Returns the lines of the table. Only a cell that is too long by itself exceeds the width.</summary>
    public static List<string> Render(IEnumerable<TableColumn> columns, int width)
    {
        var layout = new TableLayout(columns, width);
        layout.Shrink();
        return layout.RenderParts();
    }

    private static string CleanCell(string cell) => PlainText.Escape(cell.ReplaceLineEndings(", ").Replace('\t', ' '));

    private static int MeasureWidth(IEnumerable<TableColumn> columns) =>
        columns.Sum(column => column.MeasureWidth() + Gap.Length) - Gap.Length;

    private bool Fits(IEnumerable<TableColumn> columns) => MeasureWidth(columns) <= _width;

    private void Shrink()
    {
        _below.AddRange(RemoveUntilFitting(column => column.Overflow is Overflow.Below or Overflow.BelowUnbroken));
        RemoveUntilFitting(column => column.Overflow == Overflow.Drop);
        if (!Fits(_columns))
            _columns = _columns.ConvertAll(WrapHeading);
        _below.InsertRange(0, RemoveUntilFitting(column => column.MeasureWidth() + Gap.Length > _width));
    }

    // Columns go from the right.
    private List<TableColumn> RemoveUntilFitting(Predicate<TableColumn> canGo)
    {
        var removed = new List<TableColumn>();
        while (!Fits(_columns) && _columns.FindLastIndex(canGo) is > 0 and var index)
        {
            removed.Insert(0, _columns[index]);
            _columns.RemoveAt(index);
        }

        return removed;
    }

    private static TableColumn WrapHeading(TableColumn column)
    {
        if (column.Heading.Contains('\n'))
            return column;
        var width = column.Cells.Concat(column.Heading.Split(' ')).Max(TextLayout.MeasureText);
        return column with { Heading = string.Join('\n', LineWrapping.WrapProse(column.Heading, width + 1, indent: 0)) };
    }

    // Columns that still do not fit continue in further tables. Long names get their own lines if that saves a table.
    private List<string> RenderParts()
    {
        var names = _columns[0];
        var indent = new TableColumn("", [.. names.Cells.Select(_ => "")]);
        var parts = SplitColumns(names);
        var indented = SplitColumns(indent);
        var isStacked = !parts.TrueForAll(Fits) || (indented.Count < parts.Count && names.MeasureWidth() > _width / 3);
        if (isStacked)
            parts = indented;
        var lines = new List<string>();
        foreach (var part in parts)
        {
            if (lines.Count > 0)
                lines.Add("");
            lines.AddRange(RenderPart(part, isStacked ? names : null, part == parts[^1] ? _below : []));
        }

        return lines;
    }

    private List<List<TableColumn>> SplitColumns(TableColumn first)
    {
        List<List<TableColumn>> parts = [[first]];
        foreach (var column in _columns.Skip(1))
        {
            if (parts[^1].Count > 1 && !Fits([.. parts[^1], column]))
                parts.Add([first]);
            parts[^1].Add(column);
        }

        return parts;
    }

    private List<string> RenderPart(List<TableColumn> columns, TableColumn? stackedNames, List<TableColumn> below)
    {
        var widths = columns.ConvertAll(column => column.MeasureWidth());
        var headings = columns.ConvertAll(column => column.Heading.Split('\n'));
        var lines = LineWrapping.WrapProse(stackedNames?.Heading.Replace("\n", ", ") ?? "", _width, indent: 0);
        for (var line = headings.Max(heading => heading.Length); line > 0; line--)
            lines.Add(JoinCells(headings.Select(heading => heading.ElementAtOrDefault(^line) ?? "")));
        var rule = lines.Count;
        for (var row = 0; row < columns[0].Cells.Count; row++)
        {
            if (stackedNames is not null)
                lines.AddRange(LineWrapping.WrapProse(stackedNames.Cells[row], _width, indent: 0));
            lines.Add(JoinCells(columns.Select(column => column.Cells[row])));
            lines.AddRange(below.SelectMany(column => RenderBelow(column, row)));
        }

        lines.Insert(rule, new('─', Math.Min(_width, lines.Max(TextLayout.MeasureText))));
        return lines.FindAll(line => line != "");

        string JoinCells(IEnumerable<string> cells) =>
            string.Join(Gap, cells.Select((cell, i) => TextLayout.PadCell(cell, widths[i], columns[i].AlignsRight))).TrimEnd();
    }

    private List<string> RenderBelow(TableColumn column, int row)
    {
        var cell = column.Cells[row];
        if (cell == "")
            return [];
        var label = column.Heading == "" ? Gap : $"{Gap}{column.Heading.Replace('\n', ' ')}: ";
        if (column.Overflow == Overflow.BelowUnbroken && TextLayout.MeasureText(label + cell) > _width)
            return [label.TrimEnd(), Gap + Gap + cell];
        return LineWrapping.WrapProse(label + cell, _width, Gap.Length);
    }
}
