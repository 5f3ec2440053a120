namespace Starling.Training.Data.Catalogue;

/// <summary>The HTTP proxy that the environment names: http_proxy, https_proxy, all_proxy, with the exceptions in no_proxy.</summary>
internal static class Proxy
{
    /// <summary>
    /// A sentence, after a space, on the proxy that stands between this machine and an address; empty where there is none.
    /// </summary>
    /// <param name="address">What cannot be reached.</param>
    public static string Hint(Uri address)
    {
        if (address.IsLoopback || HttpClient.DefaultProxy.IsBypassed(address) || HttpClient.DefaultProxy.GetProxy(address) is not { } proxy)
            return "";

        // Without the name and password that may stand in it.
        return $" The request uses the proxy {proxy.Scheme}://{proxy.Authority}, which is set in {address.Scheme}_proxy or all_proxy; to "
            + $"connect directly, set no_proxy={address.Host}.";
    }
}
