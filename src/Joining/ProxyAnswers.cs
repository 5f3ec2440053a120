using System.Net;

namespace Starling.Joining;

/// <summary>
/// Tells what something between client and server answers, such as an ingress without a backend, from what the server says: gRPC takes the
/// status of any HTTP response for the server's own, 404 for a method that it does not have.
/// </summary>
internal sealed class ProxyAnswers(HttpMessageHandler next) : DelegatingHandler(next)
{
    // These do not pass by themselves, unless the server was there before.
    private static readonly HttpStatusCode[] _lasting = [HttpStatusCode.Unauthorized, HttpStatusCode.Forbidden, HttpStatusCode.NotFound];

    /// <summary>Whether a call failed by such an answer.</summary>
    public static bool IsCauseOf(RpcException failure) => failure.Status.DebugException is ProxyException;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        var (status, type) = (response.StatusCode, response.Content.Headers.ContentType?.MediaType);
        if (status == HttpStatusCode.OK && type?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true)
            return response;
        var what = status == HttpStatusCode.OK ? $"content of type {type ?? "none"}" : $"{(int)status} {response.ReasonPhrase}".TrimEnd();
        response.Dispose();
        var why = $"the response was {what}, which a Starling server never sends; it comes from a proxy or from another program";
        var code = _lasting.Contains(status) ? StatusCode.Unimplemented : StatusCode.Unavailable;
        throw new RpcException(new(code, why, new ProxyException(why)));
    }

    private sealed class ProxyException(string message) : Exception(message);
}
