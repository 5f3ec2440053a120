namespace Starling.Rounds.Executors;

/// <summary>An executor whose clients run on this process's threads. A <see cref="StateCache"/> holds their states.</summary>
internal abstract class ThreadExecutor : IExecutor
{
    protected ThreadExecutor(RunSetup setup, Workers workers)
    {
        (Setup, Workers) = (setup, workers);
        Cache = new(setup, setup.Experiment.Output.Directory);
        States = new(setup.Runtime, Cache);
    }

    /// <summary>The committed states.</summary>
    public StateTable States { get; }

    protected RunSetup Setup { get; }

    protected Workers Workers { get; }

    /// <summary>Holds the committed states, and the states and messages that are in flight.</summary>
    protected StateCache Cache { get; }

    public ValueTask<RoundWork> Execute(RoundTask task, CancellationToken cancellation) => new(Run(task, cancellation));

    public abstract void Commit();

    public object? StateOf(int client) => Setup.Runtime.HasClientState ? States.Get(client) : null;

    public Vector ModelOf(int node) => Setup.Gossip.Model(States.Get(node));

    /// <inheritdoc cref="Execute"/>
    protected abstract RoundWork Run(RoundTask task, CancellationToken cancellation);
}

/// <summary>Trains the participants of a synchronous round in parallel, and sums their uploads as they finish.</summary>
internal sealed class ClientThreads(RunSetup setup, Workers workers) : ThreadExecutor(setup, workers)
{
    private (int Client, CacheEntry? State)[] _next = [];

    public override void Commit()
    {
        foreach (var (client, state) in _next)
        {
            if (state is not null)
                States.Commit(client, state);
        }

        _next = [];
    }

    protected override RoundWork Run(RoundTask task, CancellationToken cancellation)
    {
        var replies = new RoundReply[task.Clients.Length];
        var reduction = new Reduction(Setup, task);
        _next = new (int, CacheEntry?)[replies.Length];
        if (Reduction.NeedsAscendingOrder(Setup, task.Clients.Length))
            Workers.ForEachInOrder(task.Clients, Train);
        else
            Workers.ForEach(task.Clients, Setup.Data.Partition.Count, Train);
        task.Broadcast?.Recycle();
        return new(replies, reduction.Total);

        void Train(int client, ClientObjective objective)
        {
            cancellation.ThrowIfCancellationRequested();
            using var state = Setup.Runtime.HasClientState ? States.Borrow(client) : null;
            var update = ClientStep.Train(Setup, client, state?.Value, task.Broadcast!, objective, cancellation);
            var index = Array.BinarySearch(task.Clients, client);
            replies[index] = update.Reply;
            _next[index] = (client, update.State is null ? null : Cache.PutState(update.State));
            reduction.Add(client, update.Samples, update.Message);
        }
    }
}
