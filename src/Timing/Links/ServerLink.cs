namespace Starling.Timing.Links;

/// <summary>One direction of the server's link, through which the messages of all clients go.</summary>
internal abstract class ServerLink
{
    /// <summary>The instant at which messages are through next, where that is not known when they begin; else the largest number.</summary>
    public virtual long NextEnd => long.MaxValue;

    /// <summary>Takes a message.</summary>
    /// <param name="now">The instant, not before that of the last call.</param>
    /// <param name="client">Whose message it is.</param>
    /// <param name="bytes">Its length.</param>
    /// <param name="rate">Bits per second that the client's own link carries; null: any number.</param>
    /// <returns>When it begins to move, and when it is through; null: <see cref="End"/> will tell.</returns>
    public abstract (long Start, long? End) Begin(long now, int client, long bytes, long? rate);

    /// <summary>The clients whose messages are through at <see cref="NextEnd"/>, ascending.</summary>
    public virtual IReadOnlyList<int> End() => [];

    /// <summary>A client's message is given up.</summary>
    public virtual void Abandon(long now, int client)
    {
    }

    /// <summary>Writes what the link has under way.</summary>
    public virtual void Save(BinaryWriter to)
    {
    }

    /// <summary>Reads what <see cref="Save"/> wrote.</summary>
    public virtual void Load(BinaryReader from)
    {
    }
}

/// <summary>A link without a limit: only the clients' own links count.</summary>
internal sealed class UnlimitedLink : ServerLink
{
    public override (long Start, long? End) Begin(long now, int client, long bytes, long? rate) =>
        (now, now + Nanoseconds.OfTransfer(bytes, rate));
}

/// <summary>
/// A link that serves one message after another, first come, first served. A client slower than the link does not hold it: its message
/// streams through, and the slower side decides when it is there.
/// </summary>
/// <param name="limit">Bits per second.</param>
internal sealed class QueuedLink(long limit) : ServerLink
{
    private long _free;

    public override (long Start, long? End) Begin(long now, int client, long bytes, long? rate)
    {
        var (start, length) = (Math.Max(now, _free), Nanoseconds.OfTransfer(bytes, limit));
        _free = start + length;
        return (start, start + Math.Max(length, Nanoseconds.OfTransfer(bytes, rate)));
    }

    public override void Save(BinaryWriter to) => to.Write(_free);

    public override void Load(BinaryReader from) => _free = from.ReadInt64();
}
