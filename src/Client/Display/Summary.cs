namespace Starling.Client.Display;

/// <summary>What is written when a run is finished.</summary>
internal static class Summary
{
    // Every warning is shown, and advice fills the list up to this length. The report has all findings.
    private const int MaxWithAdvice = 3;
    private const int TaskMetrics = 3;
    private const int MetricsPerRow = 4;

    /// <param name="visible">The notes of the set-up that are still on the screen, and are not repeated.</param>
    public static void Write(Terminal terminal, RunEnd end, RunProgress progress, params IReadOnlyList<string> visible)
    {
        WriteResults(terminal, end, progress);
        var remark = WriteFindings(terminal, end, visible);
        if (PrivacyRows.Guarantee(end.Privacy) is { } guarantee)
            terminal.Out.WriteLine($"privacy:       {guarantee}");
        if (end.Best is var (column, round, value))
            terminal.Out.WriteLine($"best model:    round {round}, {column} {NumberFormat.Number(value)}, in {RunFolder.BestModelName}");
        if (end.Directory is { } directory)
            terminal.Out.WritePath("run directory: ", directory);
        terminal.Out.WriteValue("final hash:    ", end.FinalHash);
        if (remark != "")
            terminal.Out.WriteLine($"note:          {remark}");
    }

    // The measure comes first. If it scores other models than the global one, that model gets its own table.
    private static void WriteResults(Terminal terminal, RunEnd end, RunProgress progress)
    {
        var standing = progress.Standing;
        if (standing.ScoresSiteModels)
            terminal.Out.WriteLine("The sites' own models:");
        else if (standing is { HasNodes: true, ScoresOwnModels: false })
            terminal.Out.WriteLine($"The {standing.GlobalModelName}:");
        var links = progress.Cost.ListLinks(progress.Plan.IsDecentralised);
        WriteTable(terminal,
        [
            ("rounds", $"{progress.Round}"),
            .. ListMeasureCells(progress),
            .. standing.ScoresOwnModels ? [] : ListGlobalCells(standing),
            .. links.Select(link => (link.Name, NumberFormat.Bytes((long)link.Bytes.Total))),
            ("time", NumberFormat.Duration(end.WallSeconds)),
        ]);
        WriteMetrics(terminal, standing.ListOfOwnModels());
        if (standing.OmitsGlobalModel)
            return;
        if (standing.ScoresOwnModels)
        {
            terminal.Out.WriteLine($"The {standing.GlobalModelName}:");
            WriteTable(terminal, [.. ListGlobalCells(standing)]);
        }

        WriteMetrics(terminal, standing.ListRequested());
    }

    private static IEnumerable<(string Title, string Value)> ListMeasureCells(RunProgress progress)
    {
        if (progress.Standing.Measure is not { } measure)
            yield break;
        yield return CreateCell(measure, progress.Standing.FindLast(measure));
        if (!Estimates.Cover(progress.Plan.EstimatedColumns, measure.Column))
            yield return ("best", CreateCell(measure, progress.Standing.FindBest(measure)).Value);
    }

    private static IEnumerable<(string Title, string Value)> ListGlobalCells(RunStanding standing) =>
    [
        .. standing.ListGlobalAccuracy().Select(metric => CreateCell(metric.Measure, metric.Value)),
        .. standing.ListTaskMetrics().Take(TaskMetrics).Select(metric => (metric.Name, NumberFormat.Number(metric.Value))),
        .. from loss in new[] { Measure.TrainLoss, Measure.TestLoss }
           where loss != standing.Measure
           select CreateCell(loss, standing.FindLast(loss)),
    ];

    private static (string Title, string Value) CreateCell(Measure metric, double? value)
    {
        var title = metric == Measure.TrainLoss ? "train loss" : metric.Title;
        var text = value is { } known ? metric.FormatValue(known) : NumberFormat.Missing;
        return (title, text);
    }

    private static void WriteMetrics(Terminal terminal, IEnumerable<(Measure Measure, double Value)> metrics)
    {
        foreach (var row in metrics.Select(metric => CreateCell(metric.Measure, metric.Value)).Chunk(MetricsPerRow))
            WriteTable(terminal, row);
    }

    private static void WriteTable(Terminal terminal, (string Title, string Value)[] cells) =>
        Tables.Write(terminal, [.. cells.Select(cell => cell.Title)], [cells.Select(cell => cell.Value)]);

    // A server's remark repeats some findings. Returns the rest of it.
    private static string WriteFindings(Terminal terminal, RunEnd end, IReadOnlyList<string> visible)
    {
        var remark = end.Remark ?? "";
        var warnings = end.Findings.Count(finding => finding.Severity != Severities.Advice);
        var directory = end.Directory is null ? RunFolder.Placeholder : terminal.Out.QuotePath(end.Directory);
        foreach (var finding in end.Findings.Take(Math.Max(warnings, MaxWithAdvice)))
        {
            if (!visible.Contains(finding.Text))
                terminal.Out.WriteLine($"- {finding.Text.Replace(RunFolder.Placeholder, directory, StringComparison.Ordinal)}");
            remark = remark.Replace(finding.Text, "", StringComparison.Ordinal).Trim();
        }

        if (end.Findings.Any(finding => !visible.Contains(finding.Text)))
            terminal.Out.WriteLine();
        return remark;
    }
}
