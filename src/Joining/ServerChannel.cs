using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Net.Client;

namespace Starling.Joining;

/// <summary>gRPC channels to a server.</summary>
internal static class ServerChannel
{
    // A server need not limit what it sends in one message.
    private const int MaxMessage = 64 << 20;
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Creates a channel; it connects with the first call. A server on this machine is never reached through a proxy.</summary>
    /// <param name="patience">
    /// After so much silence during a call the other end is asked for a sign of life, and after as much again the connection is given up;
    /// null: 15 seconds.
    /// </param>
    public static GrpcChannel Open(Uri server, TimeSpan? patience = null)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = !server.IsLoopback,
            SslOptions = TrustedRoots.Options(TrustedRoots.PemFile),
            AllowAutoRedirect = false,
            EnableMultipleHttp2Connections = true,
            ConnectTimeout = _connectTimeout,
            KeepAlivePingDelay = patience ?? _patience,
            KeepAlivePingTimeout = patience ?? _patience,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
        };
        var tokens = new TokenHandler(server, new ProxyAnswers(handler));
        return GrpcChannel.ForAddress(tokens.Target, new GrpcChannelOptions
        {
            HttpHandler = tokens,
            DisposeHttpClient = true,
            MaxReceiveMessageSize = MaxMessage,
        });
    }

    /// <summary>Why a call failed, and the remedy.</summary>
    /// <param name="remedy">Used where the exception suggests no other.</param>
    public static string Explain(RpcException failure, Uri server, string remedy) =>
        Causes(failure).OfType<AuthenticationException>().LastOrDefault() is { } untrusted
            ? $"its certificate is not trusted on this machine ({untrusted.Message.TrimEnd('.')}). {Authority()}"
            : $"{Reason(failure, server)}.{Proxy.Hint(server)}{(remedy == "" ? "" : " ")}{remedy}";

    /// <summary>Whether a call failed because connecting took too long. gRPC reports this as a cancellation without a message.</summary>
    public static bool IsConnectTimeout(RpcException failure) => Causes(failure).Any(cause => cause is TimeoutException);

    /// <summary>
    /// Whether writing to a request stream failed because its call has ended, in which case the response gives the reason. gRPC does not
    /// wrap all of these exceptions.
    /// </summary>
    public static bool IsEndOfCall(Exception failure) =>
        failure is RpcException or OperationCanceledException or InvalidOperationException or IOException;

    private static string Reason(RpcException failure, Uri server)
    {
        if (IsConnectTimeout(failure))
            return $"no {(server.Scheme == "https" ? "TLS " : "")}connection was established within {_connectTimeout.TotalSeconds} seconds";
        return Causes(failure).OfType<SocketException>().FirstOrDefault() switch
        {
            null when Causes(failure).Any(cause => cause is ObjectDisposedException) => "the connection was closed",
            null => failure.Status.Detail.TrimEnd('.'),
            { SocketErrorCode: SocketError.ConnectionRefused } => "the connection was refused",
            { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData } => "the host name was not found",
            var other => other.Message.TrimEnd('.'),
        };
    }

    // A relative path is a common reason for a missing file.
    private static string Authority() =>
        TrustedRoots.PemFile is { } file && !File.Exists(file)
            ? $"SSL_CERT_FILE is set to {file}, but there is no such "
                + $"file{(Path.IsPathRooted(file) ? "" : $" in {Environment.CurrentDirectory}")}; use the full path."
            : "Set SSL_CERT_FILE to a PEM file with the certificate of its certificate authority.";

    private static IEnumerable<Exception> Causes(RpcException failure)
    {
        for (var cause = failure.Status.DebugException; cause is not null; cause = cause.InnerException)
            yield return cause;
    }
}
