namespace Starling.Client.Display;

/// <summary>
/// Prints all that follows the runs of a study. A terminal ends with the main table and the notes, so that neither scrolls away. A pipe
/// gets the text of table.txt, then the directory, and the warnings last.
/// </summary>
/// <param name="warnings">The findings that are not stored in the table. They go to standard error.</param>
internal sealed class StudyEnding(Terminal terminal, StudyTable table, IReadOnlyList<string> warnings)
{
    // The blank line above the notes, and the shell's prompt.
    private const int ReservedLines = 2;

    /// <summary>Whether the directory has the tables, so that a terminal may leave out their secondary parts.</summary>
    public bool IsSaved { get; init; } = true;

    /// <summary>Prints where the files are, starting with a blank line.</summary>
    public Action? WriteLocation { get; init; }

    private int Width => terminal.Screen.Width;

    public static void WriteWarnings(Terminal terminal, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
            terminal.Error.WriteLine($"warning: {warning}");
    }

    public void Write()
    {
        if (!terminal.IsInteractive || !IsSaved || !terminal.TryDisplay(WriteScreen))
        {
            StudyText.Write(terminal, table);
            WriteLocation?.Invoke();
            WriteWarnings(terminal, warnings);
        }
    }

    private void WriteScreen()
    {
        var whole = RenderTable(isBrief: false);
        var shown = Fits(whole) ? whole : RenderTable(isBrief: true);
        var endsWithNotes = Fits(shown);
        terminal.Out.Write(RenderPreface(isShortened: shown != whole));
        if (!endsWithNotes)
            WriteNotes();
        WriteLocation?.Invoke();
        terminal.Out.Write($"\n{shown}");
        if (endsWithNotes)
            WriteNotes();
    }

    private bool Fits(string text)
    {
        var notes = TableText.WrapNotes([.. table.Notes, .. warnings.Select(warning => $"warning: {warning}")], Width);
        return text.Count(letter => letter == '\n') + notes.Count() + ReservedLines <= terminal.Screen.ReadSize().Height;
    }

    private void WriteNotes()
    {
        if (table.Notes.Count + warnings.Count > 0)
            terminal.Out.Write('\n');
        foreach (var line in TableText.WrapNotes(table.Notes, Width))
            terminal.Out.Write($"{line}\n");
        WriteWarnings(terminal, warnings);
    }

    private string RenderTable(bool isBrief)
    {
        var text = TableText.JoinParagraphs(StudyText.RenderMain(table, Width, isBrief));

        // The caption may have scrolled away.
        return table.Layout.MeasureLine is { } measure ? $"{measure}\n{text}" : text;
    }

    private string RenderPreface(bool isShortened)
    {
        var others = table.OtherMetrics;
        List<string> omitted = [];
        if (isShortened)
            omitted.Add("the full table");
        if (others.Tables.Except(others.SiteTables).Any())
            omitted.Add("other metrics");
        var remainder = omitted.Count > 0 ? $" For {RunInput.JoinLabels(omitted)}, see table.txt." : "";
        return TableText.JoinParagraphs(
        [
            LineWrapping.WrapProse(table.Caption + remainder, Width, indent: 0),
            .. others.SiteTables.Select(sites => TableLayout.Render(sites, Width)),
        ]);
    }
}
