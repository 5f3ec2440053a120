namespace Starling.Client.Commands.Remote;

/// <summary><c>starling join</c>: takes part in a server's experiment with data that stay here.</summary>
internal sealed class JoinCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly ServerOption _server = new();
    private readonly Option<string> _experiment = new("--experiment")
    {
        Description = "The experiment's id; by default the only one that waits for clients.",
        HelpName = "ID",
        DefaultValueFactory = _ => "",
    };
    private readonly Option<int> _client = new("--client-id")
    {
        Description = "Number of this client, as its token says.",
        HelpName = "N",
        Required = true,
    };
    private readonly Option<string> _data = new("--data")
    {
        Description = "This client's samples: an .npz file with X and y, or a .csv file.",
        HelpName = "FILE",
        Required = true,
    };
    private readonly Option<string> _label = new("--label")
    {
        Description = "Column of a .csv file that holds the labels.",
        DefaultValueFactory = _ => "label",
    };
    private readonly Option<string?> _model = new("--model")
    {
        Description = "The file of the experiment's model, where it is in one, such as a module of TorchScript.",
        HelpName = "FILE",
    };
    private readonly Option<string> _state = new("--state")
    {
        Description = "Folder for this client's state between rounds; whoever loses it cannot go on.",
        HelpName = "DIR",
        Required = true,
    };
    private readonly Option<int> _retry = new("--retry-seconds")
    {
        Description = "For how long a server that is away, or an experiment that waits for clients, is sought.",
        DefaultValueFactory = _ => 300,
    };
    private readonly Option<int?> _secure = new("--secure")
    {
        Description = "Take part in secure sums of at least N clients, 3 to 151, and in nothing else.",
        HelpName = "N",
    };

    public Command Create()
    {
        _client.FromZero();
        _retry.FromZero();
        return new ExampleCommand(
            "join",
            "Take part in a server's experiment as a client whose data stay here.",
            "starling join --server https://example.org:5080 --token-file token --client-id 5 --data mine.npz --state state",
            "starling join net.py --client-id 5 --data mine.npz --state state")
        {
            _experiment, _client, _data, _label, _model, _state, _secure, _retry, _server.All,
        }.Does(ExecuteAsync);
    }

    private async Task<int> ExecuteAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var end = await new Joiner(Read(parsed)).Run(cancellation);
        await terminal.Out.WriteLineAsync(
            end.Reason == JoinEndReason.Complete ? $"The experiment is complete; final hash {end.Message}" : end.Message);
        return end.Reason switch
        {
            JoinEndReason.Complete => ExitCode.Done,
            JoinEndReason.Diverged => ExitCode.Diverged,
            _ => ExitCode.Unreachable,
        };
    }

    private JoinRequest Read(ParseResult parsed)
    {
        if (parsed.GetValue(_secure) is { } least and (< 3 or > 151))
            throw new InputException($"--secure: {least} is not from 3 to 151. A sum of fewer hides nobody, and a client sees no more.");
        var path = parsed.GetValue(_data)!;
        var samples = Path.GetExtension(path).Equals(".csv", StringComparison.OrdinalIgnoreCase)
            ? DataLoader.LoadOwn(CsvSource.Kind, ("path", path), ("label", parsed.GetValue(_label)))
            : DataLoader.LoadOwn(NpzSource.Kind, ("path", path));
        var model = parsed.GetValue(_model);
        if (model is not null && !File.Exists(model))
            throw new InputException($"--model: there is no file {model}.");
        var states = Path.GetFullPath(parsed.GetValue(_state)!);
        return new(_server.Address(parsed), parsed.GetValue(_experiment)!, parsed.GetValue(_client), samples, states)
        {
            Token = _server.Token(parsed),
            Catalogue = catalogue,
            ModelFile = model is null ? null : Path.GetFullPath(model),
            Retry = TimeSpan.FromSeconds(parsed.GetValue(_retry)),
            Secure = parsed.GetValue(_secure),
            Report = terminal.Error.WriteLine,
        };
    }
}
