using Starling.Algorithms.Catalogue;

namespace Starling.Rounds.States;

/// <summary>
/// The client states and the messages of one experiment, in one process and on a silo alike. When they exceed the cache's own limit or the
/// process's <see cref="MemoryBudget"/>, the oldest are spilled to a file, from which they return bit-identical. Thread-safe.
/// </summary>
/// <remarks>No vector is allocated under the lock, because an allocation may evict entries of any cache.</remarks>
internal sealed class StateCache : IEvictable
{
    private readonly LinkedList<CacheEntry> _resident = new();
    private readonly ResidentSize _size = new();
    private readonly Lock _gate = new();
    private readonly AlgorithmRuntime _runtime;
    private readonly StateFile _file;
    private readonly long _maxBytes;
    private readonly bool _recyclesInitialStates;
    private readonly bool _areStatesOnDevice;
    private long _uncheckedBytes;

    /// <param name="maxBytes">The limit for the encoded size of the entries in memory.</param>
    /// <param name="folder">The directory in which the spill file takes its space.</param>
    public StateCache(AlgorithmRuntime runtime, long maxBytes, string folder)
    {
        _runtime = runtime;
        _maxBytes = maxBytes;
        _file = new(folder);
    }

    /// <summary>Creates the cache of an experiment.</summary>
    public StateCache(RunSetup setup, string folder)
        : this(setup.Runtime, setup.CacheBytes, folder)
    {
        // A plug-in may put the same vector into the initial states of all clients.
        _recyclesInitialStates = !setup.IsOnHost || AlgorithmCatalogue.All.Contains(AlgorithmFacts.EntryOf(setup.Experiment));
        _areStatesOnDevice = !setup.IsOnHost;
        MemoryBudget.Register(this);
    }

    /// <summary>The encoded size of the entries in memory, with each shared vector counted once.</summary>
    public long ResidentBytes => _size.Total;

    /// <summary>The budget that it shares with other caches until it is closed, if any.</summary>
    public DeviceBudget? SharedBudget { get; init; }

    private StateCodec Codec => _runtime.Rows;

    /// <summary>Takes ownership of a state. Call it while the state from which it was computed is still borrowed.</summary>
    public CacheEntry PutState(object state) => Put(new Lease(state, Codec), isCopy: false);

    /// <summary>Takes ownership of a message.</summary>
    public CacheEntry PutMessage(WireBuffer message) => Put(new Lease(message), isCopy: false);

    /// <summary>Takes over one reference to a state or message.</summary>
    /// <param name="isCopy">Whether it can be read again from elsewhere, so that it is discarded instead of spilled.</param>
    public CacheEntry Put(Lease value, bool isCopy)
    {
        var bytes = value.Value is WireBuffer message ? CountBytes(message) : Codec.Size(value.Value);
        var entry = new CacheEntry(value, bytes)
        {
            IsCopy = isCopy,
            SharedVectors = value.Value is WireBuffer ? [] : ResidentSize.ListShared(Codec, value.Value),
        };
        lock (_gate)
            Link(entry);
        try
        {
            var limit = SharedBudget?.ClaimShare(this, _maxBytes) ?? _maxBytes;
            Evict(ResidentBytes - limit, onlyMessages: false);

            // Small vectors and arrays do not pass the budget when they are allocated.
            if (Interlocked.Add(ref _uncheckedBytes, bytes) > 16 * MemoryBudget.CheckedBytes)
            {
                Volatile.Write(ref _uncheckedBytes, 0);
                MemoryBudget.MakeRoom(0);
            }

            return entry;
        }
        catch
        {
            Drop(entry);
            throw;
        }
    }

    /// <summary>Creates the state of a client or node that has not taken part yet.</summary>
    public Lease CreateInitial(int owner)
    {
        var state = new Lease(_runtime.InitRow(owner), Codec);
        return _recyclesInitialStates ? state : state.Share();
    }

    /// <summary>Decodes a state, and recycles the buffer.</summary>
    public Lease Decode(WireBuffer encoded)
    {
        var state = Codec.Decode(encoded);
        encoded.Recycle();
        return new(state, Codec);
    }

    /// <summary>Returns an entry's value, which stays valid until it is disposed. Null if the entry was dropped or discarded.</summary>
    public Lease? Borrow(CacheEntry entry)
    {
        if (BorrowResident(entry) is { } value)
            return value;
        if (ReadSpilled(entry) is not { } encoded)
            return null;
        return entry.IsMessage ? new(encoded) : Decode(encoded);
    }

    /// <summary>Returns a state that stays valid until its entry is dropped.</summary>
    public object Peek(CacheEntry entry)
    {
        lock (_gate)
        {
            if (entry.Value is { } value)
            {
                entry.IsPeeked = true;
                return value.Value;
            }
        }

        return Borrow(entry)!.Value;
    }

    /// <summary>Returns an encoded copy of an entry, which the caller owns. Null if the entry was dropped or discarded.</summary>
    public WireBuffer? CopyEncoded(CacheEntry entry)
    {
        using var value = BorrowResident(entry);
        if (value is null)
            return ReadSpilled(entry);
        return entry.IsMessage ? WireBuffer.Of(value.Message.Bytes) : Codec.Encode(value.Value);
    }

