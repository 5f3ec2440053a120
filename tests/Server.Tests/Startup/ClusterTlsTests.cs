using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Startup;

[Slow]
public sealed class ClusterTlsTests : IDisposable
{
    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(30);
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [PostgresFact]
    public async Task TwoSilos_TalkTls13_ToTheHashOfTheSimulator()
    {
        using var handshakes = new Handshakes();
        using var root = new TestAuthority(Path.Combine(_folder.Path, "root"));
        using var intermediate = new TestAuthority(Path.Combine(_folder.Path, "intermediate"), root);
        var database = SharedPostgres.NewDatabase();
        var yaml = Digits.Of("fedau", rounds: 10);
        await using var first = await RunningServer.Start(Options("first", database, intermediate.Issue(), root.Path));
        await using var second = await RunningServer.Start(Options("second", database, intermediate.Issue(), root.Path));

        var end = await second.End((await first.Submit(yaml)).Id);

        Assert.Equal((State.Complete, Digits.InProcess(yaml).FinalHash), (end.State, end.FinalHash));
        var protocols = Handshakes.With("starling");
        Assert.NotEmpty(protocols);
        Assert.All(protocols, protocol => Assert.Equal(SslProtocols.Tls13, protocol));
    }

    [PostgresFact]
    public async Task SilosAndGateways_AnswerThemAloneWhoShowACertificateOfTheCluster()
    {
        using var authority = new TestAuthority(Path.Combine(_folder.Path, "authority"));
        using var other = new TestAuthority(Path.Combine(_folder.Path, "other"));
        var options = Options("first", SharedPostgres.NewDatabase(), authority.Issue(), authority.Path);
        await using var server = await RunningServer.Start(options);

        foreach (var port in (int[])[options.Cluster!.SiloPort, options.Cluster.GatewayPort])
        {
            Assert.Equal(SslProtocols.Tls13, await Call(port, authority.Issue(), TimeSpan.FromSeconds(1)));
            Assert.Null(await Call(port, other.Issue(), _limit));
            Assert.Null(await Call(port, null, _limit));
        }
    }

    // The protocol that a caller agrees on with a silo; null where it hangs up. In TLS 1.3 it may do so after the caller's handshake.
    private static async Task<SslProtocols?> Call(int port, CertificateFiles? shown, TimeSpan wait)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port);
        await using var stream = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, (_, server, _, _) => server is not null);
        using var certificate = shown is null ? null : X509Certificate2.CreateFromPemFile(shown.Path, shown.Key);
        using var limit = new CancellationTokenSource(_limit);
        try
        {
            await stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions { TargetHost = "silo.test", ClientCertificates = certificate is null ? [] : [certificate] }, limit.Token);
            limit.CancelAfter(wait);
            return await stream.ReadAsync(new byte[1], limit.Token) > 0 ? stream.SslProtocol : null;
        }
        catch (OperationCanceledException)
        {
            return stream.SslProtocol;
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            return null;
        }
    }

    private ServerOptions Options(string name, string database, CertificateFiles certificate, string authority) =>
        RunningServer.Options(Path.Combine(_folder.Path, name)) with
        {
            Database = database,
            Certificate = certificate,
            Cluster = new("tls", IPAddress.Loopback, FreePort.Next(), FreePort.Next(), authority),
        };
}
