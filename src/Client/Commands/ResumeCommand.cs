namespace Starling.Client.Commands;

/// <summary><c>starling resume</c>: goes on with a run that was interrupted, or beyond its end.</summary>
internal sealed class ResumeCommand(Terminal terminal, Catalogue catalogue)
{
    private const int MaxListedRuns = 10;

    private readonly RunArgument _directory = new("resume", "The run directory, or the experiment id with --server.");
    private readonly Option<int?> _rounds = new("--rounds")
    {
        Description = "Extend the run to N rounds in total. The result is identical to a run started with N rounds.",
        HelpName = "N",
    };
    private readonly ServerOption _server = new(isAsked: false);
    private readonly Displays _displays = new();

    public Command Create() => new ExampleCommand(
        "resume",
        "Resume an interrupted run from its checkpoint. The result is identical to an uninterrupted run.",
        "starling resume runs/quickstart/20260101-120000-1a2b3c4d",
        "starling resume runs/quickstart/20260101-120000-1a2b3c4d --rounds 500",
        "starling resume quickstart-20260101-120000-1a2b3c4d --server http://127.0.0.1:5080")
    {
        _directory.Argument, _rounds, _server.All, _displays.All,
    }.Does(ExecuteAsync);

    private async Task<int> ExecuteAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var (run, trusted) = _directory.Read(parsed, catalogue);
        var display = _displays.Create(parsed, terminal);
        if (!_server.IsGiven(parsed))
        {
            var directory = FindRun(run, parsed.GetValue(_rounds));
            return await new RunWatch(terminal, display).FollowAsync(
                watch => Simulator.Resume(directory, watch, cancellation, catalogue: trusted, rounds: parsed.GetValue(_rounds)));
        }

        if (parsed.GetValue(_rounds) is { } rounds)
            throw new InputException($"--rounds: a run on a server cannot be extended; submit its file again with --set rounds={rounds}.");
        using var server = _server.Connect(parsed);
        var experiment = await server.Resume(run, cancellation);
        return await new RemoteWatch(display, server).FollowAsync(experiment.Id, root: null, terminal.Error, cancellation);
    }

    // `run --out DIR` writes DIR/NAME/ID. A study is resumed by its own command.
    private static string[] ListRuns(string path)
    {
        var runs = RunFolder.ExpandDirectory(path);
        var isRun = File.Exists(new RunFolder(path).Experiment);
        if (isRun || runs.Any(Arm.HasRun) || !Directory.Exists(path) || File.Exists(Path.Combine(path, StudyFile.Name)))
            return runs;
        var nested = Directory.GetDirectories(path).SelectMany(RunFolder.ExpandDirectory).Where(Arm.HasRun).ToArray();
        return nested.Length > 0 ? [.. nested.OrderBy(Path.GetFileName, StringComparer.Ordinal)] : runs;
    }

    // An experiment's directory stands for its only run.
    private string FindRun(string path, int? rounds)
    {
        var runs = ListRuns(path);
        if (runs is [var only])
            return only;
        var plugIn = catalogue.Program is { } program ? $" {terminal.Error.QuotePath(program.Path)}" : "";
        var option = rounds is null ? "" : $" --rounds {rounds}";
        foreach (var run in runs.TakeLast(MaxListedRuns))
            terminal.Error.WriteCommand("  ", $"starling resume{plugIn} {terminal.Error.QuotePath(run)}{option}");
        throw new InputException($"{path}: this directory has {runs.Length} runs; choose one, as above. The newest is listed last.");
    }
}
