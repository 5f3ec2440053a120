namespace Starling.Rounds.Timing;

/// <summary>
/// Rounds whose participants follow from simulated time: the schedule says who works when and what is added up, and training is done ahead
/// of it. The result is the same for any number of threads.
/// </summary>
internal sealed class EventRounds : IRounds, IScheduledWork
{
    private readonly RunSetup _setup;
    private readonly TimeSetup _time;
    private readonly Workers _workers;
    private readonly FederatedRuntime _runtime;
    private readonly FederatedServer _server;
    private readonly StateShelf _shelf;
    private readonly StateRows _rows;
    private readonly Mailbag _updates;
    private readonly SentVersions _versions = new();
    private readonly WorkAhead _work;
    private readonly Dictionary<int, WaitingReply> _replies = [];
    private readonly ISchedule _schedule;
    private readonly ScheduledUploads _uploads;

    // Since the last aggregation.
    private readonly List<(int Client, long Bytes)> _received = [];
    private CancellationToken _cancellation;

    public EventRounds(RunSetup setup, TimeSetup time, Workers workers)
    {
        (_setup, _time, _workers, _runtime) = (setup, time, workers, setup.Federated);
        _server = new FederatedServer(_runtime);
        _shelf = new StateShelf(_runtime.Rows, setup.MaxMemory, setup.Experiment.Output.Directory);
        (_rows, _updates) = (new StateRows(_runtime, _shelf), new Mailbag(setup.Clients, _shelf));
        _work = new WorkAhead(workers, Start);
        _schedule = time.NewSchedule();
        _uploads = new ScheduledUploads(setup);
    }

    public IModels Models => WholeModels.Of(_runtime, new ClientModels(_server, _runtime, _rows), _rows);

    public IReadOnlyList<ICheckpointTable> Tables => [_rows, _versions];

    public bool CanSave { get; private set; } = true;

    public ClientSchedule? Schedule => new(_schedule.Now, _schedule.Totals, _uploads.Shares);

    public RoundOutcome Run(int round, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        (_cancellation, CanSave) = (cancellation, false);
        var aggregation = _schedule.Next(this)!;
        var outcome = AddUp(round, aggregation);
        (int Client, long Bytes)[] received = [.. _received.GroupBy(message => message.Client, message => message.Bytes)
            .Select(messages => (messages.Key, messages.Sum())).OrderBy(message => message.Key)];
        _received.Clear();
        CanSave = true;
        if (round == _setup.Experiment.Rounds)
            _work.Stop();
        return outcome.Scheduled(aggregation, received);
    }

    public IReadOnlyList<StateArray> Report(int round, RoundOutcome outcome) =>
        new StateReport(_setup, _workers, _server, _rows).Of(round, outcome);

    public void Save(CheckpointWriter to)
    {
        to.Write(_server.Encode());
        to.WriteBlock(_schedule.Save);
    }

    public void Load(CheckpointReader from)
    {
        _server.Load(from.ReadBuffer());
        from.ReadBlock(block => _schedule.Load(block, this));
    }

    void IScheduledWork.Open(int version, int[] clients)
    {
        if (!_versions.Has(version))
            _versions.Add(version, _server.Open(version + 1, _time.IsInRounds ? clients : [clients[0]]));
    }

    long IScheduledWork.Send(int client, int version)
    {
        var bytes = _runtime.Received(RowOf(client), _versions[version]);
        _versions.Use(version);
        _received.Add((client, bytes));
        return bytes;
    }

    void IScheduledWork.Restore(int client, int version) => _versions.Use(version);

    void IScheduledWork.Begin(int client, int version, long end) => _work.Add(client, version, end);

    long? IScheduledWork.Length(int client, int version) => ReplyOf(client).Bytes;

    void IScheduledWork.Abandon(int client, int version)
    {
        if (_replies.Remove(client, out var reply))
        {
            _updates.Discard(client);
            if (reply.Row is { } row)
                _shelf.Drop(row, by: null);
        }
        else
        {
            _work.Abandon(client);
        }

        _versions.Release(version);
    }

    private object? RowOf(int client) => _runtime.KeepsClientState ? _rows.Get(client) : null;

    private Func<ClientObjective, LocalReply> Start(int client, int version)
    {
        var (row, message) = (RowOf(client), _versions[version]);
        return objective => _runtime.Local(row, message, client, _setup.ObjectiveOf(objective, client), _cancellation);
    }

    // What waits for its aggregation counts as states do, and goes to their file beyond max_memory.
    private WaitingReply ReplyOf(int client)
    {
        if (_replies.TryGetValue(client, out var waiting))
            return waiting;
        var reply = _work.Take(client);
        var bytes = reply.Message.Length;
        _updates.Post(client, reply.Message);
        return _replies[client] = new(reply.Row is { } row ? _shelf.Put(row) : null, reply.Digest, bytes, reply.Reports);
    }

    private RoundOutcome AddUp(int round, Aggregation aggregation)
    {
        var updates = aggregation.Updates;
        if (updates.Length == 0)
            return _server.Close(round, [], null);
        var clients = Array.ConvertAll(updates, update => update.Client);
        var replies = Array.ConvertAll(clients, ReplyOf);
        _ = _uploads.Shares?.Invoke(0);
        var reduction = new BlockReduction(_runtime, round, clients, _setup.Clients);
        ThreadTeam.Share(Math.Min(clients.Length, _workers.Networks.Count), clients.Length, (_, i) =>
            reduction.Add(_uploads.Of(updates[i], _setup.Data.Partition.Count(clients[i]), round, _updates.Take(clients[i]))));
        var outcome = _server.Close(
            round, [.. replies.Select((reply, i) => new RoundReply(clients[i], reply.Bytes, 0, reply.Digest))], reduction.Total);
        for (var i = 0; i < clients.Length; i++)
        {
            if (replies[i].Row is { } row)
                _rows.Commit(clients[i], row);
            _replies.Remove(clients[i]);
            _versions.Release(updates[i].Version);
        }

        return outcome with { Reports = Array.ConvertAll(replies, reply => reply.Reports) };
    }
}
