namespace Starling.Rounds.States;

/// <summary>
/// The broadcasts of the model versions that clients of an asynchronous schedule are working on. Version v is the model after v
/// aggregations, and its broadcast is that of round v + 1.
/// </summary>
/// <param name="store">A server's storage for the broadcasts, or null in one process, where checkpoints contain them.</param>
internal sealed class ModelVersions(IBroadcastStore? store) : ICheckpointTable
{
    private readonly Dictionary<int, Broadcast> _broadcasts = [];
    private readonly Dictionary<int, int> _users = [];
    private readonly HashSet<int> _changed = [];
    private int _latest = -1;

    public long ChangedBytes => _changed.Select(version => _broadcasts[version]).Sum(one => one.Dense.Length + (one.Delta?.Length ?? 0L));

    public bool HasUnchangedRows => _changed.Count < _broadcasts.Count;

    public int Count => _broadcasts.Count;

    public Broadcast this[int version] => _broadcasts[version];

    public bool Has(int version) => _broadcasts.ContainsKey(version);

    /// <summary>Adds the latest version. The previous one is sent to no further clients.</summary>
    public void Add(Broadcast broadcast)
    {
        var previous = _latest;
        _latest = broadcast.Round - 1;
        DropIfUnused(previous);
        _broadcasts[_latest] = broadcast;
        _changed.Add(_latest);
        store?.Save(broadcast);
    }

    /// <summary>Counts a client that works on a version.</summary>
    public void Use(int version)
    {
        if (store is not null && !Has(version))
            _broadcasts[version] = store.Load(version + 1);
        _users[version] = _users.GetValueOrDefault(version) + 1;
    }

    /// <summary>Counts a client whose work on a version has been aggregated or abandoned.</summary>
    public void Release(int version)
    {
        if (--_users[version] > 0)
            return;
        _users.Remove(version);
        DropIfUnused(version);
    }

    public void Write(CheckpointWriter to, bool all)
    {
        int[] versions = [.. _broadcasts.Keys.Where(version => _users.ContainsKey(version) && (all || _changed.Contains(version))).Order()];
        to.Write(versions.Length);
        foreach (var version in versions)
        {
            var broadcast = _broadcasts[version];
            to.Write(version);
            to.Write(broadcast.Follows);
            to.Write(broadcast.Dense.Bytes);
            to.Write(broadcast.Delta is { } delta ? delta.Bytes : []);
        }
    }

    public void Read(CheckpointReader from, bool settled)
    {
        for (var left = from.ReadInt32(); left > 0; left--)
        {
            var (version, follows, dense, delta) = (from.ReadInt32(), from.ReadInt32(), from.ReadBuffer(), from.ReadBuffer());
            if (Has(version) || !_users.ContainsKey(version))
                continue;
            _broadcasts[version] = new(version + 1, dense, delta.Length > 0 ? delta : null, follows);
            if (!settled)
                _changed.Add(version);
        }
    }

    public void Settle() => _changed.Clear();

    private void DropIfUnused(int version)
    {
        if (version == _latest || _users.ContainsKey(version) || !_broadcasts.Remove(version, out var broadcast))
            return;
        _changed.Remove(version);

        // On a server, an abandoned client or a stream may still be reading the buffers.
        if (store is null)
            broadcast.Recycle();
        else
            store.Release(broadcast.Round);
    }
}

/// <summary>Stores the broadcasts that clients are working on, so that their work can be repeated after a restart.</summary>
internal interface IBroadcastStore
{
    void Save(Broadcast broadcast);

    /// <param name="round">The round of a saved broadcast, 1-based.</param>
    Broadcast Load(int round);

    /// <summary>Reports that no client works on a round's broadcast any longer.</summary>
    void Release(int round);
}
