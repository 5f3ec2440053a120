namespace Starling.Client.Display;

/// <summary>
/// Prints all that follows the runs of a study. A terminal ends with the main table and the most serious finding, so that neither scrolls
/// away. A pipe gets the text of table.txt, then the directory, and the warnings last.
/// </summary>
/// <param name="warnings">The findings that are not stored in the table. They go to standard error.</param>
internal sealed class StudyEnding(Terminal terminal, IStudyTable table, IReadOnlyList<string> warnings)
{
    // The blank line above the finding, and the shell's prompt.
    private const int ReservedLines = 2;

    /// <summary>Says where to find what a terminal leaves out. With null, it shows everything, in the order of a pipe.</summary>
    public string? Remainder { get; init; } = "see table.txt";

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
        if (terminal.IsInteractive && Remainder is not null && terminal.TryDisplay(WriteScreen))
            return;
        StudyText.Write(terminal, table, Remainder);
        WriteLocation?.Invoke();
        WriteWarnings(terminal, warnings);
    }

    private void WriteScreen()
    {
        var (lastNotes, lastWarnings) = SelectFinding();
        var finding = StudyText.WrapNotes([.. lastNotes, .. lastWarnings.Select(warning => $"warning: {warning}")], Width).ToArray();
        var whole = RenderTable(isBrief: false);
        var fits = whole.Count(letter => letter == '\n') + finding.Length + ReservedLines <= terminal.Screen.ReadSize().Height;
        var shown = fits ? whole : RenderTable(isBrief: true);
        var preface = RenderPreface(lastNotes, isShortened: shown != whole);

        WriteWarnings(terminal, warnings.Except(lastWarnings));
        terminal.Out.Write(preface);
        WriteLocation?.Invoke();
        terminal.Out.Write($"\n{shown}");
        if (finding.Length > 0)
            terminal.Out.Write('\n');
        Array.ForEach(lastNotes, terminal.Out.WriteLine);
        WriteWarnings(terminal, lastWarnings);
    }

    // Returns at most one note or one warning. Any doubt about the table is more serious than a further result.
    private (string[] Notes, string[] Warnings) SelectFinding()
    {
        var note = table.RankedNotes.Where(one => one.Rank != NoteRank.Detail).MinBy(one => (one.Rank == NoteRank.Result, one.Rank));
        if (warnings.Count > 0 && terminal.IsErrorInteractive && note is not { Rank: < NoteRank.Result })
            return ([], [warnings[0]]);
        return (note is null ? [] : [note.Text], []);
    }

    private string RenderTable(bool isBrief)
    {
        var text = StudyText.JoinParagraphs(StudyText.RenderMain(table, Width, isBrief));
        if (table is not SweepTable { Sweep.Measure: var measure })
            return text;

        // No heading of a sweep names the metric, and the caption may have scrolled away.
        return $"{measure.Title}{(measure.IsShare ? " in %" : "")}\n{text}";
    }

    private string RenderPreface(string[] lastNotes, bool isShortened)
    {
        var others = new OtherMetrics(table.Results);
        List<string> omitted = [];
        if (isShortened)
            omitted.Add("the full table");
        if (others.Tables.Except(others.SiteTables).Any())
            omitted.Add("other metrics");
        if (StudyNote.DescribeOthers(table.RankedNotes) is { } count)
            omitted.Add(count);

        List<string> notes = [.. StudyNote.SelectLeading(table.RankedNotes).Except(lastNotes)];
        if (omitted.Count > 0)
            notes.Add($"For {RunInput.JoinLabels(omitted)}, {Remainder}.");
        return StudyText.JoinParagraphs(
        [
            StudyText.WrapNotes(notes, Width),
            LineWrapping.WrapProse(table.Caption, Width, indent: 0),
            .. others.SiteTables.Select(sites => StudyText.RenderOther(sites, Width)),
        ]);
    }
}
