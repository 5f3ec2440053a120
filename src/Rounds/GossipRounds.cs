namespace Starling.Rounds;

/// <summary>Rounds without a server: the nodes exchange messages, phase by phase.</summary>
internal sealed class GossipRounds : IRounds
{
    private readonly RunSetup _setup;
    private readonly Workers _workers;
    private readonly StateShelf _shelf;
    private readonly StateRows _rows;
    private readonly RoundClock? _clock;

    public GossipRounds(RunSetup setup, Workers workers)
    {
        (_setup, _workers) = (setup, workers);
        var runtime = setup.Gossip;
        _shelf = new StateShelf(runtime.Rows, setup.MaxMemory, setup.Experiment.Output.Directory);
        _rows = new StateRows(runtime, _shelf);
        _clock = RoundClock.Of(setup);
        Models = WholeModels.OfNodes(setup, node => runtime.Model(_rows.Get(node)));
    }

    public IModels Models { get; }

    public IReadOnlyList<ICheckpointTable> Tables => [_rows];

    public RoundOutcome Run(int round, CancellationToken cancellation)
    {
        var exchange = new GossipExchange(_setup, _workers, _rows, _shelf, _setup.Participation.Participants(round));
        for (var phase = 0; phase < _setup.Gossip.Phases; phase++)
            exchange.MakePhase(round, phase, cancellation);
        var outcome = exchange.Commit();
        return _clock?.Timed(outcome) ?? outcome;
    }

    public void Save(CheckpointWriter to)
    {
        if (_clock is not null)
            to.WriteBlock(_clock.Save);
    }

    public void Load(CheckpointReader from)
    {
        if (_clock is not null)
            from.ReadBlock(_clock.Load);
    }
}
