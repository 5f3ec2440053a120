using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Starling.Protos.V1;
using Proto = Starling.Protos.V1;

namespace Starling.Server.Tests.Startup;

/// <summary>A whole server in this process, on free ports and a directory of its own.</summary>
internal sealed class RunningServer : IAsyncDisposable
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);
    private readonly GrpcChannel _channel;
    private bool _hasHadTokens;

    private RunningServer(StarlingServer server, HttpMessageHandler? trust)
    {
        Server = server;
        _channel = GrpcChannel.ForAddress(server.GrpcUrl, new GrpcChannelOptions { HttpHandler = SignIn(trust) });
        Experiments = new(_channel);
    }

    public StarlingServer Server { get; }

    public Proto.Experiments.ExperimentsClient Experiments { get; }

    /// <summary>Options of a server on free ports.</summary>
    public static ServerOptions Options(string folder) => new()
    {
        Data = folder,
        GrpcUrl = new("http://127.0.0.1:0"),
        HttpUrl = new("http://127.0.0.1:0"),
        Devices = "cpu",
        LogLevel = LogLevel.None,
    };

    public static Task<RunningServer> Start(string folder) => Start(Options(folder));

    public static Task<RunningServer> Start(string folder, CommitHold hold) =>
        Start(Options(folder) with { ReplaceServices = hold.AddToServices });

    public static async Task<RunningServer> Start(ServerOptions options, HttpMessageHandler? trust = null) =>
        new(await StarlingServer.StartAsync(options), trust);

    /// <summary>Options of a call that ends in time, with a token.</summary>
    public static CallOptions Call(string? token = null) => new(
        token is null ? [] : new Metadata { { "authorization", $"Bearer {token}" } }, DateTime.UtcNow + _limit);

    public HttpClient Http() => new(SignIn(null)) { BaseAddress = Server.HttpUrl, Timeout = _limit };

    /// <summary>Submits an experiment with its attachments, as an honest client does.</summary>
    public Task<Proto.Experiment> Submit(string yaml, params (string Name, byte[] Content)[] files)
    {
        var header = new SubmitHeader { Experiment = yaml };
        header.Attachments.Add(files.Select(file => Announce(file.Name, file.Content)));
        return Send([new() { Header = header }, .. files.Where(file => file.Content.Length > 0).Select(file => Chunk(file.Content))]);
    }

    public Task<Proto.Experiment> Send(params SubmitRequest[] messages) => SendAs(token: null, messages);

    public async Task<Proto.Experiment> SendAs(string? token, params SubmitRequest[] messages)
    {
        using var call = Experiments.Submit(Call(token));
        try
        {
            foreach (var message in messages)
                await call.RequestStream.WriteAsync(message);
            await call.RequestStream.CompleteAsync();
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException)
        {
            // The answer says why.
        }

        return await call.ResponseAsync;
    }

    public static Attachment Announce(string name, byte[] content) =>
        new() { Name = name, Length = (ulong)content.Length, Sha256 = ByteString.CopyFrom(SHA256.HashData(content)) };

    public static SubmitRequest Chunk(params byte[] content) => new() { Chunk = ByteString.CopyFrom(content) };

    /// <summary>Everything that is told of an experiment until it is over.</summary>
    public async Task<List<WatchEvent>> Watch(string id, uint from = 0)
    {
        using var call = Experiments.Watch(new WatchRequest { Id = id, FromRound = from }, Call());
        List<WatchEvent> events = [];
        while (await call.ResponseStream.MoveNext(CancellationToken.None))
            events.Add(call.ResponseStream.Current);
        return events;
    }

    /// <summary>Waits until an experiment is over.</summary>
    public async Task<Proto.Experiment> End(string id) => (await Watch(id, int.MaxValue))[^1].Experiment;

    /// <summary>Waits until an experiment has made so many rounds.</summary>
    public Task<Proto.Experiment> Reach(string id, uint rounds) => Wait.Until(
        () => Experiments.GetAsync(new GetRequest { Id = id }, Call()).ResponseAsync,
        experiment => experiment.RoundsDone >= rounds || experiment.State is not (State.Queued or State.Running),
        $"{id} reaches round {rounds}",
        seconds: 120);

    public async ValueTask DisposeAsync()
    {
        _channel.Dispose();
        await Server.DisposeAsync();
    }

    // A test that creates tokens chooses its callers itself.
    private AsOwner SignIn(HttpMessageHandler? next) =>
        new(next) { IsWanted = () => !(_hasHadTokens |= Server.Services.GetRequiredService<Tokens>().All().Count > 0) };
}
