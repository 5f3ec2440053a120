namespace Starling.Rounds.Executors;

/// <summary>
/// Sums uploads in a fixed order, whichever order they arrive in: by ascending client ID within a block, and then over the blocks in a
/// <see cref="SumTree"/>. An upload that arrives early waits for the clients before it. Thread-safe, and no call blocks.
/// </summary>
internal sealed class Reduction
{
    private readonly FederatedRuntime _runtime;
    private readonly UploadWeighting _weigh;
    private readonly int _round;
    private readonly int[] _clients;
    private readonly Upload<WireBuffer>?[] _waiting;
    private readonly Blocks _blocks;
    private readonly Block?[] _open;
    private readonly SumTree _sums;

    /// <param name="task">The round, and the clients whose uploads are expected.</param>
    public Reduction(RunSetup setup, RoundTask task)
    {
        (_runtime, _weigh, _blocks) = (setup.Federated, task.Weigh ?? setup.UploadOf, new Blocks(setup.Clients));
        (_round, _clients) = (task.Round, task.Clients);
        (_waiting, _open) = (new Upload<WireBuffer>?[_clients.Length], new Block?[_blocks.Count]);
        for (var i = 0; i < _clients.Length; i++)
            (_open[_blocks.Of(_clients[i])] ??= new Block { Next = i }).End = i + 1;
        _sums = new(_blocks.Count, Enumerable.Range(0, _blocks.Count).Where(block => _open[block] is not null), _runtime.Merge);
    }

    /// <summary>The sum once every client has been added. Null if there is none.</summary>
    public object? Total => _sums.Total;

    /// <summary>
    /// Whether clients must start in ascending order, so that few uploads and sums wait. Otherwise the largest start first, which balances
    /// the threads better, but may leave most uploads waiting in memory.
    /// </summary>
    public static bool NeedsAscendingOrder(RunSetup setup, int participants) =>
        !MemoryEstimate.CanWait(setup, participants);

    /// <inheritdoc cref="SumTree.SumOf"/>
    public object SumOf(int first, int count) => _sums.SumOf(first, count)!;

    /// <summary>Adds a client's upload, and recycles its buffer.</summary>
    /// <param name="samples">The client's number of samples n_i.</param>
    public void Add(int client, int samples, WireBuffer message)
    {
        // If another thread is already adding to the block, that thread adds this upload too.
        var upload = _weigh(client, samples, _round, message);
        var number = _blocks.Of(client);
        var block = _open[number]!;
        lock (block)
            _waiting[Array.BinarySearch(_clients, client)] = upload;

        while (TakeNext(block) is { } next)
        {
            block.Sum = _runtime.Add(block.Sum, next, _round);
            next.Message.Recycle();
            if (block.Next == block.End)
                _sums.Bring(number, block.Sum!);
            lock (block)
                block.InUse = false;
        }
    }

    private Upload<WireBuffer>? TakeNext(Block block)
    {
        lock (block)
        {
            if (block.InUse || block.Next == block.End || _waiting[block.Next] is not { } upload)
                return null;
            (_waiting[block.Next++], block.InUse) = (null, true);
            return upload;
        }
    }

    // Next and End are indices into the clients. Outside the lock, only the thread that has set InUse reads a block.
    private sealed class Block
    {
        public int Next { get; set; }

        public int End { get; set; }

        public bool InUse { get; set; }

        public object? Sum { get; set; }
    }
}
