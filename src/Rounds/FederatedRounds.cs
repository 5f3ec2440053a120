namespace Starling.Rounds;

/// <summary>Rounds with a server: broadcast, local work of the participants side by side, reduction, server update, commit.</summary>
internal sealed class FederatedRounds : IRounds
{
    private readonly FederatedRuntime _runtime;
    private readonly FederatedServer _server;
    private readonly RunSetup _setup;
    private readonly Workers _workers;
    private readonly StateRows _rows;
    private readonly RoundClock? _clock;
    private readonly ChosenByLoss? _chosen;

    public FederatedRounds(RunSetup setup, Workers workers)
    {
        (_runtime, _setup, _workers) = (setup.Federated, setup, workers);
        _rows = new StateRows(_runtime, new StateShelf(_runtime.Rows, setup.MaxMemory, setup.Experiment.Output.Directory));
        _server = FederatedServer.Of(setup);
        _clock = RoundClock.Of(setup);
        _chosen = setup.Participation is ILossParticipation ? new ChosenByLoss(setup, workers) : null;
    }

    public IModels Models => WholeModels.Of(_runtime, new ClientModels(_server, _runtime, _rows), _rows);

    public IReadOnlyList<ICheckpointTable> Tables => [_rows];

    public ClientSchedule? Schedule => _clock?.Schedule;

    public IReadOnlyList<int[]>? Chosen => _chosen?.Rounds;

    public RoundOutcome Run(int round, CancellationToken cancellation)
    {
        // A round may have no local steps.
        cancellation.ThrowIfCancellationRequested();
        var participants = _chosen?.Next(round, Models) ?? _setup.Participation.Participants(round);
        if (participants.Length == 0 && _chosen is null)
            return Timed(_server.Close(round, [], null));
        // Whoever is asked for its loss has received the message, even if nobody was chosen then.
        var broadcast = _server.Open(round, participants.Length > 0 ? participants : [0]);
        var reduction = new BlockReduction(_runtime, round, participants, _setup.Clients);
        var (replies, rows) = (new RoundReply[participants.Length], new object?[participants.Length]);
        var steps = new IReadOnlyDictionary<string, ClientReport>?[participants.Length];
        _workers.ForEach(Portions.Of(participants, _setup.Data.Partition.Count, _workers.Networks.Count), (client, objective) =>
        {
            var f = _setup.ObjectiveOf(objective, client);
            var reply = _runtime.Local(_runtime.KeepsClientState ? _rows.Get(client) : null, broadcast, client, f, cancellation);
            var place = Array.BinarySearch(participants, client);
            (replies[place], rows[place]) = (new(client, reply.Message.Length, reply.BytesDown, reply.Digest), reply.Row);
            steps[place] = reply.Reports;
            reduction.Add(_setup.UploadOf(client, _setup.Data.Partition.Count(client), round, reply.Message));
        });
        var outcome = _server.Close(round, replies, participants.Length > 0 ? reduction.Total : null);
        outcome = _chosen?.WithLosses(outcome, broadcast.Dense.Length) ?? outcome;
        broadcast.Recycle();
        for (var i = 0; _runtime.KeepsClientState && i < rows.Length; i++)
            _rows.Commit(participants[i], rows[i]!);
        return Timed(outcome with { Reports = steps });
    }

    public IReadOnlyList<StateArray> Report(int round, RoundOutcome outcome) =>
        new StateReport(_setup, _workers, _server, _rows).Of(round, outcome);

    public void Save(CheckpointWriter to)
    {
        to.Write(_server.Encode());
        if (_clock is not null)
            to.WriteBlock(_clock.Save);
        if (_chosen is not null)
            to.WriteBlock(_chosen.Save);
    }

    public void Load(CheckpointReader from)
    {
        _server.Load(from.ReadBuffer());
        if (_clock is not null)
            from.ReadBlock(_clock.Load);
        if (_chosen is not null)
            from.ReadBlock(_chosen.Load);
    }

    private RoundOutcome Timed(RoundOutcome outcome) => _clock?.Timed(outcome) ?? outcome;
}
