namespace Starling.Server.Api;

/// <summary>
/// Protects the HTTP API against requests that other web sites make from a user's browser (DNS rebinding, CSRF): the header Host must name
/// this server, and a POST must be JSON, which browsers send to another site only if that site allows it.
/// </summary>
internal sealed class HttpGuard(RequestDelegate next, HostNames hosts, Rejections rejections, ILogger<HttpGuard> log)
{
    private static readonly ApiProblem _foreignHost = new(
        ProblemKind.Host, "The Host header does not match this server; to allow that name, start the server with --hosts NAME.");

    private static readonly ApiProblem _noJson = new(
        ProblemKind.ContentType, "The content type must be application/json, even if the body is empty.");

    private static readonly ApiProblem _compressed = new(
        ProblemKind.Encoding, "Compressed messages are not supported; send them uncompressed.");

    /// <summary>
    /// Handles a request. gRPC calls pass, since no browser can make one, but not compressed ones: few bytes could expand to very many.
    /// </summary>
    public async Task InvokeAsync(HttpContext http)
    {
        var request = http.Request;
        if (ApiProblem.IsGrpc(request) && request.Headers["grpc-encoding"].ToString() is not ("" or "identity"))
            await rejections.Reject(http, _compressed);
        else if (ApiProblem.IsGrpc(request))
            await next(http);
        else if (!hosts.Has(request.Host.Host))
            await rejections.Reject(http, _foreignHost);
        else if (HttpMethods.IsPost(request.Method) && !request.HasJsonContentType())
            await rejections.Reject(http, _noJson);
        else
            await Answer(http);
    }

    private async Task Answer(HttpContext http)
    {
        http.Response.Headers.XContentTypeOptions = "nosniff";
        http.Response.Headers.CacheControl = "no-store";
        try
        {
            await next(http);
        }
        catch (Exception e) when (ApiProblem.From(e) is { } problem && !http.Response.HasStarted)
        {
            await rejections.Reject(http, problem);
        }
        catch (Exception e) when (!http.RequestAborted.IsCancellationRequested && !http.Response.HasStarted)
        {
            log.RequestFailed(e, http.Request.Path);
            await ApiProblem.Internal.Write(http);
        }
    }
}

/// <summary>
/// The values of the header Host that name this server: localhost, the machine's name, the hosts of its URLs, those of --hosts, and every
/// IP address. A page of another site can only reach the server by that site's name.
/// </summary>
internal sealed class HostNames(ServerOptions options)
{
    private readonly HashSet<string> _names = new(
        ["localhost", Environment.MachineName, options.GrpcUrl.Host, options.HttpUrl.Host, .. options.Hosts],
        StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether a name is one of them.</summary>
    public bool Has(string name) => _names.Contains(name) || IPAddress.TryParse(name, out _);
}
