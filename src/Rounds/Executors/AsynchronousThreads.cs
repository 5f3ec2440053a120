namespace Starling.Rounds.Executors;

/// <summary>Trains the clients of an asynchronous schedule on this process's threads, ahead of the time when each is due.</summary>
internal sealed class AsynchronousThreads : ThreadExecutor, IAsynchronousExecutor
{
    private readonly WorkAhead _work;

    // The clients that have finished and wait for their aggregation. Their states and uploads count towards max_memory.
    private readonly Dictionary<int, (RoundReply Reply, CacheEntry Upload, CacheEntry? State)> _finished = [];
    private int[] _aggregated = [];
    private CancellationToken _cancellation;

    public AsynchronousThreads(RunSetup setup, Workers workers)
        : base(setup, workers) => _work = new(workers, Prepare);

    public ModelVersions Versions { get; } = new(store: null);

    public long BytesDown(int client, Broadcast broadcast) => Setup.Federated.Received(StateOf(client), broadcast, client);

    public void Start(int client, int version, long end) => _work.Add(client, version, end);

    public long? BytesUp(int client, CancellationToken cancellation) => Finish(client, cancellation).BytesUp;

    public void Abandon(int client)
    {
        if (!_finished.Remove(client, out var finished))
        {
            _work.Abandon(client);
            return;
        }

        Cache.Drop(finished.Upload);
        Cache.Drop(finished.State);
    }

    public override void Commit()
    {
        foreach (var client in _aggregated)
        {
            if (_finished.Remove(client, out var finished) && finished.State is { } state)
                States.Commit(client, state);
        }
    }

    protected override RoundWork Run(RoundTask task, CancellationToken cancellation)
    {
        var clients = _aggregated = task.Clients;
        var (replies, reduction) = (Array.ConvertAll(clients, client => Finish(client, cancellation)), new Reduction(Setup, task));
        ThreadTeam.Share(Math.Clamp(clients.Length, 1, Workers.Networks.Count), clients.Length, (_, i) =>
            reduction.Add(clients[i], Setup.Data.Partition.Count(clients[i]), TakeUpload(clients[i])));
        if (task.Round == Setup.Experiment.Rounds)
            _work.Stop();
        return new(replies, reduction.Total);
    }

    private WireBuffer TakeUpload(int client)
    {
        var entry = _finished[client].Upload;
        var upload = Cache.CopyEncoded(entry)!;
        Cache.Drop(entry);
        return upload;
    }

    private Func<ClientObjective, ClientUpdate> Prepare(int client, int version)
    {
        var (state, broadcast) = (StateOf(client), Versions[version]);
        return objective => ClientStep.Train(Setup, client, state, broadcast, objective, _cancellation);
    }

    private RoundReply Finish(int client, CancellationToken cancellation)
    {
        if (_finished.TryGetValue(client, out var finished))
            return finished.Reply;
        _cancellation = cancellation;
        var update = _work.Take(client);
        _finished[client] = (update.Reply, Cache.PutMessage(update.Message), update.State is { } state ? Cache.PutState(state) : null);
        return update.Reply;
    }
}
