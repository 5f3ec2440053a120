using System.Diagnostics;

namespace Starling.Python;

/// <summary>Measures for how much of a run the workers on its GPUs wait for the engine.</summary>
/// <param name="gpus">The number of GPUs.</param>
internal sealed class GpuLoad(int gpus)
{
    // In a shorter run, the start of the workers would decide.
    private static readonly TimeSpan _shortest = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private long _first, _last, _busy;

    /// <summary>Records a call that began at a <see cref="Stopwatch"/> timestamp and has just ended.</summary>
    public void Add(long start)
    {
        lock (_lock)
        {
            _last = Stopwatch.GetTimestamp();
            (_first, _busy) = (_first == 0 ? start : _first, _busy + _last - start);
        }
    }

    /// <summary>Returns the share of the time from the first to the last call without a call, from 0 to 1. Null in a short run.</summary>
    public double? IdleShare()
    {
        lock (_lock)
            return Stopwatch.GetElapsedTime(_first, _last) < _shortest ? null : 1 - ((double)_busy / gpus / (_last - _first));
    }
}
