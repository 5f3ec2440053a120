namespace Starling.Client.Commands.Remote;

/// <summary>Commands on the experiments of a server: <c>starling watch</c>, <c>cancel</c>, <c>delete</c> and <c>fetch</c>.</summary>
internal sealed class ExperimentCommands(Terminal terminal)
{
    private readonly Argument<string> _id = new("id")
    {
        Description = "The experiment id, as printed by `starling submit` and `starling list`.",
    };
    private readonly Argument<string[]> _ids = new("id")
    {
        Description = "One or more experiment ids, as printed by `starling submit` and `starling list`.",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly ServerOption _server = new();
    private readonly Displays _displays = new("the final hash");
    private readonly Option<string> _folder = new("--out")
    {
        Description = "Parent directory of the run directories.",
        HelpName = "DIR",
        DefaultValueFactory = _ => "runs",
    };

    public Command Watch() => Create("watch", "Follow an experiment on a server until it ends.", _displays.All)
        .Does(async (parsed, cancellation) =>
        {
            using var server = _server.Connect(parsed);
            var watch = new RemoteWatch(_displays.Create(parsed, terminal), server);
            return await watch.FollowAsync(parsed.GetValue(_id)!, root: null, terminal.Error, cancellation);
        });

    public Command Cancel() => CreateForEach(
        "cancel", "Stop experiments on a server, given their ids or a study's directory. You can resume them later.", CancelAsync);

    public Command Delete() => CreateForEach(
        "delete", "Permanently delete inactive experiments and their results from a server.", async (server, id, cancellation) =>
        {
            await server.Delete(id, cancellation);
            return $"{id} was deleted.";
        });

    public Command Fetch() => Create(
        "fetch",
        "Download a run directory from a server to DIR/NAME/ID. A cancelled, failed or diverged experiment goes to DIR/NAME/ID-round-N.",
        _folder)
        .Does(async (parsed, cancellation) =>
        {
            using var server = _server.Connect(parsed);
            var experiment = await server.Get(parsed.GetValue(_id)!, cancellation);
            var folder = await FetchedRun.FetchAsync(
                server, experiment, parsed.GetValue(_folder)!, terminal.Error.WriteLine, cancellation);
            terminal.Out.WriteVerbatim(terminal.Out.ShortenPath(folder));
        });

    private static async Task<string> CancelAsync(ServerConnection server, string id, CancellationToken cancellation)
    {
        try
        {
            var over = await server.Cancel(id, cancellation);
            return $"{over.Id} was cancelled after round {over.RoundsDone} of {over.Rounds}.";
        }
        catch (InputException) when (Directory.Exists(id))
        {
            return await new StudyCancellation(server, id).CancelAsync(cancellation);
        }
    }

    // A rejected id does not stop the others, but an unreachable server does. The exit code is that of the first rejection.
    private Command CreateForEach(string name, string summary, Func<ServerConnection, string, CancellationToken, Task<string>> action)
    {
        var command = new ExampleCommand(name, summary, $"starling {name} quickstart-20260101-120000-1a2b3c4d") { _ids, _server.All };
        return command.Does(async (parsed, cancellation) =>
        {
            using var server = _server.Connect(parsed);
            var codes = new List<int>();
            foreach (var id in parsed.GetValue(_ids)!.Distinct())
            {
                try
                {
                    terminal.Out.WriteLine(await action(server, id, cancellation));
                }
                catch (StarlingException e) when (e is not ServerException)
                {
                    // The server does not repeat a malformed id in its message.
                    var isUnnamed = e is InputException && !e.Message.Contains($" {id};", StringComparison.Ordinal);
                    codes.Add(Failures.Report(isUnnamed ? new InputException($"{id}: {e.Message}") : e, terminal.Error));
                }
            }

            return codes.FirstOrDefault(ExitCode.Done);
        });
    }

    private ExampleCommand Create(string name, string summary, params Option[] options) =>
        new(name, summary, $"starling {name} quickstart-20260101-120000-1a2b3c4d") { _id, _server.All, options };
}
