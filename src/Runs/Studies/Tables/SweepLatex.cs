namespace Starling.Runs.Studies.Tables;

/// <summary>Writes the table of a sweep as LaTeX, and arranges it to fit the width of a page.</summary>
internal static class SweepLatex
{
    public const string Preamble = @"% \usepackage{booktabs}";

    // In characters. At 10 points, 100 of them take about 170 mm.
    private const int MaxWidth = 100, ColumnGap = 3;

    /// <summary>Transposes a table that is too wide if that makes it narrower. Columns that still do not fit continue below.</summary>
    public static IReadOnlyList<SweepBlock> FitToPage(IReadOnlyList<SweepBlock> blocks)
    {
        SweepBlock[] upright = [.. blocks.Select(block => block.GroupByKind())];
        if (MeasureWidth(upright) <= MaxWidth)
            return upright;
        SweepBlock[] transposed = [.. blocks.Select(Transpose)];
        var narrower = MeasureWidth(transposed) < MeasureWidth(upright) ? transposed : upright;
        for (var columns = Math.Min(CountColumns(narrower), MaxWidth / ColumnGap); ; columns--)
        {
            SweepBlock[] parts = [.. narrower.SelectMany(block => Split(block, columns))];
            if (columns == 1 || MeasureWidth(parts) <= MaxWidth)
                return parts;
        }
    }

    public static string Write(IReadOnlyList<SweepBlock> blocks)
    {
        var columns = CountColumns(blocks);
        return WriteTabular(columns, [string.Join("\n\\midrule\n", blocks.Select(block => WriteBlock(block, columns)))]);
    }

    /// <param name="columns">The number of right-aligned columns, which follow that of the names.</param>
    public static string WriteTabular(int columns, IEnumerable<string> lines) =>
        string.Join('\n', [$@"\begin{{tabular}}{{l{new string('r', columns)}}}", @"\toprule", .. lines, @"\bottomrule", @"\end{tabular}"]);

    private static string WriteBlock(SweepBlock block, int columns)
    {
        string[] title = block.Title == "" ? [] : [$@"\multicolumn{{{columns + 1}}}{{l}}{{\textbf{{{Escapes.Latex(block.Title)}}}}} \\"];
        return string.Join('\n', [.. title, .. block.Head.Select(WriteRow), @"\midrule", .. block.Rows.Select(WriteRow)]);
    }

    private static string WriteRow(SweepRow row)
    {
        List<string> cells = [Escapes.Latex(row.Name)];
        var rules = "";
        foreach (var (text, start, count) in row.ListSpans())
        {
            var cell = row.Bold.Contains(start) ? $@"\textbf{{{Escapes.Latex(text)}}}" : Escapes.Latex(text);
            cells.Add(count == 1 ? cell : $@"\multicolumn{{{count}}}{{c}}{{{cell}}}");
            if (count > 1)
                rules += $@" \cmidrule(l){{{start + 2}-{start + count + 1}}}";
        }

        return $@"{string.Join(" & ", cells)} \\{rules}";
    }

    private static int CountColumns(IReadOnlyList<SweepBlock> blocks) => blocks.Max(block => block.Head[0].Cells.Count);

    private static int MeasureWidth(IReadOnlyList<SweepBlock> blocks) => blocks.SelectMany(block => block.Head.Concat(block.Rows))
        .SelectMany(row => row.MeasureCells().Prepend(row.Name.Length).Index())
        .GroupBy(cell => cell.Index).Sum(column => ColumnGap + column.Max(cell => cell.Item));

    private static SweepBlock Transpose(SweepBlock block)
    {
        var rows = block.Head[0].Cells.Select((value, i) => new SweepRow(value, [.. block.Rows.Select(column => column.Cells[i])])
        {
            Bold = [.. block.Rows.Index().Where(column => column.Item.Bold.Contains(i)).Select(column => column.Index)],
        });
        return new(block.Title, [new(block.Head[0].Name, [.. block.Rows.Select(column => column.Name)])], [.. rows]);
    }

    private static IEnumerable<SweepBlock> Split(SweepBlock block, int columns)
    {
        for (var start = 0; start < block.Head[0].Cells.Count; start += columns)
            yield return block.SliceColumns(start, columns);
    }
}
