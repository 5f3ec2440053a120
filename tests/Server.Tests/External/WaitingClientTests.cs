using Microsoft.Extensions.DependencyInjection;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.External;

/// <summary>Whoever looks at an experiment that waits is told for whom or what.</summary>
[Slow]
public sealed class WaitingClientTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = 120_000)]
    public async Task AClientThatHasNotJoined_IsNamed_UntilItHas()
    {
        var yaml = Digits.Of("fedau", rounds: 2).Replace("participation: { kind: uniform, count: 4 }\n", "", StringComparison.Ordinal);
        var clock = new ServerClock();
        await using var server = await RunningServer.Start(RunningServer.Options(Folder("server")) with { ReplaceServices = clock.AddToServices });
        using var stopped = clock.Stop();
        var id = (await server.Submit(yaml.Replace("clients: 6", "clients: 5, external_clients: 1", StringComparison.Ordinal)
            + "\nfederation: { min_clients: 6, round_deadline_seconds: 3 }\n")).Id;
        using var call = server.Experiments.Watch(new WatchRequest { Id = id }, RunningServer.Call());
        await clock.WaitUntilOnlyAwaited(id, client: 5);

        Assert.Matches("^Round 1 is waiting for client 5 \\(not connected\\) until .* UTC at the latest; it needs 6 replies\\. Check that `starling join` runs at client 5\\.$", await Message(server, id, "is waiting for"));
        clock.Advance(seconds: 1);
        var tooFew = await Message(server, id, "will be retried");
        Assert.StartsWith("Round 1 received 5 replies and will be retried until it has 6. Client 5: It is not connected", tooFew);
        Assert.Equal(tooFew, (await server.Experiments.ListAsync(new ListRequest(), RunningServer.Call())).Experiments.Single().Message);
        Assert.Contains(tooFew, await server.Http().GetStringAsync(new Uri($"/v1/experiments/{id}", UriKind.Relative)));

        // A watch samples the status, so it must have seen this message before the client joins.
        await Next(call.ResponseStream, e => e.Experiment?.Message == tooFew);
        var data = ExternalDigits.Export(Digits.Of("fedau"), Folder("data"));
        var end = await new Joiner(new(server.Server.GrpcUrl, id, 5, ExternalDigits.Read(data[5]), Folder("states"))).Run(CancellationToken.None);

        Assert.Equal(JoinEndReason.Complete, end.Reason);
        var last = await Next(call.ResponseStream, e => e.Experiment?.State == State.Complete);
        Assert.Equal("", last.Experiment.Message);
    }

    [PostgresFact(Timeout = 120_000)]
    public async Task ADatabaseThatIsAway_IsTold_AndTheWatchGoesOn()
    {
        using var postgres = new PostgresServer();

        // The experiment must not complete before the database stops.
        var isBack = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var calls = new CallLog { Before = call => call.Method == nameof(IExperimentGrain.Published) ? isBack.Task : Task.CompletedTask };
        await using var server = await RunningServer.Start(RunningServer.Options(Folder("server")) with
        {
            Database = postgres.NewDatabase(),
            ReplaceServices = services => services.AddSingleton<IIncomingGrainCallFilter>(calls),
        });
        var id = (await server.Submit(Digits.Of("fedavg", rounds: 200))).Id;
        using var call = server.Experiments.Watch(new WatchRequest { Id = id }, RunningServer.Call());
        await Next(call.ResponseStream, e => e.Round?.Round == 3);

        postgres.Stop();
        await Next(call.ResponseStream, e => e.Experiment?.Message.Contains("Storage is unavailable") == true);
        postgres.Start();
        isBack.SetResult();
        var last = await Next(call.ResponseStream, e => e.Experiment?.State == State.Complete);

        Assert.Equal(Digits.InProcess(Digits.Of("fedavg", rounds: 200)).FinalHash, last.Experiment.FinalHash);
    }

    private static async Task<WatchEvent> Next(Grpc.Core.IAsyncStreamReader<WatchEvent> events, Predicate<WatchEvent> wanted)
    {
        while (await events.MoveNext(CancellationToken.None))
        {
            if (wanted(events.Current))
                return events.Current;
        }

        throw new EndOfStreamException("The watch has ended.");
    }

    private static Task<string> Message(RunningServer server, string id, string part) => Wait.Until(
        async () => (await server.Experiments.GetAsync(new GetRequest { Id = id }, RunningServer.Call())).Message,
        message => message.Contains(part, StringComparison.Ordinal),
        $"the status has '{part}'");

    private string Folder(string name) => Directory.CreateDirectory(Path.Combine(_folder.Path, name)).FullName;
}
