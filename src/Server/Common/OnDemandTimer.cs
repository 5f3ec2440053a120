using System.Threading.Channels;

namespace Starling.Server.Common;

/// <summary>A timer that ticks only while there is something to look after. Waking threads is most of what an idle silo costs.</summary>
internal sealed class OnDemandTimer(TimeSpan interval, TimeProvider time)
{
    private readonly Channel<bool> _woken = Channel.CreateBounded<bool>(1);

    /// <summary>To be called after something to look after has been added.</summary>
    public void Wake() => _woken.Writer.TryWrite(true);

    /// <summary>Waits until there is something to look after, and then for the interval.</summary>
    public async Task NextTick(Func<bool> isNeeded, CancellationToken cancellation)
    {
        while (!isNeeded())
            await _woken.Reader.ReadAsync(cancellation);
        await Task.Delay(interval, time, cancellation);
    }
}
