using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Starling.Server.Startup;

/// <summary>
/// The server's certificate, used towards clients and other silos, and the authority that issues the silos' certificates. Both are read and
/// checked once, at the start.
/// </summary>
/// <param name="Shown">The certificate with its private key, and those of its issuers that are sent with it; null: no TLS.</param>
/// <param name="Authority">Issues the certificates of the cluster's silos; null: all silos have the same certificate.</param>
internal sealed record ServerIdentity(SslStreamCertificateContext? Shown, X509Certificate2? Authority)
{
    private const string UsageExtension = "2.5.29.37";
    private static readonly Oid _server = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid _client = new("1.3.6.1.5.5.7.3.2");

    /// <summary>Reads the files that the options name.</summary>
    /// <param name="now">The certificate must be valid now.</param>
    /// <exception cref="InputException">A file cannot be read, or the certificate does not fit.</exception>
    public static ServerIdentity Load(ServerOptions options, DateTimeOffset now)
    {
        var place = options.Cluster;
        if (options.Certificate is not { } files)
        {
            return place?.Authority is null
                ? new(null, null)
                : throw new InputException(
                    "--cluster-authority: this option requires a server certificate; specify one with --cert and --key.");
        }

        var (own, others) = Certificates.Load(files);
        var authority = place?.Authority is { } path ? Certificates.LoadAuthority(path) : null;
        using var chain = Chain(authority is null ? others : [.. others, authority]);
        var isWhole = chain.Build(own) || chain.ChainStatus.All(status => status.Status != X509ChainStatusFlags.PartialChain);
        var identity = new ServerIdentity(SslStreamCertificateContext.Create(own, others, offline: true), authority)
        {
            UnknownIssuer = isWhole ? null : chain.ChainElements[^1].Certificate.Issuer,
        };
        if (identity.Misfit(place is not null, now) is { } misfit)
            throw new InputException($"{files.Path}: {misfit}");
        return identity;
    }

    /// <summary>The certificate with its private key; null: no TLS.</summary>
    public X509Certificate2? Certificate => Shown?.TargetCertificate;

    /// <summary>
    /// The issuer at which the certificate's chain breaks off, since its certificate is neither in the files nor trusted by this machine;
    /// null: the chain is complete. Clients that do not have the issuer's certificate will not trust the server.
    /// </summary>
    public string? UnknownIssuer { get; private init; }

    /// <summary>
    /// Whether another silo of the cluster may show this certificate: one of the authority where there is one, else this server's own.
    /// Names in it do not count: silos reach each other by address.
    /// </summary>
    /// <param name="shown">The other silo's certificate; its possession of the key was checked in the handshake.</param>
    /// <param name="with">Further certificates that it sent.</param>
    public bool Accepts(X509Certificate2 shown, X509Chain? with) => Authority is null
        ? shown.RawDataMemory.Span.SequenceEqual(Certificate!.RawDataMemory.Span)
        : IsIssued(shown, with?.ChainPolicy.ExtraStore ?? [], out _);

    private string? Misfit(bool isClustered, DateTimeOffset now)
    {
        var certificate = Certificate!;
        if (now < certificate.NotBefore)
        {
            return $"the certificate is not valid before {certificate.NotBefore.ToUniversalTime():u}; check this machine's clock, or "
                + "specify another certificate with --cert.";
        }

        if (now > certificate.NotAfter)
            return $"the certificate expired on {certificate.NotAfter.ToUniversalTime():u}; specify another with --cert.";
        if (!IsFor(_server))
            return "the certificate cannot be used by a server: its extended key usage lacks serverAuth; specify another with --cert.";
        if (isClustered && !IsFor(_client))
        {
            return "the certificate cannot be used by a silo, which also acts as a TLS client: its extended key usage lacks clientAuth; "
                + "specify another with --cert.";
        }

        return Authority is null || IsIssued(certificate, [], out var why)
            ? null
            : $"the certificate cannot be verified with the certificate authority in --cluster-authority: {why}";
    }

