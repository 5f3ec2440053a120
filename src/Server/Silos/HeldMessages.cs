namespace Starling.Server.Silos;

/// <summary>
/// The large gossip messages of an experiment on one device of this silo. A message waits in its sender's cache, where it counts against
/// the memory budget, and another silo fetches it when the first of its receivers mixes. Thread-safe.
/// </summary>
internal sealed class HeldMessages(StateCache cache)
{
    /// <summary>Shorter messages travel inside the grain call, which saves a round trip.</summary>
    public const int MinBytes = 256 << 10;

    private readonly Lock _gate = new();
    private readonly Dictionary<(int Phase, int From), Held> _messages = [];
    private readonly ConcurrentDictionary<(int Phase, int From), Lock> _fetching = [];

    // Messages from other silos that further nodes of this silo will read.
    private HeldMessages Copies => LazyInitializer.EnsureInitialized(ref field, () => new(cache));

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
    public Lease Take(NeighbourMessage message, Holders holders) => Take(message, cache.Borrow) ?? FetchOnce(message, holders);

    /// <inheritdoc cref="IRelayGrain.SkipReader"/>
    public void SkipReader(NeighbourMessage message) => Take(message, entry => entry);

    /// <summary>Returns a copy of the content for a reader on another silo or device, or null if it is not here.</summary>
    public WireBuffer? TakeCopy(NeighbourMessage message) => Take(message, cache.CopyEncoded);

    private static (int Phase, int From) KeyOf(NeighbourMessage message) => (message.Phase, message.From);

    // Every reader counts exactly once at the holder, so a reader that finds no copy can still fetch the message.
    private Lease FetchOnce(NeighbourMessage message, Holders holders)
    {
        if (message.LocalReaders <= 1)
            return new(holders.FetchMessage(message));
        lock (_fetching.GetOrAdd(KeyOf(message), _ => new()))
        {
            if (Copies.Take(message, cache.Borrow) is { } copy)
            {
                holders.SkipReader(message);
                return copy;
            }

            Copies.Add(message, holders.FetchMessage(message), message.LocalReaders);
            return Copies.Take(message, cache.Borrow) ?? throw new OperationCanceledException("The round was abandoned.");
        }
    }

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
