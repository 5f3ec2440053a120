namespace Starling.Timing.Schedules;

/// <summary>Where a client's dispatch is.</summary>
internal enum DispatchStage : byte
{
    /// <summary>There is none.</summary>
    None,

    /// <summary>The model is on its way to the client.</summary>
    Receiving,

    /// <summary>The client works, and its update will be sent.</summary>
    Working,

    /// <summary>The client works, but nobody will see the result.</summary>
    InVain,

    /// <summary>The update is on its way.</summary>
    Sending,

    /// <summary>The update is with the server and waits for the aggregation.</summary>
    Arrived,
}

/// <summary>A client's dispatch: it got the model of a version, and works on it. Instants are nanoseconds since the start.</summary>
internal struct Dispatch
{
    public DispatchStage Stage;
    public int Version;
    public long Dispatched, Received, Trained, SendStart, Arrived;
    public long UpLatency;
    public long BytesDown, BytesUp;

    /// <summary>Whether it began, and has not yet arrived or been given up.</summary>
    public readonly bool IsUnderWay => Stage is not (DispatchStage.None or DispatchStage.Arrived);

    public static Dispatch Read(BinaryReader from) => new()
    {
        Stage = (DispatchStage)from.ReadByte(),
        Version = from.ReadInt32(),
        Dispatched = from.ReadInt64(),
        Received = from.ReadInt64(),
        Trained = from.ReadInt64(),
        SendStart = from.ReadInt64(),
        Arrived = from.ReadInt64(),
        UpLatency = from.ReadInt64(),
        BytesDown = from.ReadInt64(),
        BytesUp = from.ReadInt64(),
    };

    /// <summary>Writes how many are under way, and each of them behind its client.</summary>
    public static void WriteUnderWay(Dispatch[] dispatches, BinaryWriter to)
    {
        int[] used = [.. Enumerable.Range(0, dispatches.Length).Where(client => dispatches[client].IsUnderWay)];
        to.Write(used.Length);
        foreach (var client in used)
        {
            to.Write(client);
            dispatches[client].Write(to);
        }
    }

    public readonly void Write(BinaryWriter to)
    {
        to.Write((byte)Stage);
        to.Write(Version);
        to.Write(Dispatched);
        to.Write(Received);
        to.Write(Trained);
        to.Write(SendStart);
        to.Write(Arrived);
        to.Write(UpLatency);
        to.Write(BytesDown);
        to.Write(BytesUp);
    }
}

/// <summary>The rules for dispatches that a schedule does not decide.</summary>
/// <param name="Times">How long work and messages take.</param>
/// <param name="Down">The server's link to the clients.</param>
/// <param name="Up">The server's link from the clients.</param>
/// <param name="Availability">When clients are there.</param>
/// <param name="Pauses">Whether a client that goes away works on when it is back; else its dispatch is lost.</param>
/// <param name="DropOut">Probability that a dispatch is lost while the client works.</param>
/// <param name="Key">Random address of the experiment.</param>
internal sealed record DispatchRules(
    ClientTimes Times, ServerLink Down, ServerLink Up, Availability Availability, bool Pauses, double DropOut, RandomKey Key)
{
    /// <summary>Whether a client answers with the keys of a secure sum, and keeps its update for later.</summary>
    public bool SendsKeys { get; init; }

    /// <summary>The share of its work after which a dispatch is lost; null: it is not.</summary>
    public double? LossOf(int client, int version)
    {
        if (DropOut == 0)
            return null;
        var draws = Key.AtRound(version + 1).ForClient(client).Stream(Purpose.Loss);
        return draws.NextDouble() < DropOut ? draws.NextDouble() : null;
    }

    /// <summary>Nanoseconds of a dispatch of each client, where all of them take the same time and none is lost; else null.</summary>
    public long[]? RegularTimes(long bytesDown, long bytesUp) =>
        this is { DropOut: 0, Availability.IsAlways: true, Down: UnlimitedLink, Up: UnlimitedLink } && Times.IsRegular
            ? [.. Enumerable.Range(0, Times.Clients).Select(client => Math.Max(1, Times.OfDispatch(client, bytesDown, bytesUp)))]
            : null;
}

