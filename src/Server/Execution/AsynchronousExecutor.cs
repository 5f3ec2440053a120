namespace Starling.Server.Execution;

/// <summary>
/// Runs each client of an asynchronous schedule as a grain, which starts as soon as it is dispatched. The engine's calls only take notes.
/// Requests are sent, and results taken over, within the aggregator's turns while the engine waits.
/// </summary>
internal sealed class AsynchronousExecutor : ClusterExecutor, IAsynchronousExecutor
{
    private readonly Dispatcher _dispatcher;
    private readonly StoredBroadcasts _broadcasts;

    // By client: the version that it works on, and its result.
    private readonly SortedDictionary<int, (int Version, ClientResult? Result)> _work = [];
    private readonly List<int> _started = [], _abandoned = [];
    private readonly List<RealResult> _realResults = [];
    private readonly SortedSet<int> _diverged = [];

    // Incoming calls write these, so they are used only within turns.
    private readonly List<ClientResult> _arrived = [];
    private TaskCompletionSource? _wake;
    private bool _isCheckDue = true;

    /// <param name="roundsDone">The number of committed rounds.</param>
    public AsynchronousExecutor(LoadedExperiment experiment, AggregatorContext context, int roundsDone)
        : base(experiment, context)
    {
        (_dispatcher, _broadcasts) = (new(Setup, context), new(context.Silo.Store, experiment.Id, roundsDone, DefersCommits));
        Versions = new(_broadcasts);
    }

    public ModelVersions Versions { get; }

    public RealTimeClock? Clock => Recorder?.Clock;

    public override BroadcastMessage[] OpenBroadcasts => _broadcasts.InUse;

    public long BytesDown(int client, Broadcast broadcast) => Setup.Federated.HasPerClientBroadcast
        ? Setup.Federated.Received(null, broadcast, client)
        : ClientBroadcast.For(ParticipantOf(client), _broadcasts[broadcast.Round]).Content.Length;

    public void Start(int client, int version, long end)
    {
        _work[client] = (version, null);
        _started.Add(client);
        if (Recorder is null || Setup.IsExternal(client))
            return;

        // No gateway reports for a simulated client.
        Recorder.Observe(new(client, version + 1, DispatchEvent.Delivered));
        Recorder.Observe(new(client, version + 1, DispatchEvent.Downloading) { Bytes = BytesDown(client, Versions[version]) });
    }

    // In simulated time, a failure matters only when the result is due, as in one process.
    public long? BytesUp(int client, CancellationToken cancellation) =>
        _work[client].Result is { Failure: { } failure } ? throw new WorkFailedException(failure) : _work[client].Result?.BytesUp;

    public void Abandon(int client)
    {
        if (!_work.Remove(client, out var work))
            return;
        _abandoned.Add(client);
        Recorder?.Abandon(client, work.Version + 1);
    }

    public IReadOnlyList<RealResult> TakeResults()
    {
        RealResult[] results = [.. _realResults];
        _realResults.Clear();
        return results;
    }

