namespace Starling.Client.Commands;

/// <summary><c>starling report</c>: report.html again, or one of several runs.</summary>
internal sealed class ReportCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Argument<string[]> _directories = new("run-dir") { Description = "Run directories.", Arity = ArgumentArity.OneOrMore };
    private readonly Option<string> _out = new("--out")
    {
        Description = "Output file for a report of several runs.",
        HelpName = "FILE",
        DefaultValueFactory = _ => "report.html",
    };

    public Command Create() => new ExampleCommand(
        "report",
        "Regenerate the HTML report of a run, or write one report for several runs with the mean and range over seeds.",
        "starling report runs/quickstart/20260101-120000-0123abcd",
        "starling report runs/fedau/* runs/fedavg/* --out figures/report.html")
    {
        _directories, _out,
    }.Does(ExecuteAsync);

    private async Task ExecuteAsync(ParseResult parsed, CancellationToken cancellation) =>
        terminal.Out.WritePath("report: ", await Task.Run(() => Write(parsed), cancellation));

    private string Write(ParseResult parsed)
    {
        if (Array.Find(parsed.GetValue(_directories)!, path => File.Exists(Path.Combine(path, StudyFile.Name))) is { } study)
            RejectStudy(study);
        string[] directories = [.. parsed.GetValue(_directories)!.SelectMany(RunFolder.ExpandDirectory)];
        StudyEnding.WriteWarnings(terminal, ReleaseRisk.Describe(directories));
        if (directories is [var directory])
        {
            RunReport.Read(directory, catalogue).Write();
            return Path.Combine(Path.GetFullPath(directory), "report.html");
        }

        var path = Path.GetFullPath(parsed.GetValue(_out)!);
        InputGuard.For(catalogue).With(directories).Check("--out", path);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        RunComparison.Load(directories).WriteHtml(path);
        return path;
    }

    private void RejectStudy(string study)
    {
        // The directory that holds a study may also hold runs of its own.
        if (RunFolder.ExpandDirectory(study).Any(Arm.HasRun))
            return;
        throw new InputException(
            $"{study}: this is a study, not a run; for its table, figure and curves, run "
            + $"`starling compare {terminal.Error.QuotePath(study)} --out figures`.");
    }
}
