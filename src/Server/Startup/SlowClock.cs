namespace Starling.Server.Startup;

/// <summary>
/// The clock by which a silo without a cluster watches its own health, 40 times as slow as the real one. Nobody probes such a silo, and
/// Orleans' ten looks a second at the thread pool are half of all that it does while it is idle.
/// </summary>
internal sealed class SlowClock : TimeProvider
{
    private const int Factor = 40;
    private readonly DateTimeOffset _start = System.GetUtcNow();

    public override long GetTimestamp() => System.GetTimestamp() / Factor;

    public override DateTimeOffset GetUtcNow() => _start + ((System.GetUtcNow() - _start) / Factor);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new SlowTimer(System.CreateTimer(callback, state, Real(dueTime), Real(period)));

    // Timers take no more than 49 days.
    private static TimeSpan Real(TimeSpan time) => time <= TimeSpan.Zero || time > TimeSpan.FromDays(1) ? time : Factor * time;

    private sealed class SlowTimer(ITimer real) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => real.Change(Real(dueTime), Real(period));

        public void Dispose() => real.Dispose();

        public ValueTask DisposeAsync() => real.DisposeAsync();
    }
}
