namespace Starling.Client.Display;

/// <summary>The options that choose a display.</summary>
internal sealed class Displays
{
    private readonly Option<bool> _quiet = new("--quiet", "-q");
    private readonly Option<bool> _json = JsonLines.Option();

    /// <param name="result">What the command prints with --quiet.</param>
    public Displays(string result = "the run directory")
    {
        _quiet.Description = $"Print only {result}.";
        _json.Validators.Add(parsed =>
        {
            if (parsed.GetValue(_quiet) && parsed.GetValue(_json))
                parsed.AddError("--quiet and --json cannot be used together.");
        });
    }

    public Option[] All => [_quiet, _json];

    public bool IsJson(ParseResult parsed) => parsed.GetValue(_json);

    public bool IsQuiet(ParseResult parsed) => parsed.GetValue(_quiet);

    /// <summary>A display for one run: a progress bar only on a terminal.</summary>
    public IRunDisplay Create(ParseResult parsed, Terminal terminal) =>
        parsed.GetValue(_json) ? new JsonDisplay(terminal)
        : parsed.GetValue(_quiet) ? new QuietDisplay(terminal)
        : terminal.IsInteractive ? new LiveDisplay(terminal)
        : new PlainDisplay(terminal);
}

/// <summary>Plain lines, for logs and pipes: about a hundred per run, and always the last round.</summary>
internal sealed class PlainDisplay(Terminal terminal) : IRunDisplay
{
    private const int Lines = 100;

    // With the summary, this many lines of progress fill a screen.
    private const int VisibleLines = 12;

    public void Started(PlanView plan) => terminal.Out.WriteLine(plan);

    public void Finished(RoundRecord round, RunProgress progress)
    {
        var rounds = progress.Plan.Rounds;
        if (round.Round % Math.Max(1, rounds / Lines) == 0 || round.Round == rounds)
            terminal.Out.WriteLine($"round {round.Round}/{rounds}: {progress}");
        if (progress.Warning is { } warning)
            terminal.Out.WriteLine($"warning: {warning}");
    }

    public void Waits(string why) => terminal.Out.WriteLine($"waiting: {why}");

    public void Ended(RunEnd end, RunProgress progress) =>
        Summary.Write(terminal, end, progress, progress.Round - progress.Plan.DoneRounds <= VisibleLines ? progress.Plan.Notes : []);
}

/// <summary>Only the run directory, for scripts; of a run that stays at its server the final hash.</summary>
internal sealed class QuietDisplay(Terminal terminal) : IRunDisplay
{
    public void Ended(RunEnd end, RunProgress progress) => terminal.Out.WriteVerbatim(end.Directory ?? end.FinalHash);
}
