using System.Net;
using System.Net.Security;
using Grpc.Net.Client;
using Xunit;

namespace Starling.Server.Tests.Deployment;

/// <summary>A server behind nginx, as docs/deploy/operations.md sets it up.</summary>
[Slow]
public sealed class BehindNginxTests : IDisposable
{
    // More than nginx lets through a connection by default.
    private const int Clients = 150;
    private const string Experiment =
        """
        name: many
        seed: 1
        rounds: 2
        data: { source: csv, path: data.csv, clients: 1, external_clients: 150 }
        federation: { min_clients: 151, round_deadline_seconds: 100 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 8, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [NginxFact]
    public async Task UploadsManyClientsAndThePage_PassThroughOneAddress()
    {
        using var authority = new TestAuthority(_folder["authority"]);
        var issued = authority.Issue();
        await using var server = await RunningServer.Start(_folder["data"]);
        using var nginx = await Nginx.StartAsync(port => Documented()
            .Replace("listen 443", $"listen 127.0.0.1:{port}", StringComparison.Ordinal)
            .Replace("/etc/ssl/starling.pem", issued.Path, StringComparison.Ordinal)
            .Replace("/etc/ssl/starling.key", issued.Key, StringComparison.Ordinal)
            .Replace("127.0.0.1:5080", server.Server.GrpcUrl.Authority, StringComparison.Ordinal)
            .Replace("127.0.0.1:5081", server.Server.HttpUrl.Authority, StringComparison.Ordinal));
        var address = $"https://{nginx.Address.Authority}";
        var token = AsOwner.FindToken(server.Server.GrpcUrl)!;
        using var processes = new StarlingProcesses { Environment = { ["SSL_CERT_FILE"] = authority.Path, ["STARLING_TOKEN"] = token } };
        _folder.Write("data.csv", "x,label\n" + string.Concat(Enumerable.Range(0, 200_000).Select(i => $"{i % 1000 / 1000.0:0.000},{i % 2}\n")));

        var (submit, output) = processes.Start("submit", _folder.Write("many.yaml", Experiment), "--watch", "--server", address);
        await Wait.Until(() => $"{output}".Contains("waiting: ", StringComparison.Ordinal), "the experiment waits");
        using var channel = GrpcChannel.ForAddress(address, new GrpcChannelOptions { HttpHandler = SignIn(), DisposeHttpClient = true });
        List<FakeClient> clients = [];
        for (var client = 1; client <= Clients; client++)
            clients.Add(await FakeClient.Join(null!, client, channel: channel));
        var ends = await Task.WhenAll(clients.Select(client => client.TakePart()));
        clients.ForEach(client => client.Dispose());
        await submit.WaitForExitAsync();
        using var http = new HttpClient(SignIn()) { DefaultRequestVersion = HttpVersion.Version20, BaseAddress = new(address) };

        Assert.All(ends, end => Assert.Equal("complete", end.State));
        Assert.True(submit.ExitCode == 0, $"{output}");
        Assert.Contains("page.js", await http.GetStringAsync("/"));
        Assert.Contains("\"total\":1,", await http.GetStringAsync("/v1/experiments/newest"));

        AsOwner SignIn() => new(Trusting()) { Server = server.Server.GrpcUrl };
    }

    private static string Documented() =>
        File.ReadAllText(Path.Combine(SourceTree.Root, "docs/deploy/operations.md")).Split("```nginx\n")[1].Split("```")[0];

    private static SocketsHttpHandler Trusting() => new()
    {
        SslOptions = new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null },
    };
}
