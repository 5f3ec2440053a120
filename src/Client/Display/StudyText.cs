namespace Starling.Client.Display;

/// <summary>Prints the result of a study or a sweep. Files and pipes get the text of table.txt.</summary>
internal static class StudyText
{
    public static void Write(Terminal terminal, StudyTable table)
    {
        var text = table.ToString();
        if (terminal.IsInteractive)
            terminal.TryDisplay(() => text = Render(table, terminal.Screen.Width));
        terminal.Out.Write(text);
    }

    /// <summary>Returns the parts of the main table.</summary>
    /// <param name="isBrief">Whether to leave out secondary rows and columns, so that it takes fewer lines.</param>
    public static IEnumerable<IEnumerable<string>> RenderMain(StudyTable table, int width, bool isBrief) =>
        from part in table.Layout.ListShown(isBrief)
        let title = part.Title == "" ? [] : LineWrapping.WrapProse(part.Title, width, indent: 2)
        select title.Concat(TableLayout.Render(part.Columns, width));

    private static string Render(StudyTable table, int width)
    {
        IEnumerable<string>[] parts =
        [
            .. RenderMain(table, width, isBrief: false),
            TableText.WrapNotes(table.Layout.Legend, width),
            .. table.OtherMetrics.Tables.Select(other => TableLayout.Render(other, width)),
        ];
        return TableText.AppendNotes(parts, table, width);
    }
}
