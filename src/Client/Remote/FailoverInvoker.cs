using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;

namespace Starling.Client.Remote;

/// <summary>
/// Sends calls to the first healthy server of a cluster, and selects one again after a failure. It never repeats a call, because a
/// submission may have arrived. A single server is used without a health check. Thread-safe.
/// </summary>
/// <param name="servers">At least one address.</param>
/// <param name="patience">As for <see cref="ServerChannel.Open"/>.</param>
internal sealed class FailoverInvoker(IReadOnlyList<Uri> servers, TimeSpan? patience) : CallInvoker, IDisposable
{
    private static readonly TimeSpan _checkTimeout = TimeSpan.FromSeconds(10);

    private readonly GrpcChannel[] _channels = [.. servers.Select(server => ServerChannel.Open(server, patience))];
    private readonly Lock _gate = new();
    private volatile bool _isSelected;
    private volatile int _current;

    /// <summary>The server of the latest call.</summary>
    public Uri Address => servers[_current];

    /// <summary>Makes the next call select a server again.</summary>
    public void ReportFailure() => _isSelected = false;

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        SelectServer(options).BlockingUnaryCall(method, host, options, request);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        SelectServer(options).AsyncUnaryCall(method, host, options, request);

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        SelectServer(options).AsyncServerStreamingCall(method, host, options, request);

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        SelectServer(options).AsyncClientStreamingCall(method, host, options);

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        SelectServer(options).AsyncDuplexStreamingCall(method, host, options);

    public void Dispose()
    {
        foreach (var channel in _channels)
            channel.Dispose();
    }

    private CallInvoker SelectServer(CallOptions options)
    {
        lock (_gate)
        {
            if (!_isSelected && _channels.Length > 1)
                _current = FindServer(options.CancellationToken);
            _isSelected = true;
            return _channels[_current].CreateCallInvoker();
        }
    }

    // If none is healthy, one that responds can at least report what is wrong.
    private int FindServer(CancellationToken cancellation)
    {
        int? responding = null;
        foreach (var (index, channel) in _channels.Index())
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(_checkTimeout);
            try
            {
                var health = new Health.HealthClient(channel).Check(new(), cancellationToken: limit.Token);
                if (health.Status == HealthCheckResponse.Types.ServingStatus.Serving)
                    return index;
                responding ??= index;
            }
            catch (RpcException)
            {
                cancellation.ThrowIfCancellationRequested();
            }
        }

        return responding ?? 0;
    }
}
