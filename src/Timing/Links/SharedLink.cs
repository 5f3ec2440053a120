namespace Starling.Timing.Links;

/// <summary>
/// A link that all messages under way share fairly (max-min): each gets an equal part, and what a client's own link cannot take goes to the
/// others. Parts are formed anew whenever a message begins or ends.
/// </summary>
/// <param name="limit">Bits per second.</param>
internal sealed class SharedLink(long limit) : ServerLink
{
    private const long WorkPerByte = 8 * Nanoseconds.PerSecond;

    // Ascending by the client's own limit, then by client.
    private readonly List<Transfer> _transfers = [];
    private long _now;
    private long? _nextEnd;

    public override long NextEnd => _nextEnd ??= _transfers.Count == 0 ? long.MaxValue : Divide();

    public override (long Start, long? End) Begin(long now, int client, long bytes, long? rate)
    {
        Resume(now);
        var transfer = new Transfer(rate ?? long.MaxValue, client, (Int128)bytes * WorkPerByte);
        _transfers.Insert(~_transfers.BinarySearch(transfer), transfer);
        _nextEnd = null;
        return (now, null);
    }

    public override IReadOnlyList<int> End()
    {
        Resume(NextEnd);
        int[] ended = [.. _transfers.Where(transfer => transfer.Left <= 0).Select(transfer => transfer.Client).Order()];
        _transfers.RemoveAll(transfer => transfer.Left <= 0);
        _nextEnd = null;
        return ended;
    }

    public override void Abandon(long now, int client)
    {
        Resume(now);
        if (_transfers.RemoveAll(transfer => transfer.Client == client) > 0)
            _nextEnd = null;
    }

    public override void Save(BinaryWriter to)
    {
        to.Write(_now);
        to.Write(_transfers.Count);
        foreach (var transfer in _transfers)
        {
            to.Write(transfer.Limit);
            to.Write(transfer.Client);
            to.Write((long)(transfer.Left >> 32));
            to.Write((long)(transfer.Left & uint.MaxValue));
        }
    }

    public override void Load(BinaryReader from)
    {
        (_now, _nextEnd) = (from.ReadInt64(), null);
        _transfers.Clear();
        for (var left = from.ReadInt32(); left > 0; left--)
            _transfers.Add(new(from.ReadInt64(), from.ReadInt32(), ((Int128)from.ReadInt64() << 32) + from.ReadInt64()));
    }

    // Sets every part, in whole bits per second, and finds the first nanosecond at which a message is through.
    private long Divide()
    {
        var (free, first) = (limit, Int128.MaxValue);
        for (var i = 0; i < _transfers.Count; i++)
        {
            var transfer = _transfers[i];
            transfer.Rate = Math.Min(transfer.Limit, free / (_transfers.Count - i));
            free -= transfer.Rate;
            if (transfer.Left <= 0)
                first = 0;
            else if (transfer.Rate > 0)
                first = Int128.Min(first, (transfer.Left + transfer.Rate - 1) / transfer.Rate);
        }

        return _now + (long)first;
    }

    private void Resume(long now)
    {
        if (now == _now)
            return;
        if (_nextEnd is null && _transfers.Count > 0)
            _nextEnd = Divide();
        foreach (var transfer in _transfers)
            transfer.Left -= (Int128)transfer.Rate * (now - _now);
        _now = now;
    }

    /// <summary>A message under way.</summary>
    /// <param name="limit">Bits per second of the client's own link.</param>
    /// <param name="client">Whose it is; a client has one at a time.</param>
    /// <param name="left">8·10⁹ per byte that is left.</param>
    private sealed class Transfer(long limit, int client, Int128 left) : IComparable<Transfer>
    {
        public long Limit => limit;

        public int Client => client;

        public Int128 Left { get; set; } = left;

        public long Rate { get; set; }

        public int CompareTo(Transfer? other) => (limit, client).CompareTo((other!.Limit, other.Client));
    }
}
