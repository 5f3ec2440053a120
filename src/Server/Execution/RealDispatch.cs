namespace Starling.Server.Execution;

/// <summary>One client's work on one round, across reconnections and repeated orders. Times are nanoseconds on the run's clock.</summary>
/// <param name="deadline">How long the server waits for a reply.</param>
internal sealed class RealDispatch(int client, int round, long deadline)
{
    private long _earlierBusy;
    private long _countedUntil;
    private long _countedBytes;

    public int Client => client;

    public int Round => round;

    public long Dispatched { get; private set; }

    /// <summary>When it ended. While it is in progress, this is its deadline.</summary>
    public long Ended { get; private set; }

    public long? Compute { get; private set; }

    public long BytesDown { get; private set; }

    public bool HasReplied { get; private set; }

    /// <summary>Whether an asynchronous schedule no longer waits for it.</summary>
    public bool IsAbandoned { get; set; }

    public void Apply(DispatchReport report, long now)
    {
        // A node replies several times in a round.
        if (report.Compute is { } compute)
            Compute = (Compute ?? 0) + compute;

        // If a round is repeated, the client only sends its stored reply again.
        if (HasReplied)
            return;
        switch (report.Event)
        {
            case DispatchEvent.Delivered:
                _earlierBusy = TakeBusy(now);
                Dispatched = now;
                Ended = now + deadline;
                IsAbandoned = false;
                break;
            case DispatchEvent.Downloading:
                BytesDown = report.Bytes;
                break;
            default:
                Ended = Math.Min(now, (Dispatched + report.Duration) ?? now);
                HasReplied = report.Event == DispatchEvent.Replied;
                break;
        }
    }

    /// <summary>Returns how long the client had the order since the last call.</summary>
    public long TakeBusy(long until)
    {
        var busy = _earlierBusy + Math.Max(0, Math.Min(Ended, until) - Math.Max(Dispatched, _countedUntil));
        _earlierBusy = 0;
        _countedUntil = until;
        return busy;
    }

    /// <summary>Returns the length of the broadcast if it was sent since the last call, and otherwise 0.</summary>
    public long TakeBytes()
    {
        var bytes = BytesDown - _countedBytes;
        _countedBytes = BytesDown;
        return bytes;
    }
}
