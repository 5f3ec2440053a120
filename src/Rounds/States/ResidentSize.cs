namespace Starling.Rounds.States;

/// <summary>
/// Sums the sizes of a cache's entries in memory. A vector that several states share counts once, as the model and moments of 1-bit
/// Adam's workers do. Only <see cref="Total"/> is thread-safe.
/// </summary>
internal sealed class ResidentSize
{
    private readonly Dictionary<object, int> _users = [];
    private long _total;

    public long Total => Volatile.Read(ref _total);

    /// <summary>Lists the vectors of a state that other states may have too.</summary>
    public static SharedVector[] ListShared(StateCodec codec, object state)
    {
        List<SharedVector>? shared = null;
        codec.VisitVectors(state, vector =>
        {
            if (vector.Storage is FlatStorage { SharingKey: { } key })
                (shared ??= []).Add(new(key, (long)sizeof(float) * vector.Length));
        });
        return shared?.ToArray() ?? [];
    }

    public void Add(CacheEntry entry)
    {
        long added = entry.Bytes;
        foreach (var (key, bytes) in entry.SharedVectors)
        {
            _users[key] = _users.GetValueOrDefault(key) + 1;
            if (_users[key] > 1)
                added -= bytes;
        }

        _total += added;
    }

    /// <summary>Returns how many bytes no longer count.</summary>
    public long Remove(CacheEntry entry)
    {
        long removed = entry.Bytes;
        foreach (var (key, bytes) in entry.SharedVectors)
        {
            if (--_users[key] > 0)
                removed -= bytes;
            else
                _users.Remove(key);
        }

        _total -= removed;
        return removed;
    }
}

/// <param name="Key">The same object for all vectors with this memory.</param>
internal readonly record struct SharedVector(object Key, long Bytes);
