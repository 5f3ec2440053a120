using System.Collections.Concurrent;
using System.Diagnostics;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Secure;

/// <summary>
/// An experiment with secure sums and none but external clients, all behind a <see cref="Tap"/>. Server and clients run in this process or
/// as processes of their own; either loses all keys when it is restarted.
/// </summary>
internal sealed class SecureRun : IAsyncDisposable
{
    public const string Id = "secure";
    private readonly TempFolder _folder = new();
    private readonly StarlingProcesses _processes = new();
    private readonly ConcurrentDictionary<int, (Func<Task> Stop, Task<string> End)> _clients = [];
    private readonly ConcurrentDictionary<object, bool> _done = [];
    private readonly int _port = FreePort.Next();
    private readonly string _yaml;
    private readonly string[] _data;
    private FederationHost? _host;

    /// <param name="secure">More keys of section secure_aggregation.</param>
    /// <param name="federation">More keys of section federation.</param>
    public SecureRun(int clients, int rounds, string algorithm = "fedau", string secure = "", string federation = "")
    {
        _yaml = Digits.Of(algorithm, rounds, $"secure_aggregation: {{ max_samples: 1000{secure} }}\n")
            .Replace("clients: 6", $"clients: {clients}").Replace("participation: { kind: uniform, count: 4 }\n", "");
        _data = ExternalDigits.Export(_yaml, Directory.CreateDirectory(_folder["data"]).FullName);
        Store = new(new FileRecordStore(_folder["server/experiments"]));
        Store.Add(Id, new(ExternalDigits.Of(_yaml, 60, federation, clients), Id, rounds, DateTimeOffset.UnixEpoch, []));
        Tap = new(_port);
    }

    public Tap Tap { get; }

    public ExperimentStore Store { get; }

    public TempFolder Folder => _folder;

    /// <summary>Clients that are processes.</summary>
    public int[] Processes { get; init; } = [];

    public bool IsServerAProcess { get; init; }

    /// <summary>Whether the server's clock stands still from before the first client joins.</summary>
    public bool StopsClock { get; init; }

    /// <summary>The server, where it is a process, and its log.</summary>
    public (Process Process, ProcessOutput Output) Server { get; private set; }

    public FederationHost Host => _host!;

    /// <summary>Changes how a client in this process joins.</summary>
    public Func<JoinRequest, JoinRequest> Request { get; init; } = request => request;

    public Commit[] Commits => [.. Enumerable.Range(1, Store.RoundsDone(Id)).Select(round => Store.Commit(Id, round)!)];

    /// <summary>True the first time that it is asked with these words.</summary>
    public bool IsFirst(object what) => _done.TryAdd(what, true);

    /// <summary>Runs the experiment to its end, which must be that of the simulation with those who were in the sums.</summary>
    public async Task Run()
    {
        await Serve();
        using var stopped = StopsClock ? Host.Clock.Stop() : null;
        for (var client = 0; client < _data.Length; client++)
            Join(client);
        try
        {
            await Wait.Until(() => !Store.Status(Id).IsActive, "the experiment is over", seconds: 150);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{e.Message}. It has {Store.RoundsDone(Id)} rounds. The server's log:\n{Server.Output}");
        }

        var trace = Commits.Select(commit => string.Join(',', _data.Select((_, client) => commit.Participants.Contains(client) ? 1 : 0)));
        var path = _folder.Write("trace.csv", string.Join('\n', trace));
        var expected = Digits.InProcess($"{_yaml}participation: {{ kind: trace, path: {path} }}\n").FinalHash;
        var status = Store.Status(Id);
        Assert.Equal((ExperimentPhase.Complete, expected), (status.Phase, status.FinalHash));
        Assert.Matches(Commits.Any(commit => commit.Dropped.Count > 0) ? @"^External clients missed rounds[^.]*\.$" : "^$", status.Message);
        Assert.All(await Task.WhenAll(_clients.Values.Select(client => client.End)), end => Assert.Contains(expected, end));
        AssertRules();
    }

    /// <summary>Kills a client and starts it again.</summary>
    public async Task Restart(int client)
    {
        await _clients[client].Stop();
        Join(client);
    }

    /// <summary>Kills the server, or stops it where it is in this process, and starts it again.</summary>
    public async Task RestartServer()
    {
        if (IsServerAProcess)
        {
            Server.Process.Kill();
            await Server.Process.WaitForExitAsync();
        }
        else
        {
            await _host!.DisposeAsync();
        }

        await Serve();
    }

    /// <summary>The attempts at a round in which a phase was ordered.</summary>
    public int Attempts(int round, Order.Types.Kind kind) =>
        Tap.Seen.Where(message => message.IsOrder(round, kind)).DistinctBy(message => message.Order.Attempt).Count();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_clients.Values.Select(client => client.Stop()));
        _processes.Dispose();
        await Tap.DisposeAsync();
        if (_host is not null)
            await _host.DisposeAsync();
        _folder.Dispose();
    }

    // One masked update and one list of the silent for each client and round, and no digest.
    private void AssertRules()
    {
        var replies = Tap.Seen.Where(message => message.Up?.Reply is not null).ToArray();
        Assert.All(replies, message => Assert.Empty(message.Up!.Reply.Digest));
        Assert.All(
            replies.Where(message => message.Order.Kind == Order.Types.Kind.Mask).GroupBy(message => (message.Client, message.Order.Round)),
            given => Assert.Single(given.DistinctBy(message => message.Up!.Reply.Message.Sha256)));
        Assert.All(
            Tap.Seen.Where(message => message.Down?.Order?.Kind == Order.Types.Kind.Unmask).GroupBy(message => (message.Client, message.Order.Round)),
            orders => Assert.Single(orders.DistinctBy(message => (message.Order.Attempt, message.Order.Message?.Sha256))));
    }

    private async Task Serve()
    {
        if (IsServerAProcess)
            Server = _processes.Start("serve", "--data", _folder["server"], "--urls", $"http://127.0.0.1:{_port},http://127.0.0.1:0", "--device", "cpu", "--log-level", "debug");
        else
            _host = await FederationHost.Start(_folder["server"], _port);
    }

    private void Join(int client)
    {
        if (Processes.Contains(client))
        {
            lock (_processes)
            {
                var (process, output) = _processes.Start(
                    "join", "--server", $"{Tap.Address}", "--experiment", Id, "--client-id", $"{client}", "--data", _data[client], "--state", _folder["states"], "--secure", "3");
                var exit = process.WaitForExitAsync();
                _clients[client] = (Kill, exit.ContinueWith(_ => $"{output}", TaskScheduler.Default));
                return;

                Task Kill()
                {
                    process.Kill();
                    return exit;
                }
            }
        }

        var stop = new CancellationTokenSource();
        var request = Request(new(Tap.Address, Id, client, ExternalDigits.Read(_data[client]), _folder["states"]) { Secure = 3 });
        var end = Task.Run(async () => (await new Joiner(request).Run(stop.Token)).Message);
        _clients[client] = (() => Task.WhenAny(Task.WhenAll(stop.CancelAsync(), end)), end);
    }
}