/// <summary>All dispatches under way, and the clock that they move.</summary>
internal sealed class Dispatches(DispatchRules rules)
{
    private readonly Dispatch[] _dispatches = new Dispatch[rules.Times.Clients];
    private readonly EventQueue _queue = new();
    private readonly DispatchLog _log = new(rules.Times.Clients);
    private int _fresh;
    private long _lastClose;

    /// <summary>Nanoseconds since the start.</summary>
    public long Now { get; private set; }

    /// <summary>The version of the model that clients get now: as many aggregations have been.</summary>
    public int Version { get; private set; }

    /// <summary>Number of clients N.</summary>
    public int Clients => _dispatches.Length;

    /// <summary>How many are under way.</summary>
    public int Count { get; private set; }

    /// <summary>How many with the present version are under way.</summary>
    public int CountOfVersion { get; private set; }

    /// <summary>Dispatches whose work ends later are in vain: the aggregation will have closed.</summary>
    public long Horizon { get; set; } = long.MaxValue;

    /// <summary>Each client's time until now, shape (N).</summary>
    public ClientTime[] Totals() => _log.TotalsWith(_dispatches, Now, Version);

    public ref readonly Dispatch this[int client] => ref _dispatches[client];

    /// <summary>Sets an instant for the schedule itself.</summary>
    public void Foresee(long time, EventKind kind) => _queue.Add(new(time, kind, -1, Version));

    /// <summary>Draws how long dispatches with the present version take that are about to begin together.</summary>
    public void Draw(int[] clients) => rules.Times.Draw(clients, Version);

    /// <summary>A client gets the present version of the model.</summary>
    public void Add(int client, IScheduledWork work)
    {
        ref var dispatch = ref _dispatches[client];
        var (down, up) = rules.Times.OfLatency(client, Version);
        var bytes = work.Send(client, Version);
        dispatch = new() { Stage = DispatchStage.Receiving, Version = Version, Dispatched = Now, UpLatency = up, BytesDown = bytes };
        (Count, CountOfVersion, _fresh) = (Count + 1, CountOfVersion + 1, _fresh + 1);
        if (work.RealTime is not null)
        {
            (dispatch.Stage, dispatch.Received, dispatch.Trained) = (DispatchStage.Working, Now, long.MaxValue);
            work.Begin(client, Version, long.MaxValue);
        }
        else if (rules.Times.Devices.AreDurations)
        {
            Receive(client, Now, work);
        }
        else if (rules.Down.Begin(Now, client, dispatch.BytesDown, rules.Times.Network?.Down[client]).End is { } end)
        {
            Receive(client, end + down, work);
        }
        else
        {
            ForeseeLoss(client, long.MaxValue);
        }
    }

    /// <summary>Goes on to the next event that concerns the schedule.</summary>
    /// <param name="next">The event; null where nothing is left to happen.</param>
    /// <returns>False where the length of an update is missing, or nothing has happened yet in real time.</returns>
    public bool TryMoveOn(IScheduledWork work, out ScheduledEvent? next)
    {
        next = null;
        Hear(work.TakeResults());
        while (true)
        {
            var linkEnd = Math.Min(rules.Down.NextEnd, rules.Up.NextEnd);
            var isThere = _queue.TryPeek(out var first);
            if (linkEnd < long.MaxValue && (!isThere || linkEnd <= first.Time))
            {
                GoTo(linkEnd);
                EndTransfers(work);
                continue;
            }

            if (!isThere || first.Time > work.RealTime)
                return work.RealTime is null;
            if (first.Client >= 0 && IsOutOfDate(first))
            {
                _queue.Remove();
                continue;
            }

            var length = first.Kind == EventKind.Trained ? work.Length(first.Client, first.Version) : 0;
            if (length is null)
                return false;
            _queue.Remove();
            GoTo(first.Time);
            if (first.Kind == EventKind.Trained)
            {
                SendUpdate(first.Client, rules.SendsKeys ? SecureSimulation.KeyBytes : length.Value);
                continue;
            }

            if (first.Kind == EventKind.Arrived)
                End(first.Client, DispatchStage.Arrived);
            else if (first.Kind == EventKind.Lost)
                GiveUp(first.Client, work, isLost: true);
            next = first;
            return true;
        }
    }

