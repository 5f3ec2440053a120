namespace Starling.Server.Messaging;

/// <summary>Limits how long an experiment is retried after a database error or a lack of memory that may be permanent.</summary>
internal sealed class RetryLimit(TimeProvider time)
{
    private const int Minutes = 5;
    private const long Never = long.MinValue;
    private const int MemoryRetries = 2;
    private long _since = Never;
    private int _memoryFailures;

    /// <summary>Starts afresh, because a round was committed. Thread-safe.</summary>
    public void Reset()
    {
        Volatile.Write(ref _since, Never);
        Volatile.Write(ref _memoryFailures, 0);
    }

    /// <summary>Returns the failure itself or, once such failures have lasted too long, one that ends the experiment.</summary>
    public WorkFailure Apply(WorkFailure failure)
    {
        if (failure.IsOutOfMemory && Interlocked.Increment(ref _memoryFailures) <= MemoryRetries)
            return failure with { Kind = FailureKind.Interrupted, Reason = "A silo ran out of memory; the round will be repeated." };
        if (!failure.MayBePermanent)
            return failure;
        var since = Interlocked.CompareExchange(ref _since, time.GetTimestamp(), Never);
        if (since == Never || time.GetElapsedTime(since).TotalMinutes < Minutes)
            return failure;
        Reset();
        return new(FailureKind.Failed, $"The database has rejected an operation of the experiment for {Minutes} minutes: {failure.Reason}");
    }
}
