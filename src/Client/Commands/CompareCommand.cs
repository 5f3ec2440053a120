using Starling.Runs.Page;

namespace Starling.Client.Commands;

/// <summary><c>starling compare</c>: several runs side by side.</summary>
internal sealed class CompareCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Argument<string[]> _directories = new("run-dir")
    {
        Description = "Run directories, or study directories written by `run --seeds`.",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly Option<string?> _baseline = new("--baseline")
    {
        Description = "The arm that the others are compared with. Default: the first.",
        HelpName = "ARM",
    };
    private readonly Option<string> _at = WordOf(
        "--at", "The budget that is held equal across arms.", "rounds", "bytes", "gradients", "seconds");
    private readonly Option<string> _result = WordOf(
        "--result", "How a run is scored: the mean of its last quarter, its last evaluation or its best evaluation.",
        "quarter", "last", "best");
    private readonly Option<double?> _target = new("--target")
    {
        Description = "Target accuracy for counting rounds and bytes. Default: the accuracy that the first arm, or every run, reached.",
        HelpName = "ACCURACY",
    };
    private readonly Option<string> _output = new("--out")
    {
        Description = "Directory for comparison.html and comparison.svg, and for the table and figure of a study.",
        HelpName = "DIR",
        DefaultValueFactory = _ => ".",
    };
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "compare",
        "Compare runs, paired by seed. Prints a table and writes curves to comparison.html and comparison.svg.",
        "starling compare runs/fedau/* runs/fedavg/*",
        "starling compare runs/quickstart/* --target 0.9 --out figures",
        "starling compare study --baseline fedprox --at bytes")
    {
        _directories, _baseline, _at, _target, _result, _output, _json,
    }.Does(ExecuteAsync);

    // The first word is the default.
    private static Option<string> WordOf(string name, string summary, params string[] words) =>
        new Option<string>(name) { Description = summary, DefaultValueFactory = _ => words[0] }.AcceptOnlyFromAmong(words);

    private async Task ExecuteAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var directories = parsed.GetValue(_directories)!;
        var study = directories is [var only] ? StudyFile.Read(only) : null;
        var options = new ComparisonOptions
        {
            Baseline = parsed.GetValue(_baseline),
            At = Enum.Parse<Budget>(parsed.GetValue(_at)!, ignoreCase: true),
            Result = Enum.Parse<RunResultKind>(parsed.GetValue(_result)!, ignoreCase: true),
            Target = parsed.GetValue(_target),
        };
        if (study is null)
        {
            await CompareRunsAsync(parsed, [.. directories.SelectMany(RunsIn)], options, cancellation);
            return;
        }

        // Other tables in the study's own directory would no longer verify, and neither would today's in a study of format 1.
        var (guard, table) = (new InputGuard([TableIn(directories[0])]), TableIn(parsed.GetValue(_output)!));
        if (parsed.GetResult(_output) is { Implicit: false } && options != new ComparisonOptions())
            guard.Check("--out", table);
        var compared = await Task.Run(() => study.Compare(Path.GetFullPath(directories[0]), options), cancellation);
        await ShowStudyAsync(parsed, compared, keepsTables: study.Format == 1 && guard.InputAt(table) is not null);

        static string TableIn(string folder) => Path.Combine(folder, "table.csv");
    }

    // Among several directories, a study stands for its runs.
    private static IEnumerable<string> RunsIn(string directory) =>
        StudyFile.Read(directory)?.ReadArms(Path.GetFullPath(directory)).SelectMany(arm => arm.Runs).Select(run => run.Folder)
        ?? [directory];

    private async Task ShowStudyAsync(ParseResult parsed, StudyTable table, bool keepsTables)
    {
        if (parsed.GetValue(_json))
            JsonLines.Write(terminal, StudyCommand.Json(table));
        else
            await terminal.Out.WriteAsync($"{table}");
        if (parsed.GetResult(_output) is not { Implicit: false })
            return;
        var place = Directory.CreateDirectory(parsed.GetValue(_output)!).FullName;
        if (!keepsTables)
            Study.Write(table, place);
        LoadRuns([.. table.Comparison.Arms.SelectMany(arm => arm.Runs).Select(run => run.Folder)], null)
            ?.WriteHtml(Path.Combine(place, "comparison.html"), () => ComparedArms.FromTable(table));
    }

    private async Task CompareRunsAsync(ParseResult parsed, string[] directories, ComparisonOptions options, CancellationToken cancellation)
    {
        // If the arms cannot be compared, the page is written without their table, and the terminal shows the error.
        var table = new Lazy<StudyTable?>(() => StudyTable.FromRuns([.. directories.Where(Arm.HasRun).Select(StudyRun.Read)], options));
        var runs = await Task.Run(() => LoadRuns(directories, options.Target), cancellation);
        if (runs is not null)
        {
            var folder = Directory.CreateDirectory(parsed.GetValue(_output)!).FullName;
            runs.WriteHtml(Path.Combine(folder, "comparison.html"), () => table.Value is { } arms ? ComparedArms.FromTable(arms) : null);
            runs.WriteSvg(Path.Combine(folder, "comparison.svg"));
            if (parsed.GetValue(_json))
            {
                JsonLines.Write(terminal, runs.Runs.Zip(runs.Rows, (run, row) => Json(run, row, runs)));
                return;
            }
        }

        await terminal.Out.WriteAsync(await Task.Run(() => $"{table.Value}", cancellation));
        if (runs is null)
        {
            if (directories.Any(Arm.NeedsProgram))
                await terminal.Out.WriteLineAsync("\nTo plot curves, pass their plug-in: starling compare PLUGIN.cs run-dir...");
            return;
        }

        Tables.Write(terminal, runs.Columns, runs.Table);
        if (runs.BoundNote is { } note)
            await terminal.Out.WriteLineAsync(note);
        await terminal.Out.WriteLineAsync($"curves: {Path.GetFullPath(Path.Combine(parsed.GetValue(_output)!, "comparison.html"))}");
    }

    // Null if a run needs its plug-in, or if all diverged before a round ended. The table of arms needs neither.
    private RunComparison? LoadRuns(string[] directories, double? target)
    {
        string[] drawn = [.. directories.Where(directory => !Arm.DivergedAtOnce(directory))];
        try
        {
            return drawn.Length == 0 ? null : RunComparison.Load(drawn, target, catalogue);
        }
        catch (InputException) when (catalogue.Program is null && directories.All(Arm.HasRun) && directories.Any(Arm.NeedsProgram))
        {
            return null;
        }
    }

    private static object Json(ComparedRun run, ComparisonRow row, RunComparison runs) => new
    {
        run.Experiment.Name,
        Algorithm = run.Experiment.Algorithm.Name,
        run.Experiment.Seed,
        run.Directory,
        row.Rounds,
        TrainLoss = row.FinalTrainLoss,
        TestAccuracy = row.FinalAccuracy,
        BestTestAccuracy = row.BestAccuracy,
        BytesUp = run.Records.Sum(record => record.BytesUp),
        BytesDown = run.Records.Sum(record => record.BytesDown),
        row.Bytes,
        TargetAccuracy = runs.Target,
        row.RoundsToTarget,
        row.LastRoundBelow,
        row.BytesToTarget,
        row.SecondsToTarget,
        runs.TargetLoss,
    };
}
