namespace Starling.Server.Execution;

/// <summary>The current round: its orders, and the blocks' reports.</summary>
/// <param name="message">The broadcast; null with nodes.</param>
/// <param name="orders">One per block that has participants.</param>
/// <param name="begun">When it was opened, as a timestamp.</param>
internal sealed class OpenRound(RoundAddress at, BroadcastMessage? message, IReadOnlyList<BlockRequest> orders, long begun)
{
    private readonly SortedDictionary<int, BlockResult> _results = [];

    // Blocks whose reports are being fetched from another silo.
    private readonly HashSet<int> _coming = [];
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public RoundAddress At { get; } = at;

    /// <summary>Whether the requests have been sent, so that a block without one has lost it.</summary>
    public bool IsSent { get; set; }

    /// <summary>Completes when the round <see cref="IsComplete"/>.</summary>
    public Task Completion => IsComplete ? Task.CompletedTask : _completion.Task;

    public long Begun { get; } = begun;

    public BroadcastMessage? Message { get; } = message;

    /// <summary>What has been reported, ascending by block.</summary>
    public IReadOnlyCollection<BlockResult> Results => _results.Values;

    /// <summary>The orders of blocks that have not reported.</summary>
    public IReadOnlyList<BlockRequest> Missing => [.. orders.Where(order => !_results.ContainsKey(order.Block))];

    /// <summary>Whether all blocks have reported, or one that a node failed, without which the others cannot continue.</summary>
    public bool IsComplete =>
        _results.Count == orders.Count || (Message is null && _results.Values.Any(result => result.Failures.Length > 0));

    /// <summary>Adds a block's report, unless it is of another round or the block has reported already.</summary>
    public void Add(BlockResult result)
    {
        if (result.At == At)
            _results.TryAdd(result.Block, result);
        if (IsComplete)
            _completion.TrySetResult();
    }

    /// <summary>Adds a block's report, after fetching what of it lies on another silo. Blocks repeat their reports meanwhile.</summary>
    public async Task Receive(BlockResult result, Transfers transfers)
    {
        if (result.At != At || _results.ContainsKey(result.Block) || !_coming.Add(result.Block))
            return;
        try
        {
            await transfers.Open([result.Sum?.Large, .. result.Results.Select(client => client.Message)]);
            Add(result);
        }
        finally
        {
            _coming.Remove(result.Block);
        }
    }
}
