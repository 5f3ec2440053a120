namespace Starling.Timing.Schedules;

/// <summary>What closes a round before all its clients are done.</summary>
/// <param name="WaitFor">So many updates of the round; null: all.</param>
/// <param name="Grace">So many nanoseconds after these, in which further ones count.</param>
/// <param name="Deadline">So many nanoseconds after its opening; null: never.</param>
/// <param name="Tolerance">When missing clients count as stragglers and are not waited for; null: never.</param>
/// <param name="UsesLate">Whether an update that comes later counts in the round in which it comes; else it is given up.</param>
/// <param name="OverSelection">Factor on the number of clients drawn.</param>
internal sealed record RoundLimits(int? WaitFor, long Grace, long? Deadline, Tolerance? Tolerance, bool UsesLate, double OverSelection);

/// <summary>Rounds: clients are selected together, and their updates are added up together.</summary>
internal sealed class RoundsRule(ServerState server, IParticipation participation, RoundLimits limits, SecurePhases? secure = null)
    : ClosingRule(server)
{
    private int[] _selected = [];
    private bool _isOpen;
    private long _opened;
    private int _left, _arrived;

    public override bool Opens(IScheduledWork work)
    {
        var present = Server.Idle.PresentAt(Server.Now);
        if (present.Length < (secure?.Least ?? 1))
        {
            if (Server.Idle.NextComing(Server.Now) is { } coming)
                Dispatches.Foresee(coming, EventKind.Available);
            return false;
        }

        _selected = participation.Participants(Dispatches.Version + 1, present, limits.OverSelection);
        _selected = _selected.Length < secure?.Least ? [] : _selected;
        (_isOpen, _opened, _left, _arrived) = (true, Server.Now, _selected.Length, 0);
        if (limits.Deadline is { } deadline)
            Dispatches.Foresee(_opened + deadline, EventKind.Tick);
        Dispatches.Horizon = limits is { Deadline: { } end, UsesLate: false } ? _opened + end : long.MaxValue;
        Server.Dispatch(_selected, work);
        return _selected.Length == 0;
    }

    public override bool Closes(in ScheduledEvent happened, IScheduledWork work)
    {
        // A late update that comes while nobody can be selected makes a round of its own.
        if (!_isOpen)
            return happened.Kind == EventKind.Arrived || Opens(work);
        if (happened.Version != Dispatches.Version)
            return false;
        if (happened.Kind == EventKind.Tick)
            return limits.Tolerance is not { } tolerance || tolerance.Accepts(Stragglers());
        if (happened.Kind is not (EventKind.Arrived or EventKind.Lost))
            return false;
        _left--;
        _arrived += happened.Kind == EventKind.Arrived ? 1 : 0;
        if (happened.Kind == EventKind.Arrived && _arrived == 1 && limits.Tolerance is { } begun)
            Dispatches.Foresee(_opened + begun.LimitAfter(Server.Now - _opened), EventKind.Tick);
        if (_left == 0 || limits.Grace == 0)
            return _left == 0 || _arrived == limits.WaitFor;
        if (_arrived == limits.WaitFor && happened.Kind == EventKind.Arrived)
            Dispatches.Foresee(Server.Now + limits.Grace, EventKind.Tick);
        return false;
    }

    public override Aggregation Close(int? critical, IScheduledWork work)
    {
        var late = Dispatches.CountOfVersion;
        if (limits.Tolerance is { } tolerance && _isOpen)
            tolerance.EndRound(_left == 0 ? [] : Stragglers());
        foreach (var client in limits.UsesLate || late == 0 ? [] : _selected.Where(IsUnderWay))
        {
            Dispatches.GiveUp(client, work, isLost: false);
            Server.Rest(client, Dispatches.Version);
        }

        _isOpen = false;
        return secure is null ? Server.Close(critical, late) : CloseSecurely(secure, critical, late, work);
    }

    public override void Save(BinaryWriter to) => limits.Tolerance?.Save(to);

    public override void Load(BinaryReader from) => limits.Tolerance?.Load(from);

    // What has closed the round so far has closed its local work: the keys are there, and the updates still with their clients.
    private Aggregation CloseSecurely(SecurePhases phases, int? critical, int late, IScheduledWork work)
    {
        var sum = phases.Run(Dispatches.Version, [.. Server.Buffer.Order()], Server.Now);
        var (course, summed) = (sum.Course, sum.Course.Summed);
        Dispatches.Pass(sum);
        foreach (var client in course.Clients.Except(summed))
        {
            work.Abandon(client, Dispatches.Version);
            Server.Rest(client, Dispatches.Version);
        }

        Server.Buffer.Clear();
        Server.Buffer.AddRange(summed);
        var aggregation = Server.Close(critical, late);
        return aggregation with { Course = course, Updates = Array.ConvertAll(aggregation.Updates, Masked) };

        Arrival Masked(Arrival keys)
        {
            var place = Array.BinarySearch(course.Clients, keys.Client);
            return keys with { Arrived = sum.Arrived[place], BytesUp = course.Up(place) };
        }
    }

    private bool IsUnderWay(int client) => Dispatches[client] is { IsUnderWay: true } dispatch && dispatch.Version == Dispatches.Version;

    // Who was selected and has not arrived, lost ones too.
    private int[] Stragglers() => [.. _selected.Except(Server.Buffer)];
}
