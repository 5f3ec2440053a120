using Grpc.Net.Client;
using Xunit;

namespace Starling.Server.Tests.External;

[Slow]
public sealed class ManyClientsTests : IDisposable
{
    private const int Clients = 300;
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>As one program has them in most languages: all streams go through one connection.</summary>
    [Fact(Timeout = 120_000)]
    public async Task ThreeHundredClientsOnOneConnection_AllTakePart()
    {
        await using var host = await FederationHost.Start(_folder.Path);
        var id = host.Submit(
            $$"""
            name: many
            seed: 1
            rounds: 2
            data: { source: digits, clients: 0, external_clients: {{Clients}} }
            federation: { min_clients: {{Clients}}, round_deadline_seconds: 100 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 8, learning_rate: 0.1 }
            algorithm: { name: fedavg }
            """);
        using var handler = new SocketsHttpHandler { EnableMultipleHttp2Connections = false };
        using var channel = GrpcChannel.ForAddress(host.Address, new GrpcChannelOptions { HttpHandler = new AsOwner(handler) });

        var clients = new List<FakeClient>();
        foreach (var client in Enumerable.Range(0, Clients))
            clients.Add(await FakeClient.Join(host, client, channel: channel));
        var ends = await Task.WhenAll(clients.Select(client => client.TakePart()));
        clients.ForEach(client => client.Dispose());

        Assert.All(ends, end => Assert.Equal("complete", end.State));
        Assert.All([1, 2], round => Assert.Empty(host.Store.Commit(id, round)!.Dropped));
    }
}
