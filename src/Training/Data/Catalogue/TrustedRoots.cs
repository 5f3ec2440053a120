using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Starling.Training.Data.Catalogue;

/// <summary>
/// Makes HTTPS and gRPC clients trust the certificate authorities in <c>SSL_CERT_FILE</c>, in addition to the system's. .NET itself reads
/// that variable only on Linux.
/// </summary>
internal static class TrustedRoots
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    /// <summary>The PEM file that <c>SSL_CERT_FILE</c> names, or null if the variable is not set.</summary>
    public static string? PemFile => Environment.GetEnvironmentVariable("SSL_CERT_FILE") is { Length: > 0 } file ? file : null;

    /// <summary>Creates an HTTP client that trusts <see cref="PemFile"/>.</summary>
    public static HttpClient CreateClient() => new(new SocketsHttpHandler { SslOptions = Options(PemFile) });

    /// <summary>Returns TLS options that trust the certificates in a PEM file. It is read only if the system rejects a chain.</summary>
    /// <param name="file">The file, or null to trust only the system's certificate authorities.</param>
    public static SslClientAuthenticationOptions Options(string? file) => file is null ? new() : new()
    {
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            errors == SslPolicyErrors.None || Verify(file, certificate as X509Certificate2, chain, errors),
    };

    // Throws instead of returning false, for which .NET would report only that a callback rejected the certificate.
    private static bool Verify(string file, X509Certificate2? certificate, X509Chain? sent, SslPolicyErrors errors)
    {
        if (certificate is null || errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            throw new AuthenticationException($"The remote certificate is not valid for this host name: {errors}");
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        (policy.TrustMode, policy.RevocationMode) = (X509ChainTrustMode.CustomRootTrust, X509RevocationMode.NoCheck);
        policy.DisableCertificateDownloads = true;
        policy.ApplicationPolicy.Add(new(ServerAuthentication));
        policy.CustomTrustStore.AddRange(Read(file));
        policy.ExtraStore.AddRange(sent?.ChainPolicy.ExtraStore ?? []);
        return chain.Build(certificate) ? true : throw new AuthenticationException(
            "The remote certificate is invalid because of errors in the certificate chain: "
            + string.Join(", ", chain.ChainStatus.Select(status => status.Status).Distinct()));
    }

    private static X509Certificate2Collection Read(string file)
    {
        X509Certificate2Collection roots = [];
        try
        {
            roots.ImportFromPemFile(file);
            return roots.Count > 0 ? roots : throw new AuthenticationException($"{file} contains no certificate in PEM format");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new AuthenticationException($"{file} cannot be read: {e.Message}", e);
        }
    }
}
