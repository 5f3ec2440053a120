namespace Starling.Rounds.States;

/// <summary>
/// States in memory as long as they fit, those put there longest ago encoded in a file beyond it. May be used from several threads; a
/// state that was taken stays usable when it goes to the file, and comes back with the same bits.
/// </summary>
/// <param name="maxBytes">Memory that states may take, by their encoded lengths; one state is always kept.</param>
/// <param name="folder">Where the file takes its space.</param>
internal sealed class StateCache(StateCodec codec, long maxBytes, string folder)
{
    private readonly LinkedList<CachedState> _inMemory = new();
    private long _bytes;

    /// <summary>The file, for what belongs to the same memory and is no state.</summary>
    public StateFile File { get; } = new(folder);

    public CachedState Put(object state)
    {
        var shelved = new CachedState(state, codec.Size(state));
        lock (_inMemory)
        {
            shelved.Node = _inMemory.AddLast(shelved);
            _bytes += shelved.Bytes;
            while (_bytes > maxBytes && _inMemory.Count > 1)
                MoveToFile(_inMemory.First!.Value);
        }

        return shelved;
    }

    public object Get(CachedState shelved)
    {
        if (shelved.State is { } state)
            return state;
        var encoded = File.Read(shelved.Place!.Value);
        state = codec.Decode(encoded);
        encoded.Recycle();
        return state;
    }

    public WireBuffer Encoded(CachedState shelved) =>
        shelved.State is { } state ? codec.Encode(state) : File.Read(shelved.Place!.Value);

    /// <summary>Gives up a state; what it holds is recycled, unless the one that follows it shares it.</summary>
    /// <param name="shelved">The state; not used any more.</param>
    /// <param name="by">What follows it, or null where that is not in memory.</param>
    public void Drop(CachedState shelved, object? by)
    {
        lock (_inMemory)
        {
            if (shelved.Node is { } node)
            {
                _inMemory.Remove(node);
                _bytes -= shelved.Bytes;
            }
        }

        if (shelved.Place is { } place)
            File.Free(place);
        else if (by is not null)
            codec.Recycle(shelved.State!, by);
    }

    /// <summary>Takes memory for something else, where there is some left.</summary>
    public bool TryReserve(int bytes)
    {
        lock (_inMemory)
        {
            var fits = _bytes + bytes <= maxBytes;
            _bytes += fits ? bytes : 0;
            return fits;
        }
    }

    /// <summary>Gives such memory back.</summary>
    public void Release(int bytes)
    {
        lock (_inMemory)
            _bytes -= bytes;
    }

    // The place is told before the state is let go: whoever does not see the one sees the other.
    private void MoveToFile(CachedState shelved)
    {
        var encoded = codec.Encode(shelved.State!);
        shelved.Place = File.Write(encoded.Bytes);
        encoded.Recycle();
        shelved.State = null;
        _inMemory.Remove(shelved.Node!);
        shelved.Node = null;
        _bytes -= shelved.Bytes;
    }
}

/// <summary>A state on a <see cref="StateCache"/>: in memory or in the file.</summary>
/// <param name="bytes">Its encoded length.</param>
internal sealed class CachedState(object state, int bytes)
{
    private volatile object? _state = state;

    /// <summary>The state, while it is in memory.</summary>
    public object? State { get => _state; set => _state = value; }

    /// <summary>Where it stands once it is not.</summary>
    public FilePlace? Place { get; set; }

    public int Bytes { get; } = bytes;

    /// <summary>Its place in the order of the states in memory.</summary>
    public LinkedListNode<CachedState>? Node { get; set; }
}
