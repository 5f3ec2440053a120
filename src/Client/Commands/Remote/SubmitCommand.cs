namespace Starling.Client.Commands.Remote;

/// <summary><c>starling submit</c>: gives experiments to a server.</summary>
internal sealed class SubmitCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Argument<string[]> _files = SharedOptions.Files();
    private readonly Option<string[]> _sets = SharedOptions.Sets();
    private readonly Option<bool> _watch = new("--watch") { Description = "Follow each experiment in turn until it ends." };
    private readonly ServerOption _server = new();
    private readonly Displays _displays = new("the ids and, with --watch, the final hashes");

    public Command Create() => new ExampleCommand(
        "submit",
        "Submit experiments and their input files to a server. If one is rejected, none is submitted.",
        "starling submit examples/quickstart.yaml",
        "starling submit a.yaml b.yaml --server https://starling.example:5080 --token-file token --watch")
    {
        _files, _sets, _watch, _server.All, _displays.All,
    }.Does(ExecuteAsync);

    private async Task<int> ExecuteAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var (names, sets) = (parsed.GetValue(_files)!, parsed.GetValue(_sets)!);
        var files = await Task.Run(() => CheckedFile.LoadArms("submit", names, sets, catalogue), cancellation);
        using var server = _server.Connect(parsed);
        await FileSubmission.CompareBuildsAsync(files, server, cancellation);
        List<string> ids = [];
        foreach (var experiment in await FileSubmission.SubmitAsync(files, server, cancellation))
        {
            ids.Add(experiment.Id);
            var json = new JsonObject { ["event"] = "submitted", ["id"] = experiment.Id, ["name"] = experiment.Name };
            terminal.Out.WriteVerbatim(_displays.IsJson(parsed) ? json.ToJsonString() : experiment.Id);
        }

        // A script that merges both streams expects only IDs.
        if (terminal.IsErrorInteractive && !_displays.IsJson(parsed) && !_displays.IsQuiet(parsed))
            WriteNextSteps(parsed, files, ids, server);
        var code = ExitCode.Done;
        foreach (var id in parsed.GetValue(_watch) ? ids : [])
        {
            var watch = new RemoteWatch(_displays.Create(parsed, terminal), server);
            var end = await watch.FollowAsync(id, root: null, terminal.Error, cancellation);
            code = code == ExitCode.Done ? end : code;
            if (end == ExitCode.Interrupted)
                return end;
        }

        return code;
    }

    private void WriteNextSteps(ParseResult parsed, IReadOnlyList<CheckedFile> files, List<string> ids, ServerConnection server)
    {
        var options = _server.IsImplied(parsed) ? "" : $" {server.Options}";
        var id = ids.Count == 1 ? ids[0] : "ID";
        if (files.Any(file => file.Experiment.HasExternalClients))
            terminal.Error.WriteLine("Next, connect the external clients; see `starling join --help`.");
        if (parsed.GetValue(_watch))
            return;
        foreach (var file in files)
            file.WriteOverrideNotes(terminal);
        terminal.Error.WriteCommand("Follow the progress: ", $"starling watch {id}{options}");
        terminal.Error.WriteCommand("Download the result: ", $"starling fetch {id}{options}");
    }
}
