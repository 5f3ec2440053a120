using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Starling.Python.Definitions;

/// <summary>Measures for how much of a run the workers on its GPUs wait for the engine or for samples.</summary>
/// <param name="gpus">The number of GPUs.</param>
internal sealed class GpuLoad(int gpus)
{
    // In a shorter run, the start of the workers would decide.
    private static readonly TimeSpan _shortest = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<object, TimeSpan> _lastBusyTimes = [];
    private long _first;
    private long _last;
    private TimeSpan _busy;

    /// <summary>Returns for how long a worker has waited for samples, according to the findings of an answer.</summary>
    public static TimeSpan ReadWaitingTime(JsonElement findings) => TimeSpan.FromSeconds(findings.EnumerateArray()
        .Where(finding => finding[0].ValueEquals("waited"))
        .Sum(finding => double.Parse(finding[1].GetString()!, CultureInfo.InvariantCulture)));

    /// <summary>Records a worker's work since the run last used it, which includes operations on vectors.</summary>
    public void Add(object worker, TimeSpan busyTime)
    {
        lock (_lock)
        {
            _last = Stopwatch.GetTimestamp();
            if (_first == 0)
                _first = _last;
            _busy += busyTime - _lastBusyTimes.GetValueOrDefault(worker, busyTime);
            _lastBusyTimes[worker] = busyTime;
        }
    }

    /// <summary>Returns the idle share of the time from the first to the last call, from 0 to 1. Null in a short run.</summary>
    public double? IdleShare()
    {
        lock (_lock)
        {
            var duration = Stopwatch.GetElapsedTime(_first, _last);
            return duration < _shortest ? null : 1 - (_busy / gpus / duration);
        }
    }
}