    /// <summary>Notes that an entry can now be read from elsewhere, so that it needs no space in the file.</summary>
    public void MarkAsCopy(CacheEntry entry)
    {
        lock (_gate)
        {
            entry.IsCopy = true;
            FreeIfUnused(entry);
        }
    }

    /// <summary>Removes an entry. Those who have borrowed it can still use it. A second call does nothing.</summary>
    public void Drop(CacheEntry? entry)
    {
        if (entry is null)
            return;
        Lease? value;
        lock (_gate)
        {
            Unlink(entry);
            value = entry.Value;
            entry.Value = null;
            entry.IsDropped = true;
            FreeIfUnused(entry);
        }

        value?.Dispose();
    }

    /// <summary>Frees the memory and the disk space. Work that still uses the cache fails as cancelled.</summary>
    public void Close()
    {
        lock (_gate)
        {
            while (_resident.First?.Value is { } entry)
            {
                Unlink(entry);
                entry.Value = null;
            }
        }

        SharedBudget?.Release(this);
        _file.Close();
    }

    // The heap's budget holds its lock meanwhile, and reading vectors on a GPU may have to wait for a worker that needs that lock.
    public long Evict(long bytes) => Evict(bytes, onlyMessages: _areStatesOnDevice);

    // On a device, a compressed vector takes as much memory as a dense one.
    private static int CountBytes(WireBuffer message) => (int)Math.Clamp(message.DeviceFields?.Bytes ?? 0, message.Length, int.MaxValue);

    private long Evict(long bytes, bool onlyMessages)
    {
        long freed = 0;
        while (freed < bytes && TakeOldest(onlyMessages) is var (entry, value, size))
        {
            using (value)
                Spill(entry, value);
            freed += size;
        }

        return freed;
    }

    private Lease? BorrowResident(CacheEntry entry)
    {
        lock (_gate)
            return entry.Value?.Share();
    }

    private WireBuffer? ReadSpilled(CacheEntry entry)
    {
        FilePlace place;
        lock (_gate)
        {
            if (entry.IsDropped || entry.Place is null)
                return null;
            place = entry.Place.Value;
            entry.Readers++;
        }

        try
        {
            return _file.Read(place);
        }
        finally
        {
            lock (_gate)
            {
                entry.Readers--;
                FreeIfUnused(entry);
            }
        }
    }

    private (CacheEntry Entry, Lease Value, long Size)? TakeOldest(bool onlyMessages)
    {
        lock (_gate)
        {
            if (_resident.FirstOrDefault(entry => !onlyMessages || entry.IsMessageInHeap) is not { } entry)
                return null;
            return (entry, entry.Value!.Share(), Unlink(entry));
        }
    }

    private void Spill(CacheEntry entry, Lease value)
    {
        var place = entry.IsCopy ? null : Write(entry, value);
        lock (_gate)
        {
            // Whoever has peeked at the state may still read it, so it is left to the garbage collector.
            if (!entry.IsPeeked)
                entry.Value?.Dispose();
            entry.Value = null;
            entry.Place = place;
            FreeIfUnused(entry);
        }
    }

    private FilePlace? Write(CacheEntry entry, Lease value)
    {
        try
        {
            using var encoded = entry.IsMessage ? value.Share() : new(Codec.Encode(value.Value));
            return _file.Write(encoded.Message.Bytes);
        }
        catch
        {
            // A silo retries after a full disk, so the entry must stay usable and counted.
            lock (_gate)
            {
                if (!entry.IsDropped)
                    Link(entry);
            }

            throw;
        }
    }

    private void Link(CacheEntry entry)
    {
        entry.Node = _resident.AddLast(entry);
        _size.Add(entry);
    }

    // Returns the bytes that this frees.
    private long Unlink(CacheEntry entry)
    {
        if (entry.Node is not { } node)
            return 0;
        _resident.Remove(node);
        entry.Node = null;
        return _size.Remove(entry);
    }

    private void FreeIfUnused(CacheEntry entry)
    {
        if (entry is not { Place: { } place, Readers: 0 } || !(entry.IsDropped || entry.IsCopy))
            return;
        _file.Free(place);
        entry.Place = null;
    }
}

/// <summary>A state or message in a <see cref="StateCache"/>. Only the cache changes it, under its lock.</summary>
internal sealed class CacheEntry(Lease value, int bytes)
{
    /// <summary>The encoded length, or the size of a message's vectors on a device if that is larger.</summary>
    public int Bytes { get; } = bytes;

    public bool IsMessage { get; } = value.Value is WireBuffer;

    /// <summary>Whether it is a message that can be spilled without waiting for a device.</summary>
    public bool IsMessageInHeap => Value?.Value is WireBuffer { DeviceFields: not { LacksBytes: true } };

    public SharedVector[] SharedVectors { get; init; } = [];

    /// <summary>The value while it is in memory.</summary>
    public Lease? Value { get; set; } = value;

    /// <summary>Its position in the order of eviction.</summary>
    public LinkedListNode<CacheEntry>? Node { get; set; }

    /// <summary>Its position in the spill file.</summary>
    public FilePlace? Place { get; set; }

    /// <summary>The number of threads that are reading it from the file.</summary>
    public int Readers { get; set; }

    /// <summary>Whether it can be read again from elsewhere.</summary>
    public bool IsCopy { get; set; }

    public bool IsPeeked { get; set; }

    public bool IsDropped { get; set; }
}
