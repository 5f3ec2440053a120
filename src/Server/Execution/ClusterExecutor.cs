namespace Starling.Server.Execution;

/// <summary>
/// An executor whose clients run on the silos of a cluster, or externally. Client states are database records, keyed by the round that
/// produced them, so committing a round only notes which record each client starts from next.
/// </summary>
internal abstract class ClusterExecutor(LoadedExperiment experiment, AggregatorContext context) : IExecutor
{
    private readonly Dictionary<int, int> _stateRounds = [];
    private readonly Vector?[] _nodeModels = new Vector?[experiment.Setup.IsGossip ? experiment.Setup.Clients : 0];
    private ClientResult[] _results = [];

    protected LoadedExperiment Experiment => experiment;

    protected RunSetup Setup => experiment.Setup;

    protected AggregatorContext Context => context;

    public abstract ValueTask<RoundWork> Execute(RoundTask task, CancellationToken cancellation);

    /// <summary>Looks for lost requests, and updates the waiting message. Called about once per second within the grain's turns.</summary>
    public abstract Task Check();

    /// <summary>Receives a block's result within the grain's turns.</summary>
    public virtual Task Receive(BlockResult result) => Task.CompletedTask;

    /// <summary>Receives the result of an individually dispatched client within the grain's turns.</summary>
    public virtual Task Receive(ClientResult result) => Task.CompletedTask;

    public virtual void Commit()
    {
        foreach (var result in _results)
        {
            _stateRounds[result.Client] = result.At.Round;
            if (Setup.IsGossip)
                _nodeModels[result.Client] = result.Message?.Buffer.VectorAt(0, Setup.Gossip.FirstModel);
        }

        _results = [];
    }

    /// <summary>Repeats the effect of <see cref="Commit()"/> for a stored round.</summary>
    public void Restore(Commit commit)
    {
        // An asynchronous client's state belongs to the round in which it was dispatched.
        for (var i = 0; i < commit.Participants.Length; i++)
            _stateRounds[commit.Participants[i]] = commit.Updates is { } updates ? updates[i].Version + 1 : commit.Record.Round;
    }

    public object? StateOf(int client) => experiment.States.Get(ParticipantOf(client));

    // An external node has the parameters that it reported last.
    public Vector ModelOf(int node) => _nodeModels[node] ??= Setup.IsExternal(node)
        ? context.Silo.Store.LastClient(experiment.Id, node, ParticipantOf(node).StateRound)?.VectorAt(0, Setup.Gossip.FirstModel)
            ?? Setup.Gossip.FirstModel
        : Setup.Gossip.Model(StateOf(node) ?? Setup.Gossip.InitRow(node));

    protected Participant ParticipantOf(int client) => new(client, _stateRounds.GetValueOrDefault(client));

    /// <summary>Returns a round's work, and keeps its results for <see cref="Commit()"/>.</summary>
    protected RoundWork Completed(IEnumerable<ClientResult> results, object? sum)
    {
        _results = [.. results.OrderBy(result => result.Client)];
        return new(Array.ConvertAll(_results, result => result.ToReply()), sum);
    }
}
