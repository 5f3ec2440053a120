namespace Starling.Timing.Schedules;

/// <summary>
/// A schedule on a virtual clock: dispatches begin and end, and a rule says who is dispatched and when updates are added up. It is a state
/// machine over whole numbers; equal lengths of messages give equal events, whoever trains and in whatever order.
/// </summary>
internal sealed class EventSchedule : ISchedule
{
    private readonly Dispatches _dispatches;
    private readonly ServerState _server;
    private readonly ClosingRule _rule;
    private readonly DispatchRules _rules;
    private bool _isOpen;

    /// <param name="rules">What a schedule does not decide.</param>
    /// <param name="rule">Makes the rule for this schedule alone.</param>
    public EventSchedule(DispatchRules rules, Func<ServerState, ClosingRule> rule)
    {
        (_rules, _dispatches) = (rules, new Dispatches(rules));
        _server = new ServerState(_dispatches, new IdleClients(rules.Availability, rules.Times.Clients));
        _rule = rule(_server);
    }

    public IReadOnlyList<ClientTime>? Totals => _dispatches.Totals();

    public long? Now => _dispatches.Now;

    public Aggregation? Next(IScheduledWork work) => Nanoseconds.Guard(() =>
    {
        var closes = !_isOpen && _rule.Opens(work);
        _isOpen = true;
        int? critical = null;
        while (!closes)
        {
            if (!_dispatches.TryMoveOn(work, out var next))
                return null;
            if (next is not { } happened)
                throw _rule.NothingLeft();
            closes = Take(happened, work);
            critical = closes && happened.Kind == EventKind.Arrived ? happened.Client : null;
        }

        _isOpen = false;
        return _rule.Close(critical, work);
    });

    public double[]? Shares(long bytesDown, long bytesUp) =>
        _rules.RegularTimes(bytesDown, bytesUp) is { } times ? _rule.Shares(times) : null;

    public void Save(BinaryWriter to)
    {
        _dispatches.Save(to);
        _server.Save(to);
        _rule.Save(to);
    }

    public void Load(BinaryReader from, IScheduledWork work)
    {
        _dispatches.Load(from, work);
        _server.Load(from);
        _rule.Load(from);
    }

    private bool Take(in ScheduledEvent next, IScheduledWork work)
    {
        if (next.Kind == EventKind.Arrived)
            _server.Buffer.Add(next.Client);
        else if (next.Kind == EventKind.Lost)
            _server.Rest(next.Client, next.Version);
        return _rule.Closes(next, work);
    }
}

/// <summary>What the server knows of its clients: who waits for work, and whose updates wait for the aggregation.</summary>
internal sealed class ServerState(Dispatches dispatches, IdleClients idle)
{
    // Lost with the present version, with which they are not dispatched again.
    private readonly List<int> _resting = [];

    public Dispatches Dispatches => dispatches;

    public IdleClients Idle => idle;

    /// <summary>Clients whose updates have arrived since the last aggregation.</summary>
    public List<int> Buffer { get; } = [];

    public long Now => dispatches.Now;

    /// <summary>Sends the present version to clients that wait.</summary>
    /// <param name="clients">Ascending.</param>
    public void Dispatch(int[] clients, IScheduledWork work)
    {
        if (clients.Length > 0)
            work.Open(dispatches.Version, clients);
        dispatches.Draw(clients);
        foreach (var client in clients)
        {
            idle.Remove(client);
            dispatches.Add(client, work);
        }
    }

    /// <summary>A client has no dispatch any more; it waits for the next version that it does not know.</summary>
    /// <param name="version">The version that it got last.</param>
    public void Rest(int client, int version)
    {
        if (version < dispatches.Version)
            idle.Add(client, Now);
        else
            _resting.Add(client);
    }

    /// <summary>Lets clients have the present version again whose dispatch with it was lost.</summary>
    public void Retry()
    {
        foreach (var client in _resting)
            idle.Add(client, Now);
        _resting.Clear();
    }

    /// <summary>Adds up what has arrived; from then on there is a new version, and its clients wait for it.</summary>
    /// <inheritdoc cref="Dispatches.Close" path="/param"/>
    public Aggregation Close(int? critical, int late)
    {
        // To look at all clients is faster than to sort a large part of them.
        int[] arrived = Buffer.Count < dispatches.Clients / 32
            ? [.. Buffer.Order()]
            : [.. Enumerable.Range(0, dispatches.Clients).Where(client => dispatches[client].Stage == DispatchStage.Arrived)];
        var aggregation = dispatches.Close(arrived, critical, late);
        foreach (var client in arrived.Concat(_resting))
            idle.Add(client, Now);
        Buffer.Clear();
        _resting.Clear();
        return aggregation;
    }

    // Between aggregations nobody rests and nothing has arrived.
    public void Save(BinaryWriter to)
    {
        var waiting = idle.Waiting();
        to.Write(waiting.Length);
        foreach (var client in waiting)
            to.Write(client);
    }

    public void Load(BinaryReader from)
    {
        var waiting = new HashSet<int>();
        for (var left = from.ReadInt32(); left > 0; left--)
            waiting.Add(from.ReadInt32());
        foreach (var client in idle.Waiting().Where(client => !waiting.Contains(client)))
            idle.Remove(client);
    }
}

/// <summary>Who is dispatched, and when updates are added up.</summary>
internal abstract class ClosingRule(ServerState server)
{
    protected ServerState Server => server;

    protected Dispatches Dispatches => server.Dispatches;

    /// <summary>Begins after an aggregation, or at the start.</summary>
    /// <returns>Whether the next aggregation closes at once.</returns>
    public abstract bool Opens(IScheduledWork work);

    /// <summary>Something happened; an update that arrived is in the buffer already.</summary>
    /// <returns>Whether the aggregation closes.</returns>
    public abstract bool Closes(in ScheduledEvent happened, IScheduledWork work);

    /// <summary>Adds up what is in the buffer.</summary>
    /// <param name="critical">The client whose arrival closed the aggregation, or null.</param>
    public virtual Aggregation Close(int? critical, IScheduledWork work) => server.Close(critical, Dispatches.CountOfVersion);

    /// <summary>Why nothing will ever happen again.</summary>
    public StarlingException NothingLeft() =>
        Availability.NobodyLeft(server.Now, Dispatches.Version + 1, Dispatches.Count == 0 ? "start" : "end");

    /// <summary>
    /// The share of the aggregations in which each client takes part; null where it does not follow from its speed alone.
    /// </summary>
    /// <param name="times">Nanoseconds of every dispatch of a client, shape (N).</param>
    public virtual double[]? Shares(long[] times) => null;

    public abstract void Save(BinaryWriter to);

    public abstract void Load(BinaryReader from);
}
