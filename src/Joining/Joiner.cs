namespace Starling.Joining;

/// <summary>Runs an external client: it connects to a server, trains when the server requests it, and reconnects if necessary.</summary>
/// <param name="request">The experiment to join, the client's ID and its data.</param>
/// <param name="time">The clock, or null for the system clock.</param>
/// <example>
/// <code>
/// var samples = DataLoader.LoadOwn(NpzSource.Kind, ("path", "mine.npz"));
/// var end = await new Joiner(new JoinRequest(new Uri("http://127.0.0.1:5080"), "", 5, samples, "state")).Run(CancellationToken.None);
/// </code>
/// </example>
public sealed class Joiner(JoinRequest request, TimeProvider? time = null)
{
    private static readonly TimeSpan _firstPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan _maxPause = TimeSpan.FromSeconds(5);

    // After these a retry would end in the same way, but for an experiment that may still come, and a proxy whose server is only away.
    private static readonly StatusCode[] _final =
    [
        StatusCode.Unauthenticated, StatusCode.PermissionDenied, StatusCode.NotFound, StatusCode.FailedPrecondition,
        StatusCode.InvalidArgument, StatusCode.Aborted, StatusCode.Unimplemented,
    ];

    private readonly TimeProvider _time = time ?? TimeProvider.System;

    /// <summary>Takes part in the experiment until it ends.</summary>
    /// <param name="cancellation">Disconnects the client. Its state is kept, so it can join again.</param>
    /// <exception cref="InputException">
    /// The samples do not fit the experiment, or the client requires secure aggregation and the experiment does not provide it.
    /// </exception>
    /// <exception cref="StarlingException">Another process is running as this client with the same state directory.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was cancelled.</exception>
    public async Task<JoinEnd> Run(CancellationToken cancellation)
    {
        using var work = new RequestWork(request);
        var (lost, pause, told) = (_time.GetTimestamp(), _firstPause, "");
        while (true)
        {
            using var connection = new Connection(request, work, _time);
            var why = "the server closed the stream";
            var isEarly = false;
            try
            {
                if (await connection.Run(cancellation) is { } finished)
                    return EndOf(finished);
            }
            catch (RpcException e)
            {
                cancellation.ThrowIfCancellationRequested();
                isEarly = e.StatusCode == StatusCode.NotFound && work.Experiment == "" && _time.GetElapsedTime(lost) < request.Retry;
                if (_final.Contains(e.StatusCode) && !isEarly && !(work.HasJoined && IsOfProxy(e)))
                    return new(JoinEndReason.Refused, $"{request.Server} rejected client {request.Client}: {e.Status.Detail}");
                why = ServerChannel.Explain(e, request.Server, "");
            }

            (lost, told) = connection.HasJoined ? (_time.GetTimestamp(), "") : (lost, told);
            if (_time.GetElapsedTime(lost) > request.Retry)
                return new(JoinEndReason.Refused, $"{request.Server} has been unreachable for {request.Retry.TotalSeconds} seconds: {why}");
            var news = isEarly
                ? $"{request.Server}: {why.TrimEnd('.')}; retrying"
                : $"the connection to {request.Server} was lost ({why.TrimEnd('.')}); reconnecting";
            if (news != told)
                request.Report(told = news);
            pause = connection.HasSucceeded ? _firstPause : pause;
            await Task.Delay(pause, _time, cancellation);
            pause = pause * 2 < _maxPause ? pause * 2 : _maxPause;
        }
    }

    // Some proxies speak gRPC themselves: Envoy says so that it has no route.
    private static bool IsOfProxy(RpcException e) => e.StatusCode == StatusCode.Unimplemented || ProxyAnswers.IsCauseOf(e);

    private static JoinEnd EndOf(Finished finished) => finished.State switch
    {
        "complete" => new(JoinEndReason.Complete, finished.FinalHash),
        "diverged" => new(JoinEndReason.Diverged, finished.Reason),
        _ => new(JoinEndReason.Refused, $"The experiment was {finished.State}. {finished.Reason}"),
    };
}
