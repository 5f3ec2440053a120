namespace Starling.Algorithms.Vectors;

/// <summary>Counts the storages that share constant numbers, and caches what the numbers do to a fingerprint. Thread-safe.</summary>
internal sealed class SharedBlock
{
    private readonly Lock _lock = new();
    private (Fingerprint Before, Fingerprint After)? _cached;
    private int _owners = 1;

    public void AddOwner() => Interlocked.Increment(ref _owners);

    /// <summary>Returns the number of owners that are left.</summary>
    public int RemoveOwner() => Interlocked.Decrement(ref _owners);

    /// <summary>Appends the block's numbers to a fingerprint. They are read only once for states that begin with the same bytes.</summary>
    public void AppendTo(Fingerprint fingerprint, ReadOnlySpan<float> values)
    {
        lock (_lock)
        {
            if (_cached is var (before, after) && before.HasStateOf(fingerprint))
            {
                fingerprint.CopyFrom(after);
                return;
            }

            _cached = (new(), new());
            _cached.Value.Before.CopyFrom(fingerprint);
            fingerprint.Append(MemoryMarshal.AsBytes(values));
            _cached.Value.After.CopyFrom(fingerprint);
        }
    }
}
