namespace Starling.Server.Security;

/// <summary>
/// Ends requests whose callers would be turned away by now, since their token was revoked or has expired: streams of clients, rounds that
/// somebody watches, downloads. Whoever comes again hears the reason.
/// </summary>
internal sealed class OpenRequests(Tokens tokens, Rejections rejections, TimeProvider time, ILogger<OpenRequests> log) : BackgroundService
{
    private readonly OnDemandTimer _timer = new(TimeSpan.FromSeconds(1), time);

    // Cancelling a key aborts its request.
    private readonly ConcurrentDictionary<CancellationTokenSource, (string Token, string Path)> _open = [];

    /// <summary>Serves a request whose caller is known.</summary>
    public async Task Serve(HttpContext http, RequestDelegate next)
    {
        if (http.Features.Get<Caller>() is not { Token: { } token })
        {
            await next(http);
            return;
        }

        // The context is used for another request afterwards. Disposing of the registration waits for an abort that has begun.
        var request = new CancellationTokenSource();
        using var abort = request.Token.Register(http.Abort);
        _open[request] = (token, $"{http.Request.Method} {http.Request.Path}");
        _timer.Wake();
        try
        {
            await next(http);
        }
        finally
        {
            _open.TryRemove(request, out _);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            await _timer.NextTick(() => !_open.IsEmpty, stoppingToken);
            try
            {
                EndInvalid();
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                log.RequestFailed(e, "Checking the tokens of open requests");
            }
        }
    }

    private void EndInvalid()
    {
        string[] invalid = [.. _open.Values.Select(open => open.Token).Distinct().Where(token => !tokens.IsValid(token))];
        foreach (var (request, (_, path)) in _open.Where(open => invalid.Contains(open.Value.Token)))
        {
            request.Cancel();
            rejections.Add(new(ProblemKind.Unauthenticated, "The token is no longer valid, so the request was terminated."), path);
        }
    }
}
