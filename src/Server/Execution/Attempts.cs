namespace Starling.Server.Execution;

/// <summary>
/// Numbers the attempts at rounds. The numbers are based on the time, so that they also increase when rounds are rolled back, and after a
/// failover to a silo that does not know the previous ones. A clock that runs behind delays such a silo, but changes no result. Not
/// thread-safe.
/// </summary>
internal sealed class Attempts(TimeProvider time)
{
    private static readonly DateTimeOffset _zero = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private (int Round, int Number) _last;

    /// <summary>The number of an attempt that begins now: seconds, incremented where a round is retried within one.</summary>
    public int Next(int round)
    {
        var least = round > _last.Round ? _last.Number : _last.Number + 1;
        _last = (round, Math.Max(least, (int)(time.GetUtcNow() - _zero).TotalSeconds));
        return _last.Number;
    }
}
