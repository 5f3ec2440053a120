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
        Description = "This client's samples: an .npz file with X and y, or a .csv file. Omit it for a test bed or a Python task.",
        HelpName = "FILE",
    };
    private readonly Option<string> _label = new("--label")
    {
        Description = "Column of a .csv file that holds the labels. Default: that of the experiment, or label.",
    };

    private readonly Option<string?> _testData = new("--test-data")
    {
        Description = "Evaluate the model on these samples, and send their number and the experiment's metrics to the server.",
        HelpName = "FILE",
    };

    private readonly Option<bool> _evaluate = new("--evaluate")
    {
        Description = "Evaluate the model on the test samples of a Python task, and send the mean metrics to the server.",
    };

    private readonly Option<bool> _follow = new("--follow")
    {
        Description = "Take part in all experiments, one after another. This trusts every administrator of the server.",
    };

    private readonly Option<string?> _allow = new("--allow")
    {
        Description = "Decline experiments that break the rules in this YAML file, such as `rounds: { max: 200 }` or a privacy budget.",
        HelpName = "FILE",
    };

    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Print the experiment and check the files against it, without taking part.",
    };

    private readonly Option<bool> _shareErrors = new("--share-errors")
    {
        Description = "Send the text of exceptions to the server, although it may quote samples. Default: only their type.",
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
        Description = "How many seconds to wait for an unreachable server, or for an experiment that accepts clients. With --follow, "
            + "there is no limit unless you set one.",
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
            "starling join --client-id 5 --data train.csv --test-data test.csv --state state --follow",
            "starling join --client-id 2 --state state --follow",
            "starling join net.py --client-id 5 --data mine.npz --state state")
        {
            _experiment, _client, _data, _testData, _evaluate, _label, _model, _device, _state, _follow, _allow, _dryRun, _secure,
            _shareErrors, _retry, _server.All,
        }.Does(ExecuteAsync);
    }

    private async Task<int> ExecuteAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var request = Read(parsed);
        if (parsed.GetValue(_dryRun))
        {
            if (parsed.GetValue(_follow))
                throw new InputException("--dry-run: this checks one experiment; remove --follow.");
            return await CheckAsync(request, cancellation);
        }

        using var display = terminal.IsErrorInteractive ? new JoinDisplay(terminal) : null;
        var joiner = new Joiner(request with { Progress = progress => display?.Update(progress) });
        if (!parsed.GetValue(_follow))
            return ReportEnd(await joiner.Run(cancellation), terminal.Out);

        // Divergence is an ordinary result of a sweep.
        var code = ExitCode.Done;
        await foreach (var end in joiner.Follow(cancellation))
        {
            if (ReportEnd(end, terminal.Error) == ExitCode.Unreachable)
                code = ExitCode.Unreachable;
        }

        return code;
    }

    private async Task<int> CheckAsync(JoinRequest request, CancellationToken cancellation)
    {
        var end = await new Joiner(request with { DryRun = PrintExperiment }).Run(cancellation);
        if (end is not { Reason: JoinEndReason.Complete, Message: "" })
            return ReportEnd(end, terminal.Error);
        terminal.Error.WriteLine("The files fit the experiment, and nothing about them was sent. To take part, remove --dry-run.");
        return ExitCode.Done;
    }

    private void PrintExperiment(string text)
    {
        foreach (var line in text.TrimEnd().Split('\n'))
            terminal.Out.WriteVerbatim(line);
    }

    // The content is checked later, because the experiment says which columns and labels to read.
    private static string? RequireReadable(string? path) =>
        path is null || Directory.Exists(path) ? path : InputFile.Read(path, _ => path);

    private int ReportEnd(JoinEnd end, TextWriter failures)
    {
        if (end.FinalModelFile is { } path)
            terminal.Error.WritePath("final model: ", path);
        if (end.Reason == JoinEndReason.Complete)
            terminal.Out.WriteLine($"The experiment is complete; final hash {end.Message}");
        else
            failures.WriteLine(end.Message);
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
        if (parsed.GetValue(_secure) is not null && (parsed.GetValue(_evaluate) || parsed.GetValue(_testData) is not null))
            throw new InputException("--secure: metrics are not masked; join without --test-data and --evaluate.");
        var device = parsed.GetValue(_device);
        if (device is not (null or "auto" or "cpu") && (ComputeTarget.GpusOf(device).Length != 1 || device.Contains(',')))
            throw new InputException($"--device: '{device}' is not a device; use auto, cpu, cuda or cuda:N.");
        var path = parsed.GetValue(_data);
        var samples = Dataset.Empty(new(Features: 1, Classes: 0, Image: null));
        var model = parsed.GetValue(_model);
        if (model is not null && !File.Exists(model))
            throw new InputException($"--model: file {model} not found.");
        var states = Path.GetFullPath(parsed.GetValue(_state)!);
        var servers = _server.Addresses(parsed);
        var waitsIndefinitely = parsed.GetValue(_follow) && parsed.GetResult(_retry) is not { Implicit: false };
        return new(servers[0], parsed.GetValue(_experiment)!, parsed.GetValue(_client), samples, states)
        {
            DataFile = RequireReadable(path),
            TestDataFile = RequireReadable(parsed.GetValue(_testData)),
            LabelColumn = parsed.GetValue(_label),
            AllowFile = parsed.GetValue(_allow),
            EvaluatesTask = parsed.GetValue(_evaluate),
            SharesErrors = parsed.GetValue(_shareErrors),
            FallbackServers = servers[1..],
            Token = _server.Token(parsed),
            Catalogue = catalogue,
            ModelFile = model is null ? null : Path.GetFullPath(model),
            Device = device,
            Retry = waitsIndefinitely ? TimeSpan.MaxValue : TimeSpan.FromSeconds(parsed.GetValue(_retry)),
            Secure = parsed.GetValue(_secure),
            Report = terminal.Error.WriteLine,
        };
    }
}