    /// <summary>Gives up a dispatch under way.</summary>
    /// <param name="isLost">Whether it was lost, and not only late.</param>
    public void GiveUp(int client, IScheduledWork work, bool isLost)
    {
        ref var dispatch = ref _dispatches[client];
        work.Abandon(client, dispatch.Version);
        rules.Down.Abandon(Now, client);
        rules.Up.Abandon(Now, client);
        _log.Waste(client, dispatch, _lastClose, Now, isLost);
        _log.End(client, dispatch, Now, !isLost || dispatch.Version < Version);
        End(client, DispatchStage.None);
    }

    /// <summary>Goes on to the end of a secure sum, and ends the dispatches that are not in it. No other one is under way.</summary>
    public void Pass(TimedAggregation sum)
    {
        _queue.Clear();
        GoTo(sum.End);
        foreach (var (place, client) in sum.Course.Clients.Index())
        {
            _log.Exchange(client, _dispatches[client], sum, place, _lastClose);
            _dispatches[client].Stage = sum.Course.IsSummed(place) ? DispatchStage.Arrived : DispatchStage.None;
        }
    }

    /// <summary>Adds up updates that have arrived, and makes the next version.</summary>
    /// <param name="arrived">Their clients, ascending.</param>
    /// <param name="critical">The client whose arrival is the reason, or null.</param>
    /// <param name="late">Dispatches with this version that were under way.</param>
    public Aggregation Close(int[] arrived, int? critical, int late)
    {
        // Who was dispatched at this very instant has not used any time since the last one.
        var used = Count + arrived.Length - _fresh + _log.LeftClients.Count(client => !IsUsed(client));
        var updates = Array.ConvertAll(arrived, Take);
        var aggregation = new Aggregation(Version, updates) { Time = Now, CriticalClient = critical, Late = late };
        aggregation = _log.Close(aggregation, Now - _lastClose, used);
        (Version, CountOfVersion, _lastClose) = (Version + 1, 0, Now);
        return aggregation;
    }

    public void Save(BinaryWriter to)
    {
        to.Write(Now);
        to.Write(Version);
        Dispatch.WriteUnderWay(_dispatches, to);
        _queue.Save(to);
        rules.Down.Save(to);
        rules.Up.Save(to);
        _log.Save(to);
    }

    public void Load(BinaryReader from, IScheduledWork work)
    {
        (Now, Version, Count) = (from.ReadInt64(), from.ReadInt32(), from.ReadInt32());
        _lastClose = Now;
        for (var left = Count; left > 0; left--)
        {
            var client = from.ReadInt32();
            _dispatches[client] = Dispatch.Read(from);
            work.Restore(client, _dispatches[client].Version);
            if (_dispatches[client].Stage is DispatchStage.Working or DispatchStage.Sending)
                work.Begin(client, _dispatches[client].Version, _dispatches[client].Trained);
        }

        _queue.Load(from);
        rules.Down.Load(from);
        rules.Up.Load(from);
        _log.Load(from);
    }

    // In real time, the length and the instant of an update are known together.
    private void Hear(IReadOnlyList<RealResult> results)
    {
        foreach (var (client, version, time, bytes) in results)
        {
            ref var dispatch = ref _dispatches[client];
            if (!dispatch.IsUnderWay || dispatch.Version != version)
                continue;
            (dispatch.Trained, dispatch.SendStart, dispatch.Arrived, dispatch.BytesUp) = (time, time, time, bytes ?? 0);
            _queue.Add(new(time, bytes is null ? EventKind.Lost : EventKind.Arrived, client, version));
        }
    }