    // A certificate without the extension is valid for every usage.
    private bool IsFor(Oid usage) =>
        Certificate!.Extensions[UsageExtension] is not X509EnhancedKeyUsageExtension { EnhancedKeyUsages: var usages }
        || usages.Cast<Oid>().Any(listed => listed.Value == usage.Value);

    // Orleans sends a silo's certificate without its issuers', so use the intermediate certificates of this server's file, too.
    private bool IsIssued(X509Certificate2 certificate, IEnumerable<X509Certificate2> with, out string why)
    {
        using var chain = Chain([.. Shown!.IntermediateCertificates, .. with]);
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(Authority!);
        chain.ChainPolicy.ApplicationPolicy.Add(_server);
        chain.ChainPolicy.ApplicationPolicy.Add(_client);
        var isIssued = chain.Build(certificate);
        why = string.Join(", ", chain.ChainStatus.Select(status => status.StatusInformation.TrimEnd('.')).Distinct());
        return isIssued;
    }

    // Uses local certificates only; nothing is downloaded.
    private static X509Chain Chain(IEnumerable<X509Certificate2> with)
    {
        var chain = new X509Chain();
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.ExtraStore.AddRange(with.ToArray());
        return chain;
    }
}

/// <summary>Reads certificates.</summary>
internal static class Certificates
{
    private const string Remedy = "Specify PEM files with --cert and --key, or a .pfx file with its password in STARLING_CERT_PASSWORD.";

    /// <summary>A certificate with its private key, and the other certificates in its file, which are those of its issuers.</summary>
    /// <exception cref="InputException">They cannot be read, or there is no private key.</exception>
    public static (X509Certificate2 Own, X509Certificate2Collection Others) Load(CertificateFiles files)
    {
        var (own, all) = Read(
            files.Path, $"cannot read a certificate with a private key from this file: {{0}} {Remedy}",
            () => (Open(files), OpenAll(files)));
        return own.HasPrivateKey
            ? (own, [.. all.Where(other => !other.RawDataMemory.Span.SequenceEqual(own.RawDataMemory.Span))])
            : throw new InputException($"{files.Path}: the private key of the certificate is missing; specify it with --key.");
    }

    /// <summary>The certificate of an authority, without a private key.</summary>
    /// <exception cref="InputException">It cannot be read.</exception>
    public static X509Certificate2 LoadAuthority(string path) => Read(
        path,
        "cannot read a certificate from this file: {0} Specify the certificate authority's certificate, in PEM or DER format, with "
        + "--cluster-authority.",
        () => X509CertificateLoader.LoadCertificateFromFile(path));

    private static bool IsPfx(CertificateFiles files) => Path.GetExtension(files.Path).ToLowerInvariant() is ".pfx" or ".p12";

    private static X509Certificate2 Open(CertificateFiles files) => files.Password switch
    {
        var password when IsPfx(files) => X509CertificateLoader.LoadPkcs12FromFile(files.Path, password),
        { } password => ForTls(X509Certificate2.CreateFromEncryptedPemFile(files.Path, password, files.Key)),
        null => ForTls(X509Certificate2.CreateFromPemFile(files.Path, files.Key)),
    };

    // A key read from PEM exists only in this process, where the TLS library of Windows cannot use it. PKCS #12 imports it.
    private static X509Certificate2 ForTls(X509Certificate2 fromPem)
    {
        if (!OperatingSystem.IsWindows())
            return fromPem;
        using (fromPem)
            return X509CertificateLoader.LoadPkcs12(fromPem.Export(X509ContentType.Pkcs12), password: null);
    }

    private static X509Certificate2Collection OpenAll(CertificateFiles files)
    {
        if (IsPfx(files))
            return X509CertificateLoader.LoadPkcs12CollectionFromFile(files.Path, files.Password);
        var all = new X509Certificate2Collection();
        all.ImportFromPemFile(files.Path);
        return all;
    }

    private static T Read<T>(string path, string fault, Func<T> open)
    {
        try
        {
            return open();
        }
        // ArgumentException: the key is that of another certificate.
        catch (Exception e) when (e is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            throw new InputException($"{path}: {string.Format(fault, e.Message)}");
        }
    }
}
