using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Starling.Training.Models;
using Xunit;
using static TorchSharp.torch.nn;
using State = Starling.Protos.V1.State;

namespace Starling.Server.Tests.Startup;

/// <summary>A server that a program hosts, with that program's models.</summary>
[Slow]
public sealed class ServedTorchModelTests : IDisposable
{
    private const string Text =
        """
        rounds: 5
        device: cpu
        data: { source: digits, clients: 2 }
        model: { kind: net }
        local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }

        """;

    private static readonly Catalogue _catalogue = Catalogue.BuiltIn with
    {
        Models =
        [
            TorchModule.CreateKind("net", (_, _) => Sequential(Conv2d(1, 4, 3), BatchNorm2d(4), Flatten(), Dropout(0.3), Linear(144, 10))),
            CreateFunction("in_place", (x, p) => functional.linear(x, p[0]).relu().PlusInPlace(p[1])),
            CreateFunction("no_memory", (x, p) => functional.linear(x, p[0], p[1]).expand(1L << 44, -1, -1).select(0, 0)),
            TorchModule.CreateKind("random", (_, _) => Sequential(Flatten(), Dropout(0.5), Linear(64, 10))),
        ],
    };

    private readonly TempFolder _folder = new();

    private ServerOptions Options => RunningServer.Options(_folder["data"]) with { Catalogue = _catalogue };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task FailingModels_FailOnlyTheirExperiments_AndTheHostReceivesTheLog()
    {
        using var log = new HostLog();
        await using (var server = await RunningServer.Start(Options with { LogProvider = log, LogLevel = LogLevel.Information }))
        {
            var ends = await Task.WhenAll(_catalogue.Models.Select(async kind =>
                await server.End((await server.Submit(Text.Replace("kind: net", $"kind: {kind.Name}"))).Id)));

            Assert.Equal([State.Complete, State.Failed, State.Failed, State.Complete], ends.Select(end => end.State));
            Assert.Equal(RunLocally(), ends[0].FinalHash);
            Assert.All(ends[1..3], end => Assert.StartsWith("model: the backward pass failed", Assert.Single(end.Message.Split('\n'))));
            Assert.Contains(log.Lines, line => line.Contains(ends[0].Id));
        }

        await using var restarted = await RunningServer.Start(Options);
        Assert.Equal(State.Complete, (await restarted.End((await restarted.Submit(Text)).Id)).State);
    }

    [Fact]
    public async Task ExternalClientsWithAModule_EndInTheLocalHash()
    {
        await using var server = await RunningServer.Start(Options);
        var id = (await server.Submit(Text + "federation: { test_bed: true, min_clients: 2 }")).Id;

        var ends = await Task.WhenAll(Enumerable.Range(0, 2).Select(client => new Joiner(
            new(server.Server.GrpcUrl, id, client, Dataset.Empty(new(1, 0, null)), _folder[$"state-{client}"]) { Catalogue = _catalogue })
            .Run(CancellationToken.None)));

        Assert.Equal([RunLocally()], ends.Select(end => end.Message).Distinct());
    }

    private static ModelKind CreateFunction(string name, ForwardPass forward) =>
        new(name, "A test.", [], (_, task) => task.ByTorch(new ParameterLayout().Add("weight", 10, 64).Add("bias", 10), [64, 64], forward));

    private string RunLocally() => Runner.Parse(Text, [$"output.directory={_folder["runs"]}"], _catalogue).Run().FinalHash;

    private sealed class HostLog : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Enqueue(formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
