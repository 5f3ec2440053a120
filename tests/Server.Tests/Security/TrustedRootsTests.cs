using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Starling.Training.Data.Catalogue;
using Xunit;

namespace Starling.Server.Tests.Security;

/// <summary>The file is passed directly, so .NET does not know it, as on Windows and macOS.</summary>
public sealed class TrustedRootsTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly TestAuthority _root;

    public TrustedRootsTests() => _root = new(_folder["root"]);

    public void Dispose()
    {
        _root.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task AChainToAnyRootInTheFile_IsTrusted()
    {
        using var other = new TestAuthority(_folder["other"]);
        using var intermediate = new TestAuthority(_folder["intermediate"], _root);
        var both = _folder.Write("both.pem", $"{File.ReadAllText(_root.Path)}\n{File.ReadAllText(other.Path)}");

        Assert.Null(await FaultAsync(intermediate.Issue(), both));
        Assert.NotNull(await FaultAsync(_root.Issue(), other.Path));
        Assert.NotNull(await FaultAsync(_root.Issue(), file: null));
    }

    [Fact]
    public async Task TheOtherChecksOfACertificate_StillApply()
    {
        Assert.Contains("host name", await FaultAsync(_root.Issue(), _root.Path, host: "other.example"));
        Assert.Contains("NotTimeValid", await FaultAsync(_root.Issue(from: -3, to: -2), _root.Path));
        Assert.Contains("NotValidForUsage", await FaultAsync(_root.Issue(usages: TestAuthority.ForClients), _root.Path));
        Assert.Contains("contains no certificate", await FaultAsync(_root.Issue(), _folder.Write("empty.pem", "")));
    }

    // The host is only the name that the certificate is checked against.
    private static async Task<string?> FaultAsync(CertificateFiles files, string? file, string host = "127.0.0.1")
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new TcpClient();
        await socket.ConnectAsync((IPEndPoint)listener.LocalEndpoint, deadline.Token);
        using var accepted = await listener.AcceptTcpClientAsync(deadline.Token);
        await using SslStream client = new(socket.GetStream()), server = new(accepted.GetStream());
        var (own, others) = Certificates.Load(files);
        var shown = new SslServerAuthenticationOptions { ServerCertificateContext = SslStreamCertificateContext.Create(own, others, offline: true) };
        var serving = server.AuthenticateAsServerAsync(shown, deadline.Token);
        var options = TrustedRoots.Options(file);
        options.TargetHost = host;

        var failure = await Record.ExceptionAsync(() => client.AuthenticateAsClientAsync(options, deadline.Token));

        await deadline.CancelAsync();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return failure is null ? null : Assert.IsType<AuthenticationException>(failure).GetBaseException().Message;
    }
}
