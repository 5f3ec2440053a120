namespace Starling.Server.Grains;

/// <summary>Decides which queued experiments must wait because they would not fit in memory beside those that run.</summary>
/// <param name="limit">The bytes that a silo may use. Every silo loads every experiment, so more silos do not admit more.</param>
internal sealed class MemoryAdmission(long limit)
{
    private long _admitted;
    private bool _isFull;

    /// <summary>Counts an experiment that is running.</summary>
    /// <param name="bytes">Its <see cref="Submission.ResidentBytes"/>.</param>
    public void Add(long bytes) => _admitted += IsSmall(bytes) ? 0 : bytes;

    /// <summary>Counts the next queued experiment if it may start. Large ones start in order, and small ones never wait for them.</summary>
    /// <inheritdoc cref="Add"/>
    public bool TryAdmit(long bytes)
    {
        if (IsSmall(bytes))
            return true;

        // The other half is for the vectors of the training threads, and for states.
        _isFull |= _admitted > 0 && _admitted + bytes > limit / 2;
        if (!_isFull)
            Add(bytes);
        return !_isFull;
    }

    private bool IsSmall(long bytes) => bytes <= limit / 16;
}
