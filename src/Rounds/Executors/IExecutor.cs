namespace Starling.Rounds.Executors;

/// <summary>
/// Runs the clients' side of a round for a <see cref="RoundEngine"/>, and keeps the client states. An executor decides only where the work
/// runs: on this process's threads, on other silos, in grains or on external clients. Its members are called one at a time.
/// </summary>
internal interface IExecutor
{
    /// <summary>Runs the work of a round. The committed client states do not change, so a failed round can be repeated.</summary>
    /// <param name="task">The round. The executor takes ownership of its broadcast.</param>
    /// <param name="cancellation">Checked before each local step.</param>
    ValueTask<RoundWork> Execute(RoundTask task, CancellationToken cancellation);

    /// <summary>Makes the client states from the last call of <see cref="Execute"/> the committed ones.</summary>
    void Commit();

    /// <summary>Returns the committed state of a simulated client or node, or null for the initial state. Thread-safe.</summary>
    object? StateOf(int client);

    /// <summary>Returns the committed parameters of a node, as <see cref="GossipRuntime.Model"/> defines them.</summary>
    Vector ModelOf(int node);

    /// <summary>Whether a node is left out of the mean model, because it was dropped from the last round that selected it.</summary>
    bool IsAbsent(int node) => false;
}

/// <summary>
/// An executor whose clients start one by one and keep working across aggregations. <see cref="IExecutor.Execute"/> waits for clients that
/// have already started, and aggregates their uploads.
/// </summary>
internal interface IAsynchronousExecutor : IExecutor
{
    /// <summary>Returns the size in bytes of the form of a broadcast that a client receives.</summary>
    long BytesDown(int client, Broadcast broadcast);

    /// <summary>Starts a client's local training.</summary>
    /// <param name="client">Client, 0-based.</param>
    /// <param name="version">The model version that it starts from. Its broadcast is in <see cref="Versions"/>.</param>
    /// <param name="end">The simulated time at which the result is needed, in nanoseconds.</param>
    void Start(int client, int version, long end);

    /// <summary>Returns the size in bytes of a client's upload, or null if the client is still training.</summary>
    long? BytesUp(int client, CancellationToken cancellation);

    /// <summary>Discards a client's work, whether or not it has started.</summary>
    void Abandon(int client);

    /// <summary>The broadcasts that clients are working on.</summary>
    ModelVersions Versions { get; }

    /// <summary>Waits until a result may have arrived. Only called after <see cref="BytesUp"/> has returned null.</summary>
    ValueTask WaitForResults(int round, CancellationToken cancellation) => ValueTask.CompletedTask;

    /// <inheritdoc cref="IScheduledWork.TakeResults"/>
    IReadOnlyList<RealResult> TakeResults() => [];

    /// <summary>The clock of clients that run in real time, or null if time is simulated.</summary>
    RealTimeClock? Clock => null;
}

/// <summary>The clients' side of one round.</summary>
/// <param name="Round">Round, 1-based.</param>
/// <param name="Clients">The participants, in ascending order.</param>
internal sealed record RoundTask(int Round, int[] Clients)
{
    /// <summary>The server's message in a synchronous round with a server; otherwise null.</summary>
    public Broadcast? Broadcast { get; init; }

    /// <summary>Who sends to whom in a decentralised round; otherwise null.</summary>
    public GossipPlan? Plan { get; init; }

    /// <summary>In an asynchronous round, replaces <see cref="RunSetup.UploadOf"/> to account for staleness; otherwise null.</summary>
    public UploadWeighting? Weigh { get; init; }
}

/// <summary>Combines a client's encoded upload with what the server knows about it.</summary>
/// <param name="client">Client, 0-based.</param>
/// <param name="samples">Its number of samples n_i.</param>
/// <param name="round">The round that aggregates the upload, 1-based.</param>
/// <param name="message">The upload.</param>
internal delegate Upload<WireBuffer> UploadWeighting(int client, int samples, int round, WireBuffer message);

/// <summary>The result of the clients' side of a round.</summary>
/// <param name="Replies">The replies of the clients that took part, in ascending order.</param>
/// <param name="Sum">The sum of their uploads. Null in a decentralised round, or if nobody took part.</param>
internal sealed record RoundWork(RoundReply[] Replies, object? Sum)
{
    /// <summary>The selected clients that did not reply, in ascending order.</summary>
    public IReadOnlyList<DroppedClient> Dropped { get; init; } = [];

    /// <summary>The dropouts of secure aggregation among external clients, or null if there was no such aggregation.</summary>
    public SecureDropouts? Dropouts { get; init; }
}
