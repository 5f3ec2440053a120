using System.Net;

namespace Starling.Joining;

/// <summary>Adds the owner's token to calls of a local server, and keeps every token from a plain connection that was not meant.</summary>
internal sealed class TokenHandler(Uri server, HttpMessageHandler next) : DelegatingHandler(next)
{
    private const string Unauthenticated = "16";

    private static readonly TimeSpan _probeTimeout = TimeSpan.FromSeconds(5);

    private volatile bool _mayGetTokens = server.IsLoopback || server.Scheme == Uri.UriSchemeHttps;

    /// <summary>The address to connect to. The name localhost also stands for ::1, where another account may listen.</summary>
    public Uri Target { get; } = server.Host == "localhost" && ReadOwnerToken(server) is not null
        ? new UriBuilder(server) { Host = $"{IPAddress.Loopback}" }.Uri
        : server;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (Target != server)
            request.Headers.Host = server.Authority;
        if (!request.Headers.Contains("authorization"))
            return await SendAsOwner(request, cancellationToken);
        if (!_mayGetTokens)
            await RequirePlainServer(request, cancellationToken);
        return await base.SendAsync(request, cancellationToken);
    }

    private static string? ReadOwnerToken(Uri server)
    {
        if (!server.IsLoopback)
            return null;
        return OwnerTokenFile.Read(new(IPAddress.TryParse(server.Host, out var address) ? address : IPAddress.Loopback, server.Port));
    }

    // The file is read for each call, because a server draws a new token when it restarts.
    private async Task<HttpResponseMessage> SendAsOwner(HttpRequestMessage request, CancellationToken cancellation)
    {
        var token = Target.HostNameType == UriHostNameType.Dns ? null : ReadOwnerToken(Target);
        if (token is not null)
            request.Headers.Authorization = new("Bearer", token);
        var response = await base.SendAsync(request, cancellation);
        var isRejected = response.Headers.TryGetValues("grpc-status", out var status) && status.Contains(Unauthenticated);
        if (!isRejected || ReadOwnerToken(server) == token)
            return response;
        response.Dispose();
        throw new RpcException(new(StatusCode.Unavailable, "the server has just restarted"));
    }

    // Only a server with --insecure answers without TLS. One missing letter in the address must not expose the token.
    private async Task RequirePlainServer(HttpRequestMessage request, CancellationToken cancellation)
    {
        using var probe = new HttpRequestMessage(HttpMethod.Post, new Uri(request.RequestUri!, "/grpc.health.v1.Health/Check"))
        {
            Version = request.Version,
            VersionPolicy = request.VersionPolicy,
            Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } },
        };

        // gRPC keeps the connection that it has chosen in the options.
        foreach (var (key, value) in request.Options)
            probe.Options.Set(new(key), value);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(_probeTimeout);
        try
        {
            (await base.SendAsync(probe, limit.Token)).Dispose();
            _mayGetTokens = true;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            throw new RpcException(new(StatusCode.Unavailable, "it does not answer without TLS, so the token was not sent; try https://"));
        }
    }
}
