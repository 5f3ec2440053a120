using System.Runtime.InteropServices;

namespace Starling.Server.Execution;

/// <summary>
/// The broadcasts that asynchronous clients are working on, as messages and as database records. A record holds the round of the previous
/// broadcast, the length of the full form, the full form, and the delta form.
/// </summary>
/// <param name="roundsDone">The number of committed rounds. Records of later rounds will be written again.</param>
/// <param name="isDeferred">Whether whoever commits the rounds writes and deletes the records instead.</param>
internal sealed class StoredBroadcasts(ExperimentStore store, string id, int roundsDone, bool isDeferred) : IBroadcastStore
{
    private const int HeaderBytes = 2 * sizeof(int);

    private readonly Dictionary<int, BroadcastMessage> _messages = [];

    // The broadcasts that were released during each of the last rounds. The first list starts with those of earlier activations.
    private readonly List<List<int>> _released = [[.. store.Broadcasts(id).Where(round => round <= roundsDone)]];

    public BroadcastMessage this[int round] => _messages[round];

    public BroadcastMessage[] InUse => [.. _messages.Values];

    /// <summary>Writes the record of a broadcast.</summary>
    public static void WriteRecord(ExperimentStore store, string id, Broadcast broadcast)
    {
        var record = new WireBuffer(HeaderBytes + broadcast.Dense.Length + (broadcast.Delta?.Length ?? 0));
        MemoryMarshal.Write(record.Bytes, broadcast.Follows);
        MemoryMarshal.Write(record.Bytes[sizeof(int)..], broadcast.Dense.Length);
        broadcast.Dense.Bytes.CopyTo(record.Bytes[HeaderBytes..]);
        broadcast.Delta?.Bytes.CopyTo(record.Bytes[(HeaderBytes + broadcast.Dense.Length)..]);
        store.SetBroadcast(id, broadcast.Round, record.Bytes);
        record.Recycle();
    }

    public void Save(Broadcast broadcast)
    {
        broadcast.Download();
        if (!isDeferred)
            WriteRecord(store, id, broadcast);
        _messages[broadcast.Round] = BroadcastMessage.From(broadcast);
    }

    public Broadcast Load(int round)
    {
        var record = store.Broadcast(id, round);
        var (follows, length) = (MemoryMarshal.Read<int>(record.Bytes), MemoryMarshal.Read<int>(record.Bytes[sizeof(int)..]));
        var delta = record.Bytes[(HeaderBytes + length)..];
        var broadcast = new Broadcast(
            round, WireBuffer.Of(record.Bytes.Slice(HeaderBytes, length)), delta.IsEmpty ? null : WireBuffer.Of(delta), follows);
        record.Recycle();
        _messages[round] = BroadcastMessage.From(broadcast);
        return broadcast;
    }

    public void Release(int round)
    {
        _messages.Remove(round);
        _released[^1].Add(round);
    }

    /// <summary>Deletes the records that none of the stored server states needs any longer. Call it once per round.</summary>
    public void DeleteReleased()
    {
        if (_released.Count > ExperimentStore.KeptStates)
        {
            foreach (var round in _released[0].Where(round => !isDeferred && !_messages.ContainsKey(round)))
                store.DeleteBroadcast(id, round);
            _released.RemoveAt(0);
        }

        _released.Add([]);
    }
}
