using System.Net;
using Starling.Experiments.Sites;

namespace Starling.Testing;

/// <summary>Gives a request without a token that of the server's owner, as Starling's own clients do.</summary>
public sealed class AsOwner(HttpMessageHandler? next = null) : DelegatingHandler(next ?? new SocketsHttpHandler())
{
    /// <summary>Whether to add the token now.</summary>
    public Func<bool> IsWanted { get; init; } = () => true;

    /// <summary>The server behind a proxy, or null if requests go to it directly.</summary>
    public Uri? Server { get; init; }

    /// <summary>Returns the owner's token of the server at a loopback address, or null.</summary>
    public static string? FindToken(Uri server) =>
        server is { IsLoopback: true, Port: > 0 } ? OwnerTokenFile.Read(new(IPAddress.Loopback, server.Port)) : null;

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (!request.Headers.Contains("authorization") && IsWanted() && FindToken(Server ?? request.RequestUri!) is { } token)
            request.Headers.Authorization = new("Bearer", token);
        return base.SendAsync(request, cancellationToken);
    }
}
