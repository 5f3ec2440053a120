namespace Starling.Client.Display;

/// <summary>Prints the result of a study or a sweep. Files and pipes get the text of table.txt.</summary>
internal static class StudyText
{
    private const int VerdictColumn = 3;

    public static void Write(Terminal terminal, IStudyTable table)
    {
        var text = table.ToString();
        if (terminal.IsInteractive)
            terminal.TryDisplay(() => text = Render(table, terminal.Screen.Width));
        terminal.Out.Write(text);
    }

    /// <summary>Returns the parts of the main table.</summary>
    /// <param name="isBrief">Whether to leave out secondary rows and columns, so that it takes fewer lines.</param>
    public static IEnumerable<IEnumerable<string>> RenderMain(IStudyTable table, int width, bool isBrief)
    {
        if (table is SweepTable sweep)
            return RenderSweep(isBrief ? sweep.ListBriefBlocks() : sweep.ShownBlocks, width);
        return [RenderStudy((StudyTable)table, width, isBrief)];
    }

    private static string Render(IStudyTable table, int width)
    {
        IEnumerable<string>[] parts =
        [
            .. RenderMain(table, width, isBrief: false),
            table is StudyTable study ? TableText.WrapNotes(DescribeNumberedArms([.. study.Comparison.Arms]), width) : [],
            .. new OtherMetrics(table.Results).Tables.Select(other => TableLayout.Render(other, width)),
        ];
        return TableText.AppendNotes(parts, table, width);
    }

    private static IEnumerable<string> DescribeNumberedArms(Arm[] arms)
    {
        var keys = Array.ConvertAll(arms, arm => arm.Keys);
        if (!ExperimentLabels.AreNumbered(keys))
            return [];
        return from pair in arms.Zip(Namesakes.DescribeChanges(keys))
               where pair.Second is not null
               select $"{Escapes.OneLine(pair.First.Name)}: {pair.Second}";
    }

    private static List<string> RenderStudy(StudyTable table, int width, bool isBrief)
    {
        var columns = table.FillColumns(marksBounds: true)
            .Select((column, i) => isBrief && i > VerdictColumn ? column with { Overflow = Overflow.Drop } : column);
        return TableLayout.Render(columns, width);
    }

    private static IEnumerable<IEnumerable<string>> RenderSweep(IEnumerable<SweepBlock> blocks, int width)
    {
        foreach (var block in blocks.Select(block => block.GroupByKind()))
        {
            var names = CreateColumn(block, row => row.IsDetail ? $"  {row.Name}" : row.Name);
            var values = block.Head[0].Cells.Select((_, i) => CreateColumn(block, row => row.Cells[i]) with { AlignsRight = true });
            var title = block.Title == "" ? [] : LineWrapping.WrapProse(block.Title, width, indent: 2);
            yield return title.Concat(TableLayout.Render(values.Prepend(names), width));
        }
    }

    private static TableColumn CreateColumn(SweepBlock block, Func<SweepRow, string> selectCell) =>
        new(string.Join('\n', block.Head.Select(selectCell)), [.. block.Rows.Select(selectCell)]);
}
