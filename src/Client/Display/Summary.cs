namespace Starling.Client.Display;

/// <summary>What is written when a run is finished.</summary>
internal static class Summary
{
    // Every warning is shown, and advice fills the list up to this length. The report has all findings.
    private const int MaxWithAdvice = 3;
    private const int TaskMetrics = 3;
    private const int MetricsPerRow = 4;

    public static void Write(Terminal terminal, RunEnd end, RunProgress progress)
    {
        var taskMetrics = progress.TaskMetrics.AsEnumerable();
        if (progress.SiteModelMetrics.Any())
        {
            terminal.Out.WriteLine("The sites' own models:");
            WriteMetrics(terminal, progress.SiteModelMetrics);
            terminal.Out.WriteLine("The global model, without the sites' personal parts:");
            taskMetrics = taskMetrics.Where(metric => !metric.Name.StartsWith("personal_", StringComparison.Ordinal));
        }

        WriteMainTable(terminal, end, progress, [.. taskMetrics.Take(TaskMetrics)]);
        if (!progress.OmitsGlobalModel)
            WriteMetrics(terminal, progress.RequestedMetrics);
        var remark = WriteFindings(terminal, end);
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

    private static void WriteMainTable(Terminal terminal, RunEnd end, RunProgress progress, (string Name, double Value)[] metrics)
    {
        var links = progress.Cost.ListLinks(progress.Plan.IsDecentralised);
        (string Title, string Value)[] ofGlobalModel =
        [
            ("accuracy", NumberFormat.Percent(progress.Accuracy)),
            ("best", NumberFormat.Percent(progress.BestAccuracy)),
            .. metrics.Select(metric => (metric.Name, NumberFormat.Number(metric.Value))),
            ("train loss", NumberFormat.Number(progress.TrainLoss)),
            ("test loss", NumberFormat.Number(progress.TestLoss)),
        ];
        (string Title, string Value)[] cells =
        [
            ("rounds", $"{progress.Round}"),
            .. progress.ClientAccuracies.Select(one => (one.Measure.Title, NumberFormat.Percent(one.Value))),
            .. progress.OmitsGlobalModel ? [] : ofGlobalModel,
            .. links.Select(link => (link.Name, NumberFormat.Bytes((long)link.Bytes.Total))),
            ("time", NumberFormat.Duration(end.WallSeconds)),
        ];
        Tables.Write(terminal, [.. cells.Select(cell => cell.Title)], [cells.Select(cell => cell.Value)]);
    }

    private static void WriteMetrics(Terminal terminal, IEnumerable<(string Title, string Value)> metrics)
    {
        foreach (var row in metrics.Chunk(MetricsPerRow))
            Tables.Write(terminal, [.. row.Select(metric => metric.Title)], [row.Select(metric => metric.Value)]);
    }

    // A server's remark repeats some findings. Returns the rest of it.
    private static string WriteFindings(Terminal terminal, RunEnd end)
    {
        var remark = end.Remark ?? "";
        var warnings = end.Findings.Count(finding => finding.Severity != Severities.Advice);
        var directory = end.Directory is null ? RunFolder.Placeholder : terminal.Out.QuotePath(end.Directory);
        foreach (var finding in end.Findings.Take(Math.Max(warnings, MaxWithAdvice)))
        {
            terminal.Out.WriteLine($"- {finding.Text.Replace(RunFolder.Placeholder, directory, StringComparison.Ordinal)}");
            remark = remark.Replace(finding.Text, "", StringComparison.Ordinal).Trim();
        }

        if (end.Findings.Count > 0)
            terminal.Out.WriteLine();
        return remark;
    }
}
