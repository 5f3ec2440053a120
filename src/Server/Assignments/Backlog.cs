namespace Starling.Server.Assignments;

/// <summary>
/// How far a silo is with the clients of an <see cref="Assignment"/>. A block of which no client has begun can be handed over to a silo
/// that is done. Thread-safe.
/// </summary>
/// <param name="clients">Block and work of each; a client is known by its place here.</param>
/// <param name="blocks">The number of blocks.</param>
/// <param name="threads">Clients that this silo trains at a time.</param>
internal sealed class Backlog((int Block, long Samples)[] clients, int blocks, int threads, TimeProvider time)
{
    private const int Waiting = 0, Begun = 1, HandedOver = 2;

    private readonly int[] _blocks = new int[blocks];
    private readonly long _start = time.GetTimestamp();

    // Seconds since the start; 0 where that has not happened.
    private readonly (double Begin, double End)[] _times = new (double, double)[clients.Length];

    private readonly double[] _fetchSeconds = new double[clients.Length];

    /// <summary>About how much of the assignment's time was spent waiting for states. Read it when all clients have ended.</summary>
    public double FetchSeconds => _fetchSeconds.Sum() / Math.Max(1, Math.Min(threads, _times.Count(times => times.Begin > 0)));

    private double Now => Math.Max(time.GetElapsedTime(_start).TotalSeconds, 1e-9);

    /// <summary>A thread takes up a client; false if its block was handed over.</summary>
    public bool TryBegin(int place)
    {
        ref var block = ref _blocks[clients[place].Block];
        if (Volatile.Read(ref block) != Begun && Interlocked.CompareExchange(ref block, Begun, Waiting) == HandedOver)
            return false;
        _times[place].Begin = Now;
        return true;
    }

    /// <summary>The client's state has arrived. The wait for it says nothing about the silo's speed, so the client begins now.</summary>
    public void EndFetch(int place)
    {
        var now = Now;
        _fetchSeconds[place] = now - _times[place].Begin;
        _times[place].Begin = now;
    }

    /// <summary>The thread is done with it.</summary>
    public void End(int place) => _times[place].End = Now;

    /// <summary>Whether a block is still this silo's.</summary>
    public bool Has(int block) => Volatile.Read(ref _blocks[block]) != HandedOver;

    /// <summary>Gives up the blocks with which another silo, starting now, makes the round end sooner; possibly none.</summary>
    /// <param name="other">What that silo can do.</param>
    public int[] HandOver(Speed other)
    {
        var now = Now;
        var own = new Speed(threads, SecondsPerSample(now) ?? other.SecondsPerSample, 0);
        var left = Left(now, own.SecondsPerSample);
        var waiting = Enumerable.Range(0, blocks).Where(block => left[block].Samples > 0 && _blocks[block] == Waiting).ToList();
        var given = new List<int>();
        waiting.Sort((one, another) => left[another].Samples.CompareTo(left[one].Samples));

        // As much as leaves this silo the last to end, large blocks first for the sake of few sums; then one more, if that is sooner still.
        foreach (var block in waiting)
        {
            if (Other([.. given, block]) <= Own([.. given, block]))
                given.Add(block);
        }

        if (waiting.Except(given).LastOrDefault(-1) is >= 0 and var smallest && Other([.. given, smallest]) < Own(given))
            given.Add(smallest);
        return [.. given.Where(block => Interlocked.CompareExchange(ref _blocks[block], HandedOver, Waiting) == Waiting)];

        double Other(List<int> taken) => other.Seconds(Work.Sum(taken.Select(block => left[block])))
            + ((1 + taken.Count) * other.SecondsPerMessage);

        double Own(List<int> taken) => own.Seconds(Work.Sum(left.Where((_, block) => !taken.Contains(block))));
    }

    // A client that is overdue counts as if it ended now. Null where nothing is known.
    private double? SecondsPerSample(double now)
    {
        var (seconds, samples) = (0.0, 0L);
        foreach (var (place, (begin, end)) in _times.Index())
        {
            if (end > 0)
                (seconds, samples) = (seconds + end - begin, samples + clients[place].Samples);
        }

        var known = samples == 0 ? 0 : seconds / samples;
        foreach (var (place, (begin, end)) in _times.Index())
        {
            if (begin > 0 && end == 0 && now - begin > known * clients[place].Samples)
                (seconds, samples) = (seconds + now - begin, samples + clients[place].Samples);
        }

        return seconds > 0 ? seconds / samples : null;
    }

    // By block.
    private Work[] Left(double now, double secondsPerSample)
    {
        var left = new Work[blocks];
        foreach (var (place, (block, samples)) in clients.Index())
        {
            var (begin, end) = _times[place];
            if (end == 0 && Has(block))
                left[block] += Work.From(begin == 0 ? samples : Math.Max(0, samples - (long)((now - begin) / secondsPerSample)));
        }

        return left;
    }
}
