using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Security;

[Slow]
public sealed class TlsTests : IDisposable
{
    private const string Password = "correct horse";
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("cert.pem", "key.pem", null)]
    [InlineData("cert.pem", "locked.pem", Password)]
    [InlineData("cert.pfx", null, Password)]
    public async Task AServerWithACertificate_SpeaksTls(string certificate, string? key, string? password)
    {
        var thumbprint = WriteCertificate();
        var options = Encrypted(certificate, key, password);
        // A channel makes its handler its own.
        using var trust = Trusting(thumbprint);
        using var httpTrust = Trusting(thumbprint);

        await using var server = await RunningServer.Start(options, trust);
        var list = await server.Experiments.ListAsync(new ListRequest(), RunningServer.Call());
        using var http = new HttpClient(httpTrust, disposeHandler: false) { BaseAddress = server.Server.HttpUrl };

        Assert.Empty(list.Experiments);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health")).StatusCode);
    }

    /// <summary>Browsers have six connections for all tabs with HTTP/1.1, and one is enough with HTTP/2.</summary>
    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task ThePage_IsServedWithHttp2_AndWithHttp1(string version)
    {
        using var trust = Trusting(WriteCertificate());
        await using var server = await RunningServer.Start(Encrypted("cert.pem", "key.pem", null));
        using var http = new HttpClient(trust, disposeHandler: false)
        {
            BaseAddress = server.Server.HttpUrl,
            DefaultRequestVersion = new(version),
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        using var reply = await http.GetAsync("/");

        Assert.Equal((HttpStatusCode.OK, new Version(version)), (reply.StatusCode, reply.Version));
    }

    [Fact]
    public async Task AnAuthorityThatIsNamedFromAnotherFolder_IsSaidNotToBeThere()
    {
        using var authority = new TestAuthority(In("authority"));
        var issued = authority.Issue();
        await using var server = await RunningServer.Start(Encrypted(issued.Path, issued.Key, null));
        using var processes = new StarlingProcesses { Environment = { ["SSL_CERT_FILE"] = "secrets/authority.pem" } };

        var (list, output) = processes.Start("list", "--server", $"{server.Server.GrpcUrl}");
        await list.WaitForExitAsync();

        Assert.Equal(4, list.ExitCode);
        Assert.Contains($"SSL_CERT_FILE is set to secrets/authority.pem, but there is no such file in {Environment.CurrentDirectory}; use the full path.", $"{output}");
    }

    [Theory]
    [InlineData("cert.pem", null, null)]
    [InlineData("cert.pfx", null, "wrong")]
    [InlineData("nowhere.pem", "key.pem", null)]
    public async Task ACertificateThatCannotBeRead_IsBadInput(string certificate, string? key, string? password)
    {
        WriteCertificate();

        var refused = await Assert.ThrowsAsync<InputException>(() => RunningServer.Start(Encrypted(certificate, key, password)));

        Assert.Contains(certificate, refused.Message);
        Assert.DoesNotContain("wrong", refused.Message);
    }

    [Theory]
    [InlineData("chain.pem", true)]
    [InlineData("chain.pfx", true)]
    [InlineData("alone.pem", false)]
    public async Task AClientThatKnowsTheRoot_TrustsAServerThatSendsItsIntermediates(string certificate, bool isTrusted)
    {
        using var root = new TestAuthority(In("root"));
        using var intermediate = new TestAuthority(In("intermediate"), root);
        var issued = intermediate.Issue();
        using var own = X509Certificate2.CreateFromPemFile(issued.Path, issued.Key);
        File.Copy(issued.Path, In("chain.pem"));
        File.WriteAllText(In("alone.pem"), own.ExportCertificatePem());
        X509Certificate2Collection chain = [X509CertificateLoader.LoadCertificateFromFile(intermediate.Path), own];
        File.WriteAllBytes(In("chain.pfx"), chain.Export(X509ContentType.Pfx, Password)!);
        File.Copy(issued.Key!, In("issued.key"));
        var isPfx = certificate.EndsWith("pfx", StringComparison.Ordinal);

        await using var server = await RunningServer.Start(Encrypted(certificate, isPfx ? null : "issued.key", isPfx ? Password : null));
        foreach (var url in (Uri[])[server.Server.GrpcUrl, server.Server.HttpUrl])
            Assert.Equal(isTrusted, await IsTrusted(url, root.Path));
    }

    private static async Task<bool> IsTrusted(Uri server, string root)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(server.Host, server.Port);
        await using var stream = new SslStream(client.GetStream());
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.Add(X509CertificateLoader.LoadCertificateFromFile(root));
        try
        {
            await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = server.Host,
                CertificateChainPolicy = policy,
                ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
            });
            return true;
        }
        catch (AuthenticationException)
        {
            return false;
        }
    }

    private ServerOptions Encrypted(string certificate, string? key, string? password) => RunningServer.Options(In("data")) with
    {
        GrpcUrl = new("https://127.0.0.1:0"),
        HttpUrl = new("https://127.0.0.1:0"),
        Certificate = new(In(certificate), key is null ? null : In(key), password),
    };

    private static SocketsHttpHandler Trusting(string thumbprint)
    {
        var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == thumbprint;
        return handler;
    }

    private string WriteCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(In("cert.pem"), certificate.ExportCertificatePem());
        File.WriteAllText(In("key.pem"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(In("locked.pem"), key.ExportEncryptedPkcs8PrivateKeyPem(Password, new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000)));
        File.WriteAllBytes(In("cert.pfx"), certificate.Export(X509ContentType.Pfx, Password));
        return certificate.GetCertHashString();
    }

    private string In(string name) => Path.Combine(_folder.Path, name);
}
