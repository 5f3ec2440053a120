namespace Starling.Rounds.Timing;

/// <summary>Measures the time of a run whose clients work in real time. Time during which the run is not loaded does not count.</summary>
internal sealed class RealTimeClock
{
    private readonly long _start = Stopwatch.GetTimestamp();

    /// <summary>The time at which the run was resumed, in nanoseconds since its start.</summary>
    public long Offset { get; set; }

    /// <summary>Nanoseconds since the start of the run.</summary>
    public long Now => Offset + (long)Stopwatch.GetElapsedTime(_start).TotalNanoseconds;
}
