namespace Starling.Rounds.Engines;

/// <summary>
/// Runs the rounds of an experiment, in one process and on a server alike. It holds the server state, and leaves the clients' work to an
/// <see cref="IExecutor"/>. Not thread-safe.
/// </summary>
internal abstract class RoundEngine
{
    private readonly IExecutor _executor;

    /// <exception cref="InputException">An option does not fit the model.</exception>
    protected RoundEngine(RunSetup setup, Workers workers, IExecutor executor)
    {
        (Setup, Workers, _executor) = (setup, workers, executor);
        Server = setup.IsGossip ? null : FederatedServer.Create(setup);
        Models = Server is null
            ? CompleteModels.OfNodes(setup, executor.ModelOf, executor.IsAbsent)
            : CompleteModels.OfClients(setup, Server, executor.StateOf);
    }

    /// <summary>The parameters after the last round.</summary>
    public IModels Models { get; }

    /// <summary>In one process, the checkpoint tables. The first holds the client or node states.</summary>
    public IReadOnlyList<ICheckpointTable> Tables { get; private init; } = [];

    /// <summary>The clients' activity in simulated time, or null if time is not simulated.</summary>
    public abstract ClientSchedule? Schedule { get; }

    /// <summary>Returns a node's simulated time in nanoseconds. Null unless timed nodes run in synchronous rounds.</summary>
    public virtual Func<int, long>? NodeClocks => null;

    /// <summary>The participants of each round so far if they depend on the course of training; otherwise null.</summary>
    public virtual IReadOnlyList<int[]>? Selected => null;

    /// <summary>Whether the engine is in the state after its last round. If not, it must be neither saved nor used.</summary>
    public bool IsConsistent { get; protected set; } = true;

    protected RunSetup Setup { get; }

    /// <summary>The threads that compute losses and reports.</summary>
    protected Workers Workers { get; }

    /// <summary>The server, or null in a decentralised experiment.</summary>
    protected FederatedServer? Server { get; }

    /// <summary>Whether timing decides which updates are aggregated, so that the experiment needs an asynchronous executor.</summary>
    public static bool IsAsynchronous(RunSetup setup) => setup is { IsGossip: false, Time.TakesAll: false };

    /// <summary>Creates an engine in its initial state whose clients run on this process's threads.</summary>
    public static RoundEngine InProcess(RunSetup setup, Workers workers)
    {
        if (IsAsynchronous(setup))
        {
            var clients = new AsynchronousThreads(setup, workers);
            return new AsynchronousEngine(setup, workers, clients) { Tables = [clients.States, clients.Versions] };
        }

        ThreadExecutor threads = setup.IsGossip ? new NodeThreads(setup, workers) : new ClientThreads(setup, workers);
        return new SynchronousEngine(setup, workers, threads) { Tables = [threads.States] };
    }

    /// <summary>Runs one round and commits it in memory.</summary>
    /// <param name="round">The next round, 1-based.</param>
    /// <param name="cancellation">Checked before each local step.</param>
    /// <exception cref="DivergedException">A loss or parameter is not finite.</exception>
    public abstract ValueTask<RoundOutcome> RunAsync(int round, CancellationToken cancellation);

    /// <summary>Runs one round of an engine from <see cref="InProcess"/>, whose executors never wait.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public RoundOutcome Run(int round, CancellationToken cancellation) => RunAsync(round, cancellation).AsTask().GetAwaiter().GetResult();

    /// <summary>Returns the arrays of state.npz after the last round. The experiment must have a server.</summary>
    /// <param name="round">That round, 1-based.</param>
    /// <param name="outcome">The outcome of that round.</param>
    public IReadOnlyList<StateArray> Report(int round, RoundOutcome outcome) =>
        new StateReport(Setup, Workers, Server!, _executor.StateOf).Collect(round, outcome);

    /// <summary>Writes the state that is not in <see cref="Tables"/> to a checkpoint.</summary>
    public abstract void Save(CheckpointWriter to);

    /// <summary>Reads what <see cref="Save"/> wrote.</summary>
    public abstract void Load(CheckpointReader from);

    /// <summary>Encodes the state that a server stores with each commit. Returns null in a decentralised experiment.</summary>
    public abstract WireBuffer? Encode();

    /// <summary>Resumes from a server's records.</summary>
    /// <param name="state">What <see cref="Encode"/> returned after the last round. It is recycled.</param>
    /// <param name="rounds">The outcomes of all rounds, in order.</param>
    public abstract void Restore(WireBuffer? state, IEnumerable<RoundOutcome> rounds);
}
