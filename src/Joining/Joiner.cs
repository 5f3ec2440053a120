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
        using var work = new RequestWork(request) { Policy = SiteConsent.ReadPolicy(request) };
        return (await TakePart(work, cancellation)).End;
    }

    /// <summary>
    /// Takes part in the server's experiments one after another, oldest first, and returns the outcome of each. It passes over those that
    /// do not fit this client, and ends when no experiment has come for <see cref="JoinRequest.Retry"/>, or the server rejects the token.
    /// Every administrator of the server can then train on this client's samples.
    /// </summary>
    /// <param name="cancellation">Disconnects the client. Its state is kept, so it can follow again.</param>
    /// <exception cref="InputException">The request names an experiment, or requires secure aggregation.</exception>
    /// <exception cref="StarlingException">Another process is running as this client with the same state directory.</exception>
    public IAsyncEnumerable<JoinEnd> Follow(CancellationToken cancellation) => new Follower(request, this).Run(cancellation);

    /// <summary>Takes part in one experiment. The status is OK if the experiment ended, and otherwise says why the client left.</summary>
    internal async Task<(JoinEnd End, StatusCode Status)> TakePart(RequestWork work, CancellationToken cancellation)
    {
        var (lost, pause, told) = (_time.GetTimestamp(), _firstPause, new Dictionary<Uri, string>());
        Uri[] servers = [request.Server, .. request.FallbackServers];
        for (var (next, failures) = (0, 0); ; next = (next + 1) % servers.Length)
        {
            var server = servers[next];
            using var connection = new Connection(request, work, _time);
            var why = "the server closed the stream";
            var isEarly = false;
            try
            {
                if (await connection.Run(server, cancellation) is { } finished)
                {
                    work.EndExperiment(finished);
                    return (EndOf(finished) with { FinalModelFile = connection.FinalModelFile }, StatusCode.OK);
                }

                if (request.DryRun is not null && work.Ready is not null)
                {
                    work.DeleteDownloads();
                    return (new(JoinEndReason.Complete, ""), StatusCode.OK);
                }

                connection.ThrowIfDeclined();
            }
            catch (RpcException e)
            {
                cancellation.ThrowIfCancellationRequested();
                connection.ThrowIfDeclined();
                isEarly = e.StatusCode == StatusCode.NotFound && work.Experiment == "" && _time.GetElapsedTime(lost) < request.RetryLimit;
                if (_final.Contains(e.StatusCode) && !isEarly && !((work.HasJoined || failures < servers.Length - 1) && IsOfProxy(e)))
                    return (new(JoinEndReason.Refused, $"{server} rejected client {request.Client}: {e.Status.Detail}"), e.StatusCode);
                why = ServerChannel.Explain(e, server, "");
            }

            (lost, told) = connection.HasJoined ? (_time.GetTimestamp(), []) : (lost, told);
            (pause, failures) = connection.HasSucceeded || connection.HasSentStatistics ? (_firstPause, 1) : (pause, failures + 1);
            var news = (isEarly, connection.HasSentStatistics) switch
            {
                (true, _) => $"{server}: {why.TrimEnd('.')}; retrying",
                (_, true) => $"{server}: {why.TrimEnd('.')}; joining again to train",
                _ => $"the connection to {server} was lost ({why.TrimEnd('.')}); reconnecting",
            };

            // Every server is tried once before the client pauses or gives up.
            var hasTriedAll = failures % servers.Length == 0;
            if (hasTriedAll && !isEarly && _time.GetElapsedTime(lost) > request.RetryLimit)
                return (Unreachable(servers, why), StatusCode.Unavailable);
            if (news != told.GetValueOrDefault(server))
                request.Report(told[server] = news);
            if (!hasTriedAll)
                continue;
            await Task.Delay(pause, _time, cancellation);
            pause = pause * 2 < _maxPause ? pause * 2 : _maxPause;
        }
    }

    private JoinEnd Unreachable(Uri[] servers, string why) => new(
        JoinEndReason.Refused,
        $"{string.Join(", ", servers.AsEnumerable())} {(servers.Length == 1 ? "has" : "have")} been unreachable for "
        + $"{request.Retry.TotalSeconds} seconds: {why}");

    // Some proxies speak gRPC themselves: Envoy says so that it has no route.
    private static bool IsOfProxy(RpcException e) => e.StatusCode == StatusCode.Unimplemented || ProxyAnswers.IsCauseOf(e);

    private static JoinEnd EndOf(Finished finished) => finished.State switch
    {
        "complete" => new(JoinEndReason.Complete, finished.FinalHash),
        "diverged" => new(JoinEndReason.Diverged, finished.Reason),
        _ => new(JoinEndReason.Refused, $"The experiment was {finished.State}. {finished.Reason}"),
    };
}
