using System.Runtime.InteropServices;

namespace Starling.Server.Execution;

/// <summary>
/// The broadcasts that asynchronous clients are working on, as messages and as database records. A record holds the round of the previous
/// broadcast, the length of the full form, the full form, and the delta form.
/// </summary>
/// <param name="roundsDone">The number of committed rounds. Records of later rounds will be written again.</param>
internal sealed class StoredBroadcasts(ExperimentStore store, string id, int roundsDone) : IBroadcastStore
{
    private const int HeaderBytes = 2 * sizeof(int);

    private readonly Dictionary<int, BroadcastMessage> _messages = [];

    // The broadcasts that were released during each of the last rounds. The first list starts with those of earlier activations.
    private readonly List<List<int>> _released = [[.. store.Broadcasts(id).Where(round => round <= roundsDone)]];

    public BroadcastMessage this[int round] => _messages[round];

    public void Save(Broadcast broadcast)
    {
        using var record = new MemoryStream();
        using (var writer = new BinaryWriter(record))
        {
            writer.Write(broadcast.Follows);
            writer.Write(broadcast.Dense.Length);
            writer.Write(broadcast.Dense.Bytes);
            writer.Write(broadcast.Delta is { } delta ? delta.Bytes : []);
        }

        store.SetBroadcast(id, broadcast.Round, record.ToArray());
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
            foreach (var round in _released[0].Where(round => !_messages.ContainsKey(round)))
                store.DeleteBroadcast(id, round);
            _released.RemoveAt(0);
        }

        _released.Add([]);
    }
}
