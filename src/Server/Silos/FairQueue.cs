namespace Starling.Server.Silos;

/// <summary>
/// Start-time fair queueing of training work. Each experiment has a lane, and a free thread serves the lane that has used the least thread
/// time. This decides only when work runs, never its result. Not thread-safe.
/// </summary>
internal sealed class FairQueue<T>
{
    // The lanes with waiting or running work.
    private readonly List<Lane> _lanes = [];

    // The usage of the lane that was served last, which was the minimum at that time.
    private long _virtualTime;
    private long _order;

    /// <summary>The number of waiting items.</summary>
    public int Count { get; private set; }

    /// <summary>Adds an item. Within a lane, items with more samples start earlier.</summary>
    public void Enqueue(Lane lane, T item, int samples)
    {
        if (lane.IsIdle)
            _lanes.Add(lane);
        lane.Items.Enqueue(item, (-samples, _order++));
        Count++;
    }

    /// <summary>Starts the next item, or returns null if none may start.</summary>
    /// <param name="now">A monotonic timestamp, in any unit.</param>
    public (Lane Lane, T Item)? StartNext(long now)
    {
        Lane? next = null;
        foreach (var lane in _lanes)
        {
            lane.ChargeUntil(now);
            if (lane.Items.Count > 0 && (next is null || lane.Usage < next.Usage) && HasFreeWorker(lane))
                next = lane;
        }

        if (next is null)
            return null;

        // A lane that is new, or could not use its share, has no credit with which it could starve the others.
        _virtualTime = Math.Max(_virtualTime, next.Usage);
        next.Usage = _virtualTime;
        next.Running++;
        Count--;
        return (next, next.Items.Dequeue());
    }

    /// <summary>Records that one item of a lane has ended.</summary>
    public void FinishItem(Lane lane, long now)
    {
        lane.ChargeUntil(now);
        lane.Running--;
        if (lane.IsIdle)
            _lanes.Remove(lane);
    }

    // A pool grows to the largest number of workers that one of its experiments asks for.
    private bool HasFreeWorker(Lane lane)
    {
        if (lane.Running >= lane.MaxThreads)
            return false;
        if (lane.Limit is not { } limit)
            return true;
        var busy = 0;
        var size = 0;
        foreach (var other in _lanes)
        {
            if (other.Limit?.Pool != limit.Pool)
                continue;
            busy += other.Running;
            size = Math.Max(size, other.Limit.Workers);
        }

        return lane.Running < limit.Workers && busy < size;
    }

    /// <summary>The work of one experiment.</summary>
    /// <param name="limit">Null if it needs no Python worker.</param>
    /// <param name="maxThreads">The number of its items that fit in memory at a time.</param>
    internal sealed class Lane(WorkerLimit? limit, int maxThreads = int.MaxValue)
    {
        private long _chargedAt;

        public WorkerLimit? Limit => limit;

        public int MaxThreads => maxThreads;

        public PriorityQueue<T, (int MinusSamples, long Order)> Items { get; } = new();

        public int Running { get; set; }

        /// <summary>Thread time, including that of items that are still running.</summary>
        public long Usage { get; set; }

        public bool IsIdle => Running == 0 && Items.Count == 0;

        public void ChargeUntil(long now)
        {
            Usage += Running * (now - _chargedAt);
            _chargedAt = now;
        }
    }
}
