using System.Collections.Concurrent;
using System.Net;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Starling.Protos.V1;

namespace Starling.Server.Tests.Secure;

/// <summary>A message on its way, and the newest order of its stream.</summary>
internal sealed record Passing(int Client, Order Order, ServerMessage? Down, ClientMessage? Up)
{
    public bool IsOrder(int round, Order.Types.Kind kind) => Down?.Order is not null && Is(round, kind);

    public bool IsReply(int round, Order.Types.Kind kind) => Up?.Reply is not null && Is(round, kind);

    public bool Is(int round, Order.Types.Kind kind) => Order.Round == round && Order.Kind == kind;
}

/// <summary>Stands between clients and a server of a test: notes every message, and lets the test act at an exact moment of a round.</summary>
internal sealed class Tap : Federation.FederationBase, IAsyncDisposable
{
    private readonly Uri _server;
    private readonly WebApplication _app;

    public Tap(int serverPort)
    {
        (_server, Address) = (new($"http://127.0.0.1:{serverPort}"), new($"http://127.0.0.1:{FreePort.Next()}"));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, Address.Port, end => end.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(this).AddGrpc();
        _app = builder.Build();
        _app.MapGrpcService<Tap>();
        _app.Start();
    }

    public Uri Address { get; }

    /// <summary>Sees each message before it is passed on, and may change it; false: it is not passed on.</summary>
    public Func<Passing, Task<bool>> Passes { get; set; } = _ => Task.FromResult(true);

    /// <summary>All messages, passed on or not.</summary>
    public ConcurrentQueue<Passing> Seen { get; } = [];

    public override async Task Join(
        IAsyncStreamReader<ClientMessage> requestStream, IServerStreamWriter<ServerMessage> responseStream, ServerCallContext context)
    {
        using var channel = GrpcChannel.ForAddress(_server, new() { HttpHandler = new AsOwner(new SocketsHttpHandler { UseProxy = false }), DisposeHttpClient = true });
        using var call = new Federation.FederationClient(channel).Join(cancellationToken: context.CancellationToken);
        var (client, order) = (0, new Order());
        _ = Task.Run(async () =>
        {
            await foreach (var message in requestStream.ReadAllAsync(context.CancellationToken))
            {
                client = (int?)message.Hello?.Client ?? client;
                if (await See(new(client, order, null, message)))
                    await call.RequestStream.WriteAsync(message);
            }
        });
        await foreach (var message in call.ResponseStream.ReadAllAsync(context.CancellationToken))
        {
            order = message.Order ?? order;
            if (await See(new(client, order, message, null)))
                await responseStream.WriteAsync(message);
        }
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private Task<bool> See(Passing message)
    {
        Seen.Enqueue(message);
        return Passes(message);
    }
}
