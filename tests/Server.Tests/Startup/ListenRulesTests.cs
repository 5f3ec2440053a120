using Xunit;

namespace Starling.Server.Tests.Startup;

public sealed class ListenRulesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("http://127.0.0.1:5080", false, null)]
    [InlineData("http://localhost:5080", false, null)]
    [InlineData("http://[::1]:5080", false, null)]
    [InlineData("http://0.0.0.0:5080", false, "TLS and tokens are missing")]
    [InlineData("http://starling.example:5080", true, "TLS is missing")]
    [InlineData("https://0.0.0.0:5080", false, "tokens are missing")]
    [InlineData("https://0.0.0.0:5080", true, null)]
    [InlineData("ftp://127.0.0.1:5080", false, "not a valid URL to listen on")]
    public void ListeningBeyondThisMachine_NeedsTlsAndTokens(string url, bool hasTokens, string? fault)
    {
        var tokens = new Tokens(_folder.Path, TimeProvider.System);
        if (hasTokens)
            tokens.Create(Role.Admin, null, null);
        var options = new ServerOptions { Data = _folder.Path, GrpcUrl = new(url), Certificate = new("cert.pem", "key.pem", null) };

        var refused = Record.Exception(() => ListenRules.Check(options, tokens));

        Assert.Equal(fault is null, refused is null);
        if (fault is not null)
            Assert.Contains(fault, Assert.IsType<InputException>(refused).Message);
    }

    [Fact]
    public void Insecure_PermitsWhatIsMissing() => Assert.Equal(
        "TLS and tokens",
        ListenRules.Check(new() { Data = _folder.Path, HttpUrl = new("http://0.0.0.0:5081"), IsInsecure = true }, new Tokens(_folder.Path, TimeProvider.System)));

    [Theory]
    [InlineData("127.0.0.1", false, false, null)]
    [InlineData("192.0.2.7", true, false, null)]
    [InlineData("192.0.2.7", false, true, "TLS between silos")]
    public void ASiloThatOtherMachinesReach_NeedsACertificate_OrInsecure(string address, bool hasCertificate, bool isInsecure, string? missing)
    {
        var options = Cluster(address) with { Certificate = hasCertificate ? new("cert.pem", "key.pem", null) : null, IsInsecure = isInsecure };

        Assert.Equal(missing, ListenRules.Check(options, new Tokens(_folder.Path, TimeProvider.System)));
    }

    [Fact]
    public void ASiloThatOtherMachinesReach_IsRefusedWithoutACertificate() => Assert.StartsWith(
        "--advertise: 192.0.2.7 is reachable from other machines, but TLS between silos is missing",
        Assert.Throws<InputException>(() => ListenRules.Check(Cluster("192.0.2.7"), new Tokens(_folder.Path, TimeProvider.System))).Message);

    [Fact]
    public void HttpsWithoutACertificate_IsRefused() => Assert.Contains(
        "needs a certificate",
        Assert.Throws<InputException>(() => ListenRules.Check(
            new() { Data = _folder.Path, GrpcUrl = new("https://127.0.0.1:5080") }, new Tokens(_folder.Path, TimeProvider.System))).Message);

    private ServerOptions Cluster(string address) => new() { Data = _folder.Path, Cluster = new("a", System.Net.IPAddress.Parse(address), 11111, 30000) };
}
