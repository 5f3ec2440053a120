namespace Starling.Rounds.States;

/// <summary>The state of one node during a round. Between its steps, the state is in the cache. Not thread-safe.</summary>
/// <param name="borrowFirst">Returns the state with which the node starts the round.</param>
internal sealed class NodeProgress(StateCache cache, Func<Lease> borrowFirst)
{
    // Null while the state has not changed.
    private CacheEntry? _entry;

    /// <summary>Returns the current state.</summary>
    /// <exception cref="OperationCanceledException">The cache has been closed.</exception>
    public Lease Borrow()
    {
        if (_entry is null)
            return borrowFirst();
        return cache.Borrow(_entry) ?? throw new OperationCanceledException("The experiment has been unloaded.");
    }

    /// <summary>Replaces the borrowed state by the result of a step.</summary>
    public void Replace(Lease state, object next)
    {
        if (ReferenceEquals(state.Value, next))
            return;
        cache.Drop(_entry);
        _entry = cache.PutState(next);
    }

    /// <summary>Ends the round, and transfers the last state to the caller.</summary>
    public CacheEntry Finish()
    {
        var entry = _entry ?? cache.Put(borrowFirst(), isCopy: false);
        _entry = null;
        return entry;
    }

    /// <summary>Drops the state of a round that was not finished.</summary>
    public void Discard() => cache.Drop(_entry);
}
