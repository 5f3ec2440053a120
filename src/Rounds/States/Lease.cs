namespace Starling.Rounds.States;

/// <summary>
/// A reference-counted state or message. Its memory is recycled once it has been disposed for its creation and for each call of
/// <see cref="Share"/>. If a reference is never disposed, the garbage collector frees the memory instead. Thread-safe.
/// </summary>
internal sealed class Lease : IDisposable
{
    private readonly StateCodec? _codec;
    private int _references = 1;

    /// <summary>Takes ownership of a message.</summary>
    public Lease(WireBuffer message) => Value = message;

    /// <summary>Takes ownership of a state. Vectors that it shares with other leased states are recycled with the last of them.</summary>
    public Lease(object state, StateCodec codec)
    {
        Value = state;
        _codec = codec;
        codec.VisitVectors(state, static vector => vector.AddOwner());
    }

    /// <summary>The state or the message.</summary>
    public object Value { get; }

    public WireBuffer Message => (WireBuffer)Value;

    /// <summary>Adds a reference. The caller must already hold one.</summary>
    public Lease Share()
    {
        Interlocked.Increment(ref _references);
        return this;
    }

    public void Dispose()
    {
        if (Interlocked.Decrement(ref _references) != 0)
            return;
        if (_codec is null)
            Message.Recycle();
        else
            _codec.VisitVectors(Value, static vector => vector.RemoveOwner());
    }
}
