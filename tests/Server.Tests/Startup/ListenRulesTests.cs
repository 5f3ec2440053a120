using Xunit;

namespace Starling.Server.Tests.Startup;

public sealed class ListenRulesTests
{
    private static readonly ServerOptions _options = new() { Data = "data" };
    private static readonly CertificateFiles _certificate = new("cert.pem", "key.pem", null);

    [Theory]
    [InlineData("http://127.0.0.1:5080", null)]
    [InlineData("http://localhost:5080", null)]
    [InlineData("http://[::1]:5080", null)]
    [InlineData("http://0.0.0.0:5080", "TLS is missing")]
    [InlineData("http://starling.example:5080", "TLS is missing")]
    [InlineData("https://0.0.0.0:5080", null)]
    [InlineData("ftp://127.0.0.1:5080", "not a valid URL to listen on")]
    public void ListeningBeyondThisMachine_NeedsTls(string url, string? fault)
    {
        var refused = Record.Exception(() => ListenRules.Check(_options with { GrpcUrl = new(url), Certificate = _certificate }));

        Assert.Equal(fault is null, refused is null);
        if (fault is not null)
            Assert.Contains(fault, Assert.IsType<InputException>(refused).Message);
    }

    [Fact]
    public void Insecure_PermitsWhatIsMissing() =>
        Assert.Equal("TLS", ListenRules.Check(_options with { HttpUrl = new("http://0.0.0.0:5081"), IsInsecure = true }));

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("192.0.2.7")]
    public void ASiloOfACluster_NeedsACertificate_OrInsecure(string address)
    {
        var options = _options with { Cluster = new("a", System.Net.IPAddress.Parse(address), 11111, 30000) };

        Assert.StartsWith("--cluster: without TLS", Assert.Throws<InputException>(() => ListenRules.Check(options)).Message);
        Assert.Null(ListenRules.Check(options with { Certificate = _certificate }));
        Assert.Equal("TLS between silos", ListenRules.Check(options with { IsInsecure = true }));
    }

    [Fact]
    public void HttpsWithoutACertificate_IsRefused() => Assert.Contains(
        "needs a certificate",
        Assert.Throws<InputException>(() => ListenRules.Check(_options with { GrpcUrl = new("https://127.0.0.1:5080") })).Message);
}
