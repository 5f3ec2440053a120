namespace Starling.Runs.Results;

/// <summary>
/// Does now and then what takes time from a run and only shows it: every five seconds at most, and in about 1 % of the time.
/// </summary>
internal sealed class Throttle
{
    private const double Share = 0.01;
    private static readonly TimeSpan _least = TimeSpan.FromSeconds(5);

    private long _last = Stopwatch.GetTimestamp();
    private TimeSpan _pause = _least;

    /// <summary>Whether it is time.</summary>
    public bool IsDue => Stopwatch.GetElapsedTime(_last) >= _pause;

    /// <summary>Does it. A fault does not end the run: at its end the same is done again, and then the fault is reported.</summary>
    public void Do(Action work)
    {
        var begin = Stopwatch.GetTimestamp();
        try
        {
            work();
        }
        catch (Exception)
        {
            // See above.
        }

        _last = Stopwatch.GetTimestamp();
        _pause = new[] { _least, Stopwatch.GetElapsedTime(begin, _last) / Share }.Max();
    }
}
