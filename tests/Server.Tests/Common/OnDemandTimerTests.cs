using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Starling.Server.Tests.Common;

public sealed class OnDemandTimerTests
{
    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(1), _patience = TimeSpan.FromSeconds(30);
    private readonly CountingClock _time = new();
    private readonly OnDemandTimer _timer;

    public OnDemandTimerTests() => _timer = new(_interval, _time);

    [Fact]
    public async Task WhileItIsNeeded_ItTicksAfterEachInterval_WithoutBeingWoken()
    {
        for (var i = 0; i < 3; i++)
        {
            var tick = _timer.NextTick(() => true, default);
            _time.Advance(_interval / 2);
            Assert.False(tick.IsCompleted);
            _time.Advance(_interval / 2);
            await tick.WaitAsync(_patience);
        }
    }

    [Fact]
    public async Task WhileItIsNotNeeded_NoTimerRuns_UntilSomethingComes()
    {
        var isNeeded = false;
        _timer.Wake();
        var tick = _timer.NextTick(() => Volatile.Read(ref isNeeded), default);
        _time.Advance(100 * _interval);
        Assert.Equal((false, 0), (tick.IsCompleted, _time.Timers.CurrentCount));

        Volatile.Write(ref isNeeded, true);
        _timer.Wake();

        Assert.True(await _time.Timers.WaitAsync(_patience));
        _time.Advance(_interval);
        await tick.WaitAsync(_patience);
    }

    [Fact]
    public async Task WhileItRests_ItCanBeCancelled()
    {
        using var stop = new CancellationTokenSource();
        var tick = _timer.NextTick(() => false, stop.Token);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => tick.WaitAsync(_patience));
    }

    private sealed class CountingClock : FakeTimeProvider
    {
        public SemaphoreSlim Timers { get; } = new(0);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Timers.Release();
            return timer;
        }
    }
}
