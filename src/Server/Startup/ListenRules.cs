namespace Starling.Server.Startup;

/// <summary>Where a server may listen: beyond its own machine, or for other silos, only with TLS.</summary>
internal static class ListenRules
{
    /// <summary>Returns the protection that <c>--insecure</c> has waived, such as "TLS"; null if none.</summary>
    /// <exception cref="InputException">Protection is missing and --insecure is not given, or a URL is invalid.</exception>
    public static string? Check(ServerOptions options) => (CheckUrls(options), CheckSilos(options)) switch
    {
        ({ } forClients, { } forSilos) => $"{forClients}, and without {forSilos}",
        var (forClients, forSilos) => forClients ?? forSilos,
    };

    // Silos know each other only by their certificates, and every account of a machine can reach its loopback address.
    private static string? CheckSilos(ServerOptions options)
    {
        if (options.Cluster is null || options.Certificate is not null)
            return null;
        return options.IsInsecure
            ? "TLS between silos"
            : throw new InputException(
                "--cluster: without TLS, whoever reaches a silo's port controls the cluster: specify a certificate with --cert and "
                + "--key, or pass --insecure if only you can access the machines and the network.");
    }

    private static string? CheckUrls(ServerOptions options)
    {
        Uri[] urls = [options.GrpcUrl, options.HttpUrl];
        foreach (var url in urls)
        {
            if (url.Scheme is not ("http" or "https") || url.PathAndQuery != "/")
                throw new InputException($"--urls: {url} is not a valid URL to listen on. Example: http://127.0.0.1:5080");
            if (url.Scheme == "https" && options.Certificate is null)
                throw new InputException($"--urls: {url} needs a certificate; specify one with --cert and --key.");
        }

        if (Array.Find(urls, url => !url.IsLoopback && url.Scheme != Uri.UriSchemeHttps) is not { } open)
            return null;
        return options.IsInsecure
            ? "TLS"
            : throw new InputException(
                $"--urls: {open} is reachable from other machines, but TLS is missing: use https URLs with --cert and --key, or pass "
                + "--insecure if only you can access the network.");
    }
}
