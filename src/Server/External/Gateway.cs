namespace Starling.Server.External;

/// <summary>The sessions of external clients on this silo: finds them, sends heartbeats, and ends them with their experiment.</summary>
internal sealed class Gateway(SessionServices services, ILocalSiloDetails silo, ClusterHealth health, ILogger<Gateway> log)
    : BackgroundService
{
    /// <summary>Heartbeat interval of both ends, in seconds.</summary>
    public const int HeartbeatSeconds = 10;

    private const int MaxSessions = 4096;
    private const int TimeoutSeconds = 3 * HeartbeatSeconds;

    private readonly OnDemandTimer _timer = new(TimeSpan.FromSeconds(1), services.Silo.Time);
    private readonly ConcurrentDictionary<long, ClientSession> _sessions = [];
    private long _last;

    /// <summary>The number of clients that work on an order, and of those that wait for one.</summary>
    public (int Working, int Waiting) Count()
    {
        var sessions = _sessions.Values;
        var working = sessions.Count(session => session.Orders.IsPending);
        return (working, sessions.Count - working);
    }

    /// <summary>Why clients should use another silo, or null if this one can serve them.</summary>
    public string? Obstacle => health.IsCutOff ? $"{health.Text} Join another silo." : null;

    /// <exception cref="RpcException">The silo has the maximum number of sessions.</exception>
    public ClientSession Open(Slot slot)
    {
        // A client has at most one session that is not ready; of those that are, its grain keeps the newest.
        foreach (var other in _sessions.Values.Where(other => other.Ready is null && other.Slot.IsSame(slot)))
            other.Replace();
        var session = new ClientSession(new(silo.SiloAddress.ToParsableString(), Interlocked.Increment(ref _last)), slot, services);
        _sessions[session.Address.Session] = session;
        _timer.Wake();
        if (_sessions.Count <= MaxSessions)
            return session;
        _sessions.TryRemove(session.Address.Session, out _);
        throw new RpcException(new(
            StatusCode.ResourceExhausted, $"This server has reached its limit of {MaxSessions} client streams; join again later."));
    }

    public void Close(ClientSession session) => _sessions.TryRemove(session.Address.Session, out _);

    /// <summary>A session of this silo, or null if it is closed.</summary>
    public ClientSession? Find(long session) => _sessions.GetValueOrDefault(session);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var leave = stoppingToken.Register(() => EndAll("The server is shutting down; join again."));
        services.Silo.ReplyFiles.RemoveSums();
        for (var checking = Task.CompletedTask; ;)
        {
            await _timer.NextTick(() => !_sessions.IsEmpty, stoppingToken);

            // A check is not awaited, because it may hang on the very database whose loss must end the sessions.
            if (Obstacle is { } obstacle)
                EndAll(obstacle);
            else if (checking.IsCompleted)
                checking = TryCheckAll(stoppingToken);
        }
    }

    private void EndAll(string reason)
    {
        foreach (var session in _sessions.Values)
            session.End(StatusCode.Unavailable, reason);
    }

    private async Task TryCheckAll(CancellationToken stopping)
    {
        try
        {
            await CheckAll();
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            log.SessionsNotChecked(e);
        }
    }

    private async Task CheckAll()
    {
        foreach (var group in _sessions.Values.GroupBy(session => session.Slot.Experiment.Id).ToArray())
        {
            var status = await Task.Run(() => services.Silo.Store.ReadStatusOrDeleted(group.Key));
            foreach (var session in group)
            {
                if (status.IsActive)
                    await Check(session);
                else
                    session.Finish(status.ToFinished());
            }
        }
    }

    private async Task Check(ClientSession session)
    {
        var time = services.Silo.Time;
        if (session.Slot.Experiment.IsOutdated())
            session.EndAfterStatistics();
        if (session.Samples is not null)
            new DispatchReporter(session.Slot, services).ReportPreparing().Ignore();
        if (session.Silence.TotalSeconds > TimeoutSeconds)
            session.End(StatusCode.DeadlineExceeded, $"No message was received for {TimeoutSeconds} seconds.");
        if (time.GetElapsedTime(session.Spoken).TotalSeconds >= HeartbeatSeconds)
            session.Beat();
        if (time.GetElapsedTime(session.Attached).TotalSeconds >= HeartbeatSeconds)
            await session.Attach();
    }
}
