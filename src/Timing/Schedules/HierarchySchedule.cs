using System.Runtime.InteropServices;
using Starling.Algorithms.Topology;

namespace Starling.Timing.Schedules;

/// <summary>
/// Client-edge-cloud rounds. Each edge server has its own clock and waits only for its own participants. The edge servers wait for each
/// other when the cloud aggregates.
/// </summary>
/// <param name="task">The clients' times and their participation.</param>
/// <param name="sites">The link between each edge server and the cloud, or null if messages take no time.</param>
/// <param name="modelBytes">The size of a message between an edge server and the cloud.</param>
internal sealed class HierarchySchedule(ScheduleTask task, Hierarchy hierarchy, Site[]? sites, long modelBytes) : ISchedule
{
    private readonly ClientTimes _times = task.Times!;
    private readonly long[] _clocks = new long[hierarchy.EdgeServers];
    private readonly ClientTime[] _totals = new ClientTime[task.Times!.Clients];
    private long _now;
    private int _version;

    public long? Now => _now;

    public IReadOnlyList<ClientTime> Totals => _totals;

    // Rounds are timed after they have run, so the length of every update is known.
    public Aggregation Next(IScheduledWork work)
    {
        var clients = task.Participation.Participants(_version + 1);
        if (clients.Length > 0)
            work.Open(_version, clients);
        _times.Draw(clients, _version);
        return Nanoseconds.Guard(() => Close(Array.ConvertAll(clients, client => Dispatch(client, work))));
    }

    public void Save(BinaryWriter to)
    {
        to.Write(_version);
        to.Write(_now);
        Array.ForEach(_clocks, to.Write);
        to.Write(MemoryMarshal.AsBytes(_totals.AsSpan()));
    }

    public void Load(BinaryReader from, IScheduledWork work)
    {
        (_version, _now) = (from.ReadInt32(), from.ReadInt64());
        for (var edge = 0; edge < _clocks.Length; edge++)
            _clocks[edge] = from.ReadInt64();
        from.BaseStream.ReadExactly(MemoryMarshal.AsBytes(_totals.AsSpan()));
    }

    // As in a round with one server, a dispatch takes at least a nanosecond.
    private Arrival Dispatch(int client, IScheduledWork work)
    {
        var (start, latency, network) = (_clocks[hierarchy.EdgeOf(client)], _times.OfLatency(client, _version), _times.Network);
        var received = checked(start + Nanoseconds.OfTransfer(work.Send(client, _version), network?.Down[client]) + latency.Down);
        var trained = checked(received + Math.Max(_times.OfWork(client, _version), _times.Devices.AreDurations ? 1 : 0));
        work.Begin(client, _version, trained);
        var bytes = work.Length(client, _version)!.Value;
        var arrived = checked(Math.Max(trained + Nanoseconds.OfTransfer(bytes, network?.Up[client]) + latency.Up, start + 1));
        var (down, computing, up, _, _) = _totals[client];
        _totals[client] = new(down + (received - start), computing + (trained - received), up + (arrived - trained), 0, 0);
        return new(client, _version, start, received, trained, arrived, bytes);
    }

    private Aggregation Close(Arrival[] updates)
    {
        var lastClients = new int?[_clocks.Length];
        foreach (var update in updates)
        {
            var edge = hierarchy.EdgeOf(update.Client);
            if (update.Arrived >= _clocks[edge])
                (_clocks[edge], lastClients[edge]) = (update.Arrived, update.Client);
        }

        var isCloudRound = hierarchy.IsCloudRound(_version + 1);
        long[] ends = [.. _clocks.Select((clock, edge) => checked(clock + (isCloudRound ? CloudLink(edge, site => site.Up) : 0)))];
        _now = ends.Max();
        for (var edge = 0; isCloudRound && edge < _clocks.Length; edge++)
            _clocks[edge] = checked(_now + CloudLink(edge, site => site.Down));
        return new(_version++, updates)
        {
            Time = _now,
            CriticalClient = lastClients[Array.IndexOf(ends, _now)],
            Late = 0,
            Lost = 0,
            WastedDown = 0,
            WastedUp = 0,
            IdleShare = IdleShare(updates),
        };
    }

    // A client is idle from the arrival of its update until its edge server can start the next round.
    private double? IdleShare(Arrival[] updates) => updates.Length == 0 ? null
        : 1 - (updates.Sum(update => (double)(update.Arrived - update.Dispatched))
            / updates.Sum(update => (double)(_clocks[hierarchy.EdgeOf(update.Client)] - update.Dispatched)));

    private long CloudLink(int edge, Func<Site, long> rate) =>
        sites is null ? 0 : checked(Nanoseconds.OfTransfer(modelBytes, rate(sites[edge])) + sites[edge].Latency);
}
