using Starling.Training.Devices;

namespace Starling.Client.Commands.Remote;

/// <summary><c>starling join</c>: takes part in a server's experiment with data that stay here.</summary>
internal sealed class JoinCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly ServerOption _server = new();
    private readonly Option<string> _experiment = new("--experiment")
    {
        Description = "The experiment id. Default: the only experiment that is waiting for clients.",
        HelpName = "ID",
        DefaultValueFactory = _ => "",
    };
    private readonly Option<int> _client = new("--client-id")
    {
        Description = "This client's id. It must match the token.",
        HelpName = "N",
        Required = true,
    };
    private readonly Option<string> _data = new("--data")
    {
        Description = "This client's samples: an .npz file with X and y, or a .csv file. Required unless a Python task has them.",
        HelpName = "FILE",
    };
    private readonly Option<string> _label = new("--label")
    {
        Description = "Column of a .csv file that holds the labels.",
        DefaultValueFactory = _ => "label",
    };
    private readonly Option<string?> _model = new("--model")
    {
        Description = "The model file, if the experiment's model is loaded from one (for example a TorchScript module).",
        HelpName = "FILE",
    };
    private readonly Option<string?> _device = new("--device")
    {
        Description = "Where to train: auto, cpu, cuda or cuda:N. With auto, a Python model trains on the CPU.",
    };
    private readonly Option<string> _state = new("--state")
    {
        Description = "Directory for the client state between rounds. The client cannot resume without it.",
        HelpName = "DIR",
        Required = true,
    };
    private readonly Option<int> _retry = new("--retry-seconds")
    {
        Description = "How many seconds to wait for an unreachable server, or for an experiment that accepts clients.",
        DefaultValueFactory = _ => 300,
    };
    private readonly Option<int?> _secure = new("--secure")
    {
        Description = "Take part only in secure aggregation with at least N clients (3 to 151).",
        HelpName = "N",
    };

    public Command Create()
    {
        _client.FromZero();
        _retry.FromZero();
        return new ExampleCommand(
            "join",
            "Join an experiment on a server as an external client. The data stays on this machine.",
            "starling join --server https://example.org:5080 --token-file token --client-id 5 --data mine.npz --state state",
            "starling join net.py --client-id 5 --data mine.npz --state state")
        {
            _experiment, _client, _data, _label, _model, _device, _state, _secure, _retry, _server.All,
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
            throw new InputException(
                $"--secure: {least} is not from 3 to 151. Fewer than 3 clients give no privacy, and a client sees at most 151.");
        var device = parsed.GetValue(_device);
        if (device is not (null or "auto" or "cpu") && (ComputeTarget.GpusOf(device).Length != 1 || device.Contains(',')))
            throw new InputException($"--device: '{device}' is not a device; use auto, cpu, cuda or cuda:N.");
        var path = parsed.GetValue(_data);
        if (path is null && !catalogue.Models.Any(kind => kind.IsTask))
            throw new InputException("Option '--data' is required. Give this client's samples, as an .npz or .csv file.");
        var samples = path is null ? Dataset.Empty(new(Features: 1, Classes: 0, Image: null))
            : Path.GetExtension(path).Equals(".csv", StringComparison.OrdinalIgnoreCase)
            ? DataLoader.LoadOwn(CsvSource.Kind, ("path", path), ("label", parsed.GetValue(_label)))
            : DataLoader.LoadOwn(NpzSource.Kind, ("path", path));
        var model = parsed.GetValue(_model);
        if (model is not null && !File.Exists(model))
            throw new InputException($"--model: file {model} not found.");
        var states = Path.GetFullPath(parsed.GetValue(_state)!);
        var servers = _server.Addresses(parsed);
        return new(servers[0], parsed.GetValue(_experiment)!, parsed.GetValue(_client), samples, states)
        {
            FallbackServers = servers[1..],
            Token = _server.Token(parsed),
            Catalogue = catalogue,
            ModelFile = model is null ? null : Path.GetFullPath(model),
            Device = device,
            Retry = TimeSpan.FromSeconds(parsed.GetValue(_retry)),
            Secure = parsed.GetValue(_secure),
            Report = terminal.Error.WriteLine,
        };
    }
}