    public ValueTask WaitForResults(int round, CancellationToken cancellation) => new(Context.InTurn(async () =>
    {
        await Context.TrySend(SendRequests, cancellation);
        if (_arrived.Count == 0 && _isCheckDue)
            await Context.TrySend(() => ResendLost(round, cancellation), cancellation);
        _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_arrived.Count == 0)
            await _wake.Task.WaitAsync(cancellation);
        TakeArrived();
    }));

    public override async ValueTask<RoundWork> Execute(RoundTask task, CancellationToken cancellation)
    {
        await Context.InTurn(async () =>
        {
            await Context.TrySend(SendRequests, cancellation);
            await Context.EndWait();
            TakeArrived();
        });
        var (reduction, results) = (new Reduction(Setup, task), new List<ClientResult>());
        foreach (var client in task.Clients)
        {
            // After a restart, the schedule knows the sizes of uploads that still have to be computed again.
            WireBuffer? upload;
            while (BytesUp(client, cancellation) is null || (upload = await ReadUpload(client)) is null)
                await WaitForResults(task.Round, cancellation);
            _work.Remove(client, out var work);
            results.Add(work.Result!);
            reduction.Add(client, work.Result!.Samples, upload);
        }

        return Completed(results, reduction.Total);
    }

    public override void Commit()
    {
        base.Commit();
        _broadcasts.DeleteReleased();
    }

    public override Task Check()
    {
        _isCheckDue = true;
        _wake?.TrySetResult();
        return Task.CompletedTask;
    }

    public override async Task Receive(ClientResult result)
    {
        if (!await _dispatcher.Receive(result))
            return;

        if (await IsBeforeFirstClient(result))
        {
            _dispatcher.Forget(result.Client);
            return;
        }

        Clock?.Start();
        if (result.Failure is null && !Setup.IsExternal(result.Client))
            Recorder?.Observe(new(result.Client, result.At.Round, DispatchEvent.Replied));

        // A state that was lost with its silo does not come back, so the aggregator has to reload the last commit.
        if (result.Failure?.Kind == FailureKind.Interrupted && !DefersCommits)
            _dispatcher.Forget(result.Client);
        else
            _arrived.Add(result);
        _wake?.TrySetResult();
    }

    // The clock is stopped until a client connects, so the schedule could not retry the dispatch. The next check sends it again.
    private async Task<bool> IsBeforeFirstClient(ClientResult result)
    {
        if (Clock is not { IsRunning: false } || result.Failure?.Kind != FailureKind.Dropped)
            return false;
        var joined = await Task.Run(Experiment.Sites.ListJoined);
        return (await Context.Grains.FindConnected(Experiment.Id, joined, areNodes: false)).Count == 0;
    }

    private async Task SendRequests()
    {
        int[] abandoned = [.. _abandoned.Where(client => !_work.ContainsKey(client))];
        ClientDispatch[] started = [.. _started.Distinct().Where(_work.ContainsKey).Select(DispatchOf)];
        _abandoned.Clear();
        _started.Clear();
        await _dispatcher.Drop(abandoned);
        await _dispatcher.Send(started);
    }

    private async Task ResendLost(int round, CancellationToken cancellation)
    {
        _isCheckDue = false;
        ClientDispatch[] working = [.. _work.Where(work => work.Value.Result is null).Select(work => DispatchOf(work.Key))];
        await _dispatcher.Send(await _dispatcher.Lost(working));
        if (Setup.HasExternalClients && await _dispatcher.Awaited(working) is var awaited && !cancellation.IsCancellationRequested)
            Context.Waiting.For(round, awaited, needed: 1);
    }

    // Results of abandoned work are ignored.
    private void TakeArrived()
    {
        foreach (var result in _arrived)
        {
            if (!_work.TryGetValue(result.Client, out var work) || work.Version + 1 != result.At.Round || work.Result is not null)
                continue;
            var isDropped = result.Failure?.Kind == FailureKind.Dropped;
            CheckDivergence(result);
            if (!isDropped)
                _work[result.Client] = (work.Version, result);
            if (Clock is not null)
                _realResults.Add(new(result.Client, work.Version, Clock.Now, isDropped ? null : BytesUp(result.Client, default)));
        }

        _arrived.Clear();
    }

    // Simulated time needs every result. In real time, the other clients continue.
    private void CheckDivergence(ClientResult result)
    {
        if (result.Failure is { } failure && RemoteReply.IsDivergence(failure.Reason))
            _diverged.Add(result.Client);
        else
            _diverged.Remove(result.Client);
        if (_diverged.Count >= (Clock is null ? 1 : Setup.Clients))
            throw WorkFailedException.ForDivergedSites(result.At.Round, _diverged);
    }

    // Null if an external client's reply file is lost. The client then counts as working, and is sent its request again.
    private async ValueTask<WireBuffer?> ReadUpload(int client)
    {
        var (version, result) = _work[client];
        if (result!.Stored is not { } stored)
            return result.Message!.Buffer;
        try
        {
            return (await Context.InTurn(() => stored.Read(Context.Grains, Context.Silo.Transfers))).Buffer;
        }
        catch (Exception e) when (e is CodecException or OrleansException or TimeoutException)
        {
            _work[client] = (version, null);
            return null;
        }
    }

    private ClientDispatch DispatchOf(int client) => new(ParticipantOf(client), _broadcasts[_work[client].Version + 1]);
}
