namespace Starling.Rounds.Timing;

/// <summary>The stopwatch of a run whose clients work in real time. It is stopped at 0 until a client gets an order. Thread-safe.</summary>
internal sealed class RealTimeClock
{
    private readonly Lock _lock = new();
    private readonly Stopwatch _watch = new();
    private long _offset;

    public bool IsRunning => _watch.IsRunning;

    /// <summary>Nanoseconds since the start of the run.</summary>
    public long Now
    {
        get
        {
            lock (_lock)
                return _offset + (long)_watch.Elapsed.TotalNanoseconds;
        }
    }

    /// <summary>Starts the clock, unless it is running.</summary>
    public void Start()
    {
        lock (_lock)
            _watch.Start();
    }

    public void StopAt(long nanoseconds)
    {
        lock (_lock)
        {
            _watch.Reset();
            _offset = nanoseconds;
        }
    }
}
