namespace Starling.Server.Startup;

/// <summary>Where a server may listen: beyond its own machine only with TLS and tokens.</summary>
internal static class ListenRules
{
    /// <summary>The protection that the URLs need and lack, such as "TLS and tokens"; null if none.</summary>
    /// <exception cref="InputException">Protection is missing and --insecure is not given, or a URL is invalid.</exception>
    public static string? Check(ServerOptions options, Tokens tokens) => (CheckPlaces(options), CheckUrls(options, tokens)) switch
    {
        ({ } forSilos, { } forClients) => $"{forClients}, and without {forSilos}",
        var (forSilos, forClients) => forClients ?? forSilos,
    };

    /// <summary>Does the checks that need neither database nor tokens.</summary>
    /// <returns>The protection that the silo needs and lacks; null if none.</returns>
    /// <exception cref="InputException">Traffic between silos would be unprotected, or a URL is invalid.</exception>
    public static string? CheckPlaces(ServerOptions options)
    {
        foreach (var url in (Uri[])[options.GrpcUrl, options.HttpUrl])
        {
            if (url.Scheme is not ("http" or "https") || url.PathAndQuery != "/")
                throw new InputException($"--urls: {url} is not a valid URL to listen on. Example: http://127.0.0.1:5080");
            if (url.Scheme == "https" && options.Certificate is null)
                throw new InputException($"--urls: {url} needs a certificate; specify one with --cert and --key.");
        }

        if (options.Cluster is not { } place || options.Certificate is not null || IPAddress.IsLoopback(place.Address))
            return null;
        return options.IsInsecure
            ? "TLS between silos"
            : throw new InputException(
                $"--advertise: {place.Address} is reachable from other machines, but TLS between silos is missing: specify a certificate "
                + "with --cert and --key, or pass --insecure if only you can access the network.");
    }

    private static string? CheckUrls(ServerOptions options, Tokens tokens)
    {
        Uri[] open = [.. new[] { options.GrpcUrl, options.HttpUrl }.Where(url => !url.IsLoopback)];
        if (open.Length == 0)
            return null;
        var missing = (Array.TrueForAll(open, url => url.Scheme == Uri.UriSchemeHttps), tokens.AreNone) switch
        {
            (true, false) => null,
            (true, true) => "tokens",
            (false, false) => "TLS",
            _ => "TLS and tokens",
        };
        return missing is null || options.IsInsecure
            ? missing
            : throw new InputException(
                $"--urls: {open[0]} is reachable from other machines, but {missing} {(missing == "TLS" ? "is" : "are")} missing: use https "
                + "URLs with --cert and --key and create a token with `starling token create`, or pass --insecure if only you can "
                + "access the network.");
    }
}
