namespace Starling.Server.Rounds;

/// <summary>Rounds with a server: its state, and the total of the blocks' sums.</summary>
internal sealed class FederatedState(LoadedExperiment experiment, ExperimentStore store, ReplyFiles replyFiles) : IRoundState
{
    private readonly FederatedRuntime _runtime = experiment.Setup.Federated;
    private readonly FederatedServer _server = FederatedServer.Of(experiment.Setup);

    public IModels Models => WholeModels.Of(_runtime, _server);

    public void Load(int round, IReadOnlyDictionary<int, int> lastRounds)
    {
        if (round > 0)
            Load(store.Server(experiment.Id, round));
    }

    /// <summary>Takes up an encoded state; the buffer is recycled.</summary>
    public void Load(WireBuffer state) => _server.Load(state);

    public BroadcastMessage? Open(int round, int[] participants)
    {
        // Streams release the previous broadcast at different times. Collect it now, or several large models would accumulate.
        if (experiment.IsLarge && experiment.Setup.HasExternalClients)
            GC.Collect();
        var broadcast = _server.Open(round, participants);
        return BroadcastMessage.Of(round, broadcast.Dense, broadcast.Delta, broadcast.Follows);
    }

    public RoundOutcome Close(int round, RoundReply[] replies, IReadOnlyCollection<BlockResult> results) =>
        _server.Close(round, replies, Sum(results));

    public WireBuffer? Encode() => _server.Encode();

    // Where block sums are in files, a total that waits for several others goes to a file too, so that at most two are in memory.
    private object? Sum(IReadOnlyCollection<BlockResult> results)
    {
        var summed = results.Where(block => block.Sum is not null).OrderBy(block => block.Block).ToArray();
        PartialSum? merged = null;
        var tree = new SumTree(new Blocks(experiment.Setup.Clients).Count, summed.Select(block => block.Block), (left, right) =>
            merged = new(_runtime.Sums, _runtime.Merge(Taken(left), Taken(right))));
        foreach (var block in summed)
        {
            merged = null;
            tree.Bring(block.Block, block.Sum!);
            if (block.Sum!.IsInFile && tree.Total is null)
                merged?.MoveTo(replyFiles.NewSum(block.At, $"to{block.Block}"));
        }

        return tree.Total is { } total ? Taken(total) : null;
    }

    private object Taken(object sum) => ((PartialSum)sum).Take(_runtime.Sums);
}
