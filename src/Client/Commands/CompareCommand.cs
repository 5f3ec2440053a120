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
    private readonly Option<string[]> _vary = new("--vary")
    {
        Description = "Show the runs as a sweep over this key or section, or over label_distance or spectral_gap. Can be given twice.",
        HelpName = "KEY",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly MeasureOption _measure = new("The column of metrics.csv to compare by");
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
    private readonly Option<bool> _allNotes = new("--all-notes")
    {
        Description = "In a terminal, show every note, and not only the three most important ones.",
    };
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "compare",
        "Compare runs, paired by seed. Prints a table and writes curves to comparison.html and comparison.svg.",
        "starling compare runs/fedau/* runs/fedavg/*",
        "starling compare runs/quickstart/* --target 0.9 --out figures",
        "starling compare study --baseline fedprox --at bytes",
        "starling compare runs/*/* --vary topology --measure mean_node_accuracy --out figures")
    {
        _directories, _baseline, _vary, _measure, _at, _target, _result, _output, _allNotes, _json,
    }.Does(ExecuteAsync);

    // The first word is the default.
    private static Option<string> WordOf(string name, string summary, params string[] words) =>
        new Option<string>(name) { Description = summary, DefaultValueFactory = _ => words[0] }.AcceptOnlyFromAmong(words);

    private async Task ExecuteAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var directories = parsed.GetValue(_directories)!;
        await CompareAsync(parsed, directories, cancellation);
        foreach (var folder in directories.Select(Path.GetFullPath))
        {
            foreach (var warning in StudyFile.Read(folder) is { } study ? InputWarnings.Collect(folder, study.ReadArms(folder)) : [])
                await terminal.Error.WriteLineAsync($"warning: {warning}");
        }
    }

    private async Task CompareAsync(ParseResult parsed, string[] directories, CancellationToken cancellation)
    {
        var study = directories is [var only] ? StudyFile.Read(only) : null;
        var options = new ComparisonOptions
        {
            Baseline = parsed.GetValue(_baseline),
            Measure = _measure.Read(parsed),
            At = Enum.Parse<Budget>(parsed.GetValue(_at)!, ignoreCase: true),
            Result = Enum.Parse<RunResultKind>(parsed.GetValue(_result)!, ignoreCase: true),
            Target = parsed.GetValue(_target),
        };
        if (parsed.GetValue(_vary) is [_, ..] axes)
        {
            options = study?.WithMeasure(options) ?? options;
            await CompareSweepAsync(parsed, [.. directories.SelectMany(RunsIn)], axes, options, cancellation);
            return;
        }

        if (study is null)
        {
            await CompareRunsAsync(parsed, [.. directories.SelectMany(RunsIn)], options, cancellation);
            return;
        }

        // Other tables in the study's own directory would no longer verify, and neither would today's in an earlier study.
        var (guard, table) = (new InputGuard([TableIn(directories[0])]), TableIn(parsed.GetValue(_output)!));
        if (parsed.GetResult(_output) is { Implicit: false } && options != new ComparisonOptions())
            guard.Check("--out", table);
        var compared = await Task.Run(() => study.Compare(Path.GetFullPath(directories[0]), options), cancellation);
        ShowStudy(parsed, compared, keepsTables: study.HasEarlierTables && guard.InputAt(table) is not null);

        static string TableIn(string folder) => Path.Combine(folder, "table.csv");
    }

    // Among several directories, a study stands for its runs.
    private static IEnumerable<string> RunsIn(string directory) =>
        StudyFile.Read(directory)?.ReadArms(Path.GetFullPath(directory)).SelectMany(arm => arm.Runs).Select(run => run.Folder).Distinct()
        ?? [directory];

    private async Task CompareSweepAsync(
        ParseResult parsed, string[] directories, string[] axes, ComparisonOptions options, CancellationToken cancellation)
    {
        var isSaved = parsed.GetResult(_output) is { Implicit: false };
        if (axes.FirstOrDefault(axis => axis.Contains('=', StringComparison.Ordinal)) is { } withValues)
            throw new InputException($"--vary {withValues}: compare takes the values from the runs; give only the key.");
        if (isSaved && File.Exists(Path.Combine(parsed.GetValue(_output)!, StudyFile.Name)))
            throw new InputException($"--out: {parsed.GetValue(_output)} holds a study, whose tables must stay; use another directory.");
        var table = await Task.Run(() => Arm.GroupRuns([.. directories.Select(StudyRun.Read)], out var notes) is { Count: > 0 } arms
            ? new SweepTable(SweepGrouping.Compare(arms, axes, options), notes)
            : throw new InputException("None of these runs has ended; finish them with `starling resume`."), cancellation);
        ShowStudy(parsed, table, keepsTables: false);
        if (parsed.GetValue(_json))
            return;
        if (isSaved)
            terminal.Out.WritePath("\ntable and figure: ", Path.GetFullPath(parsed.GetValue(_output)!));
        else
            await terminal.Out.WriteLineAsync("\nTo save the figure, add --out DIR.");
    }

    private void WriteTable(ParseResult parsed, IStudyTable table) =>
        StudyText.Write(terminal, table, parsed.GetValue(_allNotes) ? null : "add --all-notes");

    private void ShowStudy(ParseResult parsed, IStudyTable table, bool keepsTables)
    {
        if (parsed.GetValue(_json))
            JsonLines.Write(terminal, StudyCommand.Json(table));
        else
            WriteTable(parsed, table);
        if (parsed.GetResult(_output) is not { Implicit: false })
            return;
        var place = Directory.CreateDirectory(parsed.GetValue(_output)!).FullName;
        if (!keepsTables)
            StudyResults.Write(table, place);
        LoadRuns([.. table.Results.SelectMany(result => result.Arm.Runs).Select(run => run.Folder).Distinct()], null)
            ?.WriteHtml(Path.Combine(place, "comparison.html"), () => ComparedArms.FromTable(table));
    }

    private async Task CompareRunsAsync(ParseResult parsed, string[] directories, ComparisonOptions options, CancellationToken cancellation)
    {
        // If the arms cannot be compared, the page is written without their table, and the terminal shows the error.
        var table = new Lazy<StudyTable?>(() => StudyTable.FromRuns([.. directories.Where(Arm.HasRun).Select(StudyRun.Read)], options));
        var runs = await Task.Run(() => LoadRuns(directories, options.Measure is null ? options.Target : null), cancellation);
        if (runs is not null)
        {
            var folder = Directory.CreateDirectory(parsed.GetValue(_output)!).FullName;
            runs.WriteHtml(Path.Combine(folder, "comparison.html"), () => table.Value is { } arms ? ComparedArms.FromTable(arms) : null);
            runs.WriteSvg(Path.Combine(folder, "comparison.svg"));
            if (parsed.GetValue(_json))
            {
                JsonLines.Write(terminal, options.Measure is not null && table.Value is { } measured
                    ? StudyCommand.Json(measured)
                    : runs.Runs.Zip(runs.Rows, (run, row) => Json(run, row, runs)));
                return;
            }
        }

        if (await Task.Run(() => table.Value, cancellation) is { } compared)
            WriteTable(parsed, compared);
        if (runs is null)
        {
            if (directories.Select(Arm.FindProgram).OfType<string>().FirstOrDefault() is { } plugIn)
                await terminal.Out.WriteLineAsync($"\nTo plot curves, pass their plug-in: starling compare {plugIn} run-dir...");
            return;
        }

        Tables.Write(terminal, runs.Columns, runs.Table);
        if (runs.BoundNote is { } note)
            await terminal.Out.WriteLineAsync(note);
        terminal.Out.WritePath("curves: ", Path.GetFullPath(Path.Combine(parsed.GetValue(_output)!, "comparison.html")));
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
