namespace Starling.Server.Rounds;

/// <summary>Rounds without a server's own state: what nodes report, and their parameters where they are evaluated.</summary>
internal sealed class GossipState : IRoundState
{
    private readonly LoadedExperiment _experiment;
    private readonly ExperimentStore _store;
    private readonly Vector?[] _models;
    private IReadOnlyDictionary<int, int> _lastRounds = new Dictionary<int, int>();

    public GossipState(LoadedExperiment experiment, ExperimentStore store)
    {
        (_experiment, _store, _models) = (experiment, store, new Vector?[experiment.Setup.Clients]);
        Models = WholeModels.OfNodes(experiment.Setup, node => _models[node] ??= Stored(node));
    }

    public IModels Models { get; }

    private Vector X0 => _experiment.Setup.Gossip.FirstModel;

    public void Load(int round, IReadOnlyDictionary<int, int> lastRounds)
    {
        Array.Clear(_models);
        _lastRounds = lastRounds;
    }

    public BroadcastMessage? Open(int round, int[] participants) => null;

    public RoundOutcome Close(int round, RoundReply[] replies, IReadOnlyCollection<BlockResult> results)
    {
        foreach (var result in results.SelectMany(block => block.Results))
            _models[result.Client] = result.Message?.Buffer.VectorAt(0, X0);
        return RoundOutcome.Of(replies);
    }

    public WireBuffer? Encode() => null;

    // Of an external node, the parameters that it reported last.
    private Vector Stored(int node)
    {
        var last = _lastRounds.GetValueOrDefault(node);
        if (_experiment.Setup.IsExternal(node))
            return _store.LastClient(_experiment.Id, node, last)?.VectorAt(0, X0) ?? X0;
        var runtime = _experiment.Setup.Gossip;
        return runtime.Model(_experiment.States.Of(new(node, last)) ?? runtime.InitRow(node));
    }
}
