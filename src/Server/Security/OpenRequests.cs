namespace Starling.Server.Security;

/// <summary>
/// Ends requests whose callers would be turned away by now, since their token was revoked or has expired: streams of clients, rounds that
/// somebody watches, downloads. Whoever comes again hears the reason.
/// </summary>
internal sealed class OpenRequests(Tokens tokens, Rejections rejections, TimeProvider time, ILogger<OpenRequests> log) : BackgroundService
{
    private readonly OnDemandTimer _timer = new(TimeSpan.FromSeconds(1), time);

    // Of each the token's id.
    private readonly ConcurrentDictionary<OpenRequest, string> _open = [];

    /// <summary>Serves a request whose caller is known.</summary>
    public async Task Serve(HttpContext http, RequestDelegate next)
    {
        if (http.Features.Get<Caller>() is not { Token: { } token })
        {
            await next(http);
            return;
        }

        using var request = new OpenRequest(http);
        _open[request] = token;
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
        string[] invalid = [.. _open.Values.Distinct().Where(token => !tokens.IsValid(token))];
        foreach (var (request, _) in _open.Where(open => invalid.Contains(open.Value)))
            rejections.Add(new(ProblemKind.Unauthenticated, "The token is no longer valid, so the request was terminated."), request.End());
    }
}

/// <summary>A request under way. Its context is used for another one afterwards, so it must not be touched then.</summary>
internal sealed class OpenRequest(HttpContext http) : IDisposable
{
    private readonly string _path = $"{http.Request.Method} {http.Request.Path}";
    private readonly Lock _gate = new();
    private bool _isOver;

    /// <summary>Ends the request, unless it is over, and says which it was.</summary>
    public string End()
    {
        lock (_gate)
        {
            if (!_isOver)
                http.Abort();
        }

        return _path;
    }

    public void Dispose()
    {
        lock (_gate)
            _isOver = true;
    }
}