    // The message is there and the client begins. Of work that will be lost or late, nobody needs the result.
    private void Receive(int client, long received, IScheduledWork work)
    {
        ref var dispatch = ref _dispatches[client];
        var duration = rules.Times.OfWork(client, dispatch.Version);
        dispatch.Received = received;
        dispatch.Trained = rules.Pauses ? rules.Availability.EndOfWork(client, received, duration) : received + duration;
        if (rules.Times.Devices.AreDurations)
            dispatch.Trained = Math.Max(dispatch.Trained, dispatch.Dispatched + 1);
        var loss = rules.LossOf(client, dispatch.Version);
        if (loss is { } share)
            _queue.Add(new(received + (long)(share * duration), EventKind.Lost, client, dispatch.Version));
        var leaves = ForeseeLoss(client, dispatch.Trained);
        if (loss is not null || leaves || dispatch.Trained > Horizon || dispatch.Trained == long.MaxValue)
        {
            dispatch.Stage = DispatchStage.InVain;
            return;
        }

        dispatch.Stage = DispatchStage.Working;
        _queue.Add(new(dispatch.Trained, EventKind.Trained, client, dispatch.Version));
        work.Begin(client, dispatch.Version, dispatch.Trained);
    }

    private void SendUpdate(int client, long bytes)
    {
        ref var dispatch = ref _dispatches[client];
        (dispatch.Stage, dispatch.BytesUp, dispatch.SendStart) = (DispatchStage.Sending, bytes, Now);
        if (rules.Times.Devices.AreDurations)
        {
            Arrive(client, Now);
            return;
        }

        (dispatch.SendStart, var end) = rules.Up.Begin(Now, client, bytes, rules.Times.Network?.Up[client]);
        if (end is { } known)
            Arrive(client, known + dispatch.UpLatency);
        else
            ForeseeLoss(client, long.MaxValue);
    }

    private void Arrive(int client, long time)
    {
        ref var dispatch = ref _dispatches[client];
        dispatch.Arrived = Math.Max(time, dispatch.Dispatched + 1);
        if (!ForeseeLoss(client, dispatch.Arrived))
            _queue.Add(new(dispatch.Arrived, EventKind.Arrived, client, dispatch.Version));
    }

    private void EndTransfers(IScheduledWork work)
    {
        foreach (var client in rules.Down.NextEnd == Now ? rules.Down.End() : [])
            Receive(client, Now + rules.Times.OfLatency(client, _dispatches[client].Version).Down, work);
        foreach (var client in rules.Up.NextEnd == Now ? rules.Up.End() : [])
            Arrive(client, Now + _dispatches[client].UpLatency);
    }

    private bool IsOutOfDate(in ScheduledEvent next)
    {
        ref var dispatch = ref _dispatches[next.Client];
        return !dispatch.IsUnderWay || dispatch.Version != next.Version;
    }

    // Whether a client goes away before an instant, and so loses its dispatch.
    private bool ForeseeLoss(int client, long before)
    {
        if (rules.Pauses || rules.Availability.IsAlways)
            return false;
        ref var dispatch = ref _dispatches[client];
        var leaves = rules.Availability.At(client, dispatch.Dispatched).Until;
        if (leaves >= before)
            return false;
        _queue.Add(new(leaves, EventKind.Lost, client, dispatch.Version));
        return true;
    }

    // Whether a client has had a dispatch, or waited with an update, for some time until now.
    private bool IsUsed(int client) => _dispatches[client].Stage != DispatchStage.None && _dispatches[client].Dispatched < Now;

    private Arrival Take(int client)
    {
        ref var dispatch = ref _dispatches[client];
        _log.End(client, dispatch, dispatch.Arrived, dispatch.Version < Version);
        dispatch.Stage = DispatchStage.None;
        return new(client, dispatch.Version, dispatch.Dispatched, dispatch.Received, dispatch.Trained, dispatch.Arrived, dispatch.BytesUp);
    }

    // What an update that arrived took is counted when it is added up.
    private void End(int client, DispatchStage stage)
    {
        ref var dispatch = ref _dispatches[client];
        Count--;
        CountOfVersion -= dispatch.Version == Version ? 1 : 0;
        _fresh -= dispatch.Dispatched == Now ? 1 : 0;
        dispatch.Stage = stage;
    }

    private void GoTo(long time)
    {
        if (time == Now)
            return;
        _log.Pass(Count, time - Now);
        (Now, _fresh) = (time, 0);
    }
}
