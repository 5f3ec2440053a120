namespace Starling.Client.Remote;

/// <summary>Waits for a server that is away, with growing pauses, for five minutes since it was last heard.</summary>
internal sealed class RetryPolicy(TimeProvider time)
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan _firstPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan _maxPause = TimeSpan.FromSeconds(5);

    private long _heard = time.GetTimestamp();
    private TimeSpan _pause = _firstPause;

    /// <summary>Whether it is worth while to try again.</summary>
    public bool IsLeft => time.GetElapsedTime(_heard) < _limit;

    /// <summary>The server has answered.</summary>
    public void Renew() => (_heard, _pause) = (time.GetTimestamp(), _firstPause);

    public async Task PauseAsync(CancellationToken cancellation)
    {
        await Task.Delay(_pause, time, cancellation);
        _pause = _pause * 2 < _maxPause ? _pause * 2 : _maxPause;
    }
}
