namespace Starling.Client.Display;

/// <summary>Shows a run in a terminal: a progress bar, the time left, the latest metrics and a small curve.</summary>
internal sealed class LiveDisplay(Terminal terminal) : IRunDisplay
{
    private const int CurveWidth = 12;

    // On a screen that can redraw, findings stay below the progress bar until the summary shows them, so that it has each once.
    private volatile IReadOnlyList<string> _findings = [];
    private string[] _setupFindings = [];
    private StatusArea? _status;
    private volatile Snapshot? _latest;
    private volatile string? _waiting;

    public void Loading() => _status ??= new(terminal, Render, ReadFraction);

    public void Started(PlanView plan)
    {
        terminal.Out.WriteLine(plan with { Notes = [] });
        _setupFindings = RunFinding.ListTexts(plan.Findings);

        // Without redrawing, nothing stays below the progress bar. All notes are then printed before training, as in a pipe.
        if (!terminal.Screen.CanRedraw)
            _setupFindings = [.. _setupFindings.Except(plan.Notes)];
        _findings = _setupFindings;
        foreach (var note in plan.Notes.Except(_setupFindings))
            terminal.Out.WriteLine($"note: {note}");
        _latest = new(plan.DoneRounds, plan.Rounds, [], []);
        _status ??= new(terminal, Render, ReadFraction);
    }

    public void Finished(RoundRecord round, RunProgress progress)
    {
        _waiting = null;
        terminal.TryDisplay(() => _latest = TakeSnapshot(progress));
        if (progress.Warning is { } warning)
            terminal.Out.WriteLine($"warning: {warning}");
    }

    public void Observed(IReadOnlyList<string> observations) => _findings = [.. _setupFindings, .. observations];

    public void Waits(string why) => _waiting = why;

    public void Ended(RunEnd end, RunProgress progress)
    {
        _findings = [];
        Dispose();
        Summary.Write(terminal, end, progress);
    }

    public void Dispose()
    {
        _status?.Dispose();

        // A run that fails or is interrupted has no summary.
        foreach (var finding in _findings)
            terminal.Out.WriteLine($"- {finding}");
        _findings = [];
    }

    private static Snapshot TakeSnapshot(RunProgress progress)
    {
        var measured = progress.DescribeMetrics().Where(metric => !metric.EndsWith(NumberFormat.Missing, StringComparison.Ordinal));
        return new(
            progress.Round, progress.Plan.Rounds, [StatusLine.FormatTimeLeft(progress.Left), progress.Speed],
            [.. measured, Sparkline.Draw(progress.Standing.Curve, CurveWidth)]);
    }

    // A run that waits makes no progress, but the reason must still be printed.
    private double? ReadFraction() => _waiting is null && _latest is { } latest ? (double)latest.Round / latest.Rounds : null;

    private List<string> Render(int width)
    {
        if (_latest is not { } latest)
            return ["Loading the data and the model…"];
        var bar = StatusLine.DrawBar((double)latest.Round / latest.Rounds, width);
        List<string> lines = [StatusLine.Join(width, [bar, $"round {latest.Round}/{latest.Rounds}", .. latest.Times])];
        if (latest.Metrics.Length > 0)
            lines.Add(StatusLine.Join(width, latest.Metrics));
        if (_waiting is { } reason)
            lines.AddRange(LineWrapping.WrapProse(reason, width, indent: 2));
        if (terminal.Screen.CanRedraw)
            lines.AddRange(_findings.SelectMany(finding => LineWrapping.WrapProse($"- {finding}", width, indent: 2)));
        return lines;
    }

    // The status area reads this on another thread, while the run changes its RunProgress.
    private sealed record Snapshot(int Round, int Rounds, string?[] Times, string[] Metrics);
}
