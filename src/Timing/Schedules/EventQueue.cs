using System.Runtime.InteropServices;

namespace Starling.Timing.Schedules;

/// <summary>What can happen, in the order in which it happens at one instant.</summary>
internal enum EventKind
{
    /// <summary>A client has done its work; its update is sent.</summary>
    Trained,

    /// <summary>An update is with the server.</summary>
    Arrived,

    /// <summary>A dispatch is lost: its client broke off or went away.</summary>
    Lost,

    /// <summary>An instant that the schedule set itself: a deadline, or the end of a period.</summary>
    Tick,

    /// <summary>A client that waits may be there.</summary>
    Available,
}

/// <summary>
/// Something that happens at an instant. Its place in the order follows from what it is, never from when it was foreseen.
/// </summary>
internal readonly record struct ScheduledEvent : IComparable<ScheduledEvent>
{
    private const int VersionBits = 31, ClientBits = 30;

    // Kind, client and version, so that one comparison orders what happens at one instant.
    private readonly ulong _what;

    /// <param name="time">Nanoseconds since the start.</param>
    /// <param name="kind">What happens.</param>
    /// <param name="client">To which client; −1 for the schedule's own.</param>
    /// <param name="version">The version of the model that the client works on; of the schedule's own: the present one when it was
    /// foreseen.</param>
    public ScheduledEvent(long time, EventKind kind, int client, int version)
    {
        Time = time;
        _what = ((((ulong)kind << ClientBits) | (uint)(client + 1)) << VersionBits) | (uint)version;
    }

    public long Time { get; }

    public EventKind Kind => (EventKind)(_what >> (ClientBits + VersionBits));

    public int Client => (int)((_what >> VersionBits) & ((1 << ClientBits) - 1)) - 1;

    public int Version => (int)(_what & int.MaxValue);

    public int CompareTo(ScheduledEvent other) => Time == other.Time ? _what.CompareTo(other._what) : Time.CompareTo(other.Time);
}

/// <summary>
/// The events to come: the next few thousand in a heap that stays in the core's cache, the others in no order, until the heap is empty.
/// </summary>
internal sealed class EventQueue
{
    private const int Near = 4096, Samples = 256;

    // An event is its own priority, so the elements are empty.
    private readonly PriorityQueue<ValueTuple, ScheduledEvent> _near = new();
    private readonly List<ScheduledEvent> _far = [];

    // Events before it are in the heap.
    private long _horizon = long.MaxValue;
    private int _mostNear = 2 * Near;

    public int Count => _near.Count + _far.Count;

    private IEnumerable<ScheduledEvent> NearEvents => _near.UnorderedItems.Select(item => item.Priority);

    public void Add(in ScheduledEvent next)
    {
        if (next.Time >= _horizon)
        {
            _far.Add(next);
            return;
        }

        _near.Enqueue(default, next);
        if (_near.Count > _mostNear)
            Divide();
    }

    public bool TryPeek(out ScheduledEvent next)
    {
        if (_near.Count == 0 && _far.Count > 0)
            Divide();
        return _near.TryPeek(out _, out next);
    }

    /// <summary>Removes the first event, which <see cref="TryPeek"/> gave.</summary>
    public void Remove() => _near.Dequeue();

    public void Clear()
    {
        while (TryPeek(out _))
            Remove();
    }

    public void Save(BinaryWriter to)
    {
        to.Write(Count);
        foreach (var next in NearEvents.Concat(_far))
        {
            to.Write(next.Time);
            to.Write((int)next.Kind);
            to.Write(next.Client);
            to.Write(next.Version);
        }
    }

    public void Load(BinaryReader from)
    {
        _near.Clear();
        _far.Clear();
        for (var left = from.ReadInt32(); left > 0; left--)
            Add(new(from.ReadInt64(), (EventKind)from.ReadInt32(), from.ReadInt32(), from.ReadInt32()));
    }

    private void Divide()
    {
        _far.AddRange(NearEvents);
        _near.Clear();
        var all = CollectionsMarshal.AsSpan(_far);
        var last = all.Length > Near ? LastOfNear() : long.MaxValue;
        _horizon = last == long.MaxValue ? last : last + 1;
        var kept = 0;
        foreach (var next in all)
        {
            if (next.Time <= last)
                _near.Enqueue(default, next);
            else
                all[kept++] = next;
        }

        _far.RemoveRange(kept, _far.Count - kept);
        _mostNear = 2 * Math.Max(Near, _near.Count);
    }

    // The time up to which about so many events lie as the heap is to have, judged by a sample.
    private long LastOfNear()
    {
        var times = new long[Samples];
        for (var i = 0; i < Samples; i++)
            times[i] = _far[(int)((long)i * _far.Count / Samples)].Time;
        Array.Sort(times);
        return times[(long)Near * Samples / _far.Count];
    }
}
