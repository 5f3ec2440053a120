using System.Net;
using System.Security.Cryptography.X509Certificates;
using Xunit;

namespace Starling.Server.Tests.Startup;

public sealed class ServerIdentityTests : IDisposable
{
    private static readonly string[] _both = [TestAuthority.ForServers, TestAuthority.ForClients];
    private readonly TempFolder _folder = new();
    private readonly TestAuthority _authority;
    private readonly TestAuthority _other;

    public ServerIdentityTests() => (_authority, _other) = (new(In("authority")), new(In("other")));

    public static TheoryData<int, int, string[], bool, string?> Certificates => new()
    {
        { -1, 1, [], true, null },
        { -1, 1, _both, true, null },
        { -1, 1, [TestAuthority.ForServers], false, null },
        { -1, 1, [TestAuthority.ForServers], true, "lacks clientAuth" },
        { -1, 1, [TestAuthority.ForClients], false, "lacks serverAuth" },
        { -2, -1, [], false, "expired on" },
        { 1, 2, [], false, "is not valid before" },
    };

    public void Dispose()
    {
        _authority.Dispose();
        _other.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Certificates))]
    public void ACertificate_MustFit(int from, int to, string[] usages, bool isClustered, string? misfit)
    {
        var certificate = _authority.Issue(from, to, usages);

        var refused = Record.Exception(() => Load(certificate, isClustered, isClustered ? _authority.Path : null));

        Assert.Equal(misfit is null, refused is null);
        if (misfit is not null)
            Assert.Matches($"^{certificate.Path}: the certificate .*{misfit}.*--cert", Assert.IsType<InputException>(refused).Message);
    }

    [Fact]
    public void ACertificate_MustBeOfTheClustersAuthority() => Assert.Contains(
        "cannot be verified with the certificate authority in --cluster-authority",
        Assert.Throws<InputException>(() => Load(_other.Issue(), isClustered: true, _authority.Path)).Message);

    [Fact]
    public void AnAuthority_NeedsACertificateOfIt_AndMustBeReadable()
    {
        Assert.StartsWith("--cluster-authority: ", Assert.Throws<InputException>(() => Load(null, isClustered: true, _authority.Path)).Message);
        Assert.StartsWith("nowhere.pem: ", Assert.Throws<InputException>(() => Load(_authority.Issue(), isClustered: true, "nowhere.pem")).Message);
    }

    [Fact]
    public void AKeyOfAnotherCertificate_IsRefused()
    {
        var certificate = _authority.Issue();

        Assert.StartsWith(certificate.Path, Assert.Throws<InputException>(() => Load(certificate with { Key = _authority.Issue().Key }, isClustered: false, null)).Message);
    }

    [Fact]
    public void WithoutAnAuthority_OnlyTheSameCertificateIsAccepted()
    {
        var own = _authority.Issue();
        var identity = Load(own, isClustered: true, null);

        Assert.True(identity.Accepts(Shown(own), null));
        Assert.False(identity.Accepts(Shown(_authority.Issue()), null));
    }

    [Fact]
    public void WithAnAuthority_ItsCertificatesAreAccepted_WhileTheyFit()
    {
        var identity = Load(_authority.Issue(), isClustered: true, _authority.Path);

        Assert.True(identity.Accepts(Shown(_authority.Issue()), null));
        Assert.True(identity.Accepts(Shown(_authority.Issue(usages: _both)), null));
        Assert.False(identity.Accepts(Shown(_authority.Issue(usages: [TestAuthority.ForServers])), null));
        Assert.False(identity.Accepts(Shown(_authority.Issue(-2, -1)), null));
        Assert.False(identity.Accepts(Shown(_other.Issue()), null));
    }

    [Fact]
    public void AChainThatEndsBeforeARoot_IsNoticed()
    {
        using var intermediate = new TestAuthority(In("intermediate"), _authority);
        var (direct, behind) = (_authority.Issue(), intermediate.Issue());
        string whole = In("whole.pem"), alone = In("alone.pem");
        File.WriteAllText(whole, $"{File.ReadAllText(behind.Path)}\n{File.ReadAllText(_authority.Path)}");
        File.WriteAllText(alone, Shown(behind).ExportCertificatePem());

        string? Unknown(CertificateFiles files) => Load(files, isClustered: false, null).UnknownIssuer;

        Assert.Equal("CN=Test authority", Unknown(direct));
        Assert.Equal("CN=Test authority", Unknown(behind));
        Assert.Equal("CN=Test intermediate", Unknown(behind with { Path = alone }));
        Assert.Null(Unknown(behind with { Path = whole }));
    }

    private static X509Certificate2 Shown(CertificateFiles files) => X509CertificateLoader.LoadCertificateFromFile(files.Path);

    private ServerIdentity Load(CertificateFiles? certificate, bool isClustered, string? authority) => ServerIdentity.Load(
        new()
        {
            Data = _folder.Path,
            Certificate = certificate,
            Cluster = isClustered ? new("a", IPAddress.Loopback, 11111, 30000, authority) : null,
        },
        DateTimeOffset.UtcNow);

    private string In(string name) => Path.Combine(_folder.Path, name);
}
