namespace Starling.Server.Silos;

/// <summary>
/// The large gossip messages of an experiment on one device of this silo. A message waits in its sender's cache, where it counts against
/// the memory budget, and each receiver fetches it only when it mixes. Thread-safe.
/// </summary>
internal sealed class HeldMessages(StateCache cache)
{
    /// <summary>Shorter messages travel inside the grain call, which saves a round trip.</summary>
    public const int MinBytes = 256 << 10;

    private readonly Lock _gate = new();
    private readonly Dictionary<(int Phase, int From), Held> _messages = [];

    /// <summary>Takes ownership of a message's content. It replaces the sender's message from an earlier round or attempt.</summary>
    /// <param name="readers">The number of nodes that mix it, including the sender.</param>
    public void Add(NeighbourMessage message, WireBuffer content, int readers)
    {
        var held = new Held(message.At, cache.PutMessage(content), readers);
        lock (_gate)
        {
            var other = _messages.GetValueOrDefault(KeyOf(message));
            if (other?.At.Attempt > message.At.Attempt)
            {
                // The message is late work of an abandoned attempt.
                cache.Drop(held.Entry);
                return;
            }

            cache.Drop(other?.Entry);
            _messages[KeyOf(message)] = held;
        }
    }

    /// <summary>Returns the content of a message for one of its readers.</summary>
    /// <exception cref="OrleansException">It is lost.</exception>
    public Lease Take(NeighbourMessage message, Holders holders) => Take(message, cache.Borrow) ?? new(holders.FetchMessage(message));

    /// <summary>Returns a copy of the content for a reader on another silo or device, or null if it is not here.</summary>
    public WireBuffer? TakeCopy(NeighbourMessage message) => Take(message, cache.CopyEncoded);

    private static (int Phase, int From) KeyOf(NeighbourMessage message) => (message.Phase, message.From);

    private T? Take<T>(NeighbourMessage message, Func<CacheEntry, T?> read)
        where T : class
    {
        Held? held;
        lock (_gate)
            held = _messages.GetValueOrDefault(KeyOf(message));
        if (held is null || held.At != message.At)
            return null;
        var content = read(held.Entry);
        if (held.RemoveReader() == 0)
            cache.Drop(held.Entry);
        return content;
    }

    private sealed class Held(RoundAddress at, CacheEntry entry, int readers)
    {
        private int _readers = readers;

        public RoundAddress At => at;

        public CacheEntry Entry => entry;

        public int RemoveReader() => Interlocked.Decrement(ref _readers);
    }
}
