namespace Starling.Rounds;

/// <summary>
/// Nodes that step and exchange in pairs, each at its own time; a round is a number of such events. Those without a common node are made
/// side by side, so that the result is the same for any number of threads.
/// </summary>
internal sealed class ExchangeRounds : IRounds
{
    private const int Stepping = 0, Exchanging = 1;

    private readonly RunSetup _setup;
    private readonly Workers _workers;
    private readonly GossipRuntime _runtime;
    private readonly StateShelf _shelf;
    private readonly StateRows _rows;
    private readonly ExchangeSchedule _schedule;

    public ExchangeRounds(RunSetup setup, Workers workers)
    {
        (_setup, _workers, _runtime, _schedule) = (setup, workers, setup.Gossip, setup.NewExchanges!());
        _shelf = new StateShelf(_runtime.Rows, setup.MaxMemory, setup.Experiment.Output.Directory);
        _rows = new StateRows(_runtime, _shelf);
        Models = WholeModels.OfNodes(setup, node => _runtime.Model(_rows.Get(node)));
    }

    public IModels Models { get; }

    public IReadOnlyList<ICheckpointTable> Tables => [_rows];

    public RoundOutcome Run(int round, CancellationToken cancellation)
    {
        var events = _schedule.Of(round);
        var nodes = ExchangeParticipation.NodesOf(events);
        var visits = nodes.ToDictionary(node => node, _ => new Visit());
        try
        {
            foreach (var wave in Waves(events))
            {
                var portions = Portions.Of(wave, i => _setup.Data.Partition.Count(events[i].Node), _workers.Networks.Count);
                _workers.ForEach(portions, (i, objective) => Make(events[i], visits, objective, round, cancellation));
            }
        }
        catch (DivergedException e)
        {
            // To the node, each of its steps is a round.
            throw new DivergedException("model", e.Client, round, null);
        }

        var replies = Array.ConvertAll(nodes, node => new RoundReply(
            node, visits[node].Bytes, visits[node].Bytes, _runtime.Rows.Digest(_shelf.Get(visits[node].Row!))));
        foreach (var node in nodes)
            _rows.Commit(node, visits[node].Row!);
        return RoundOutcome.Of(replies) with { Timing = RoundTiming.At(events[^1].Time) };
    }

    // The schedule is a function of the round.
    public void Save(CheckpointWriter to)
    {
    }

    public void Load(CheckpointReader from)
    {
    }

    // An event is in the wave after the latest one of its nodes.
    private static IEnumerable<int[]> Waves(IReadOnlyList<Exchange> events)
    {
        var (latest, waves) = (new Dictionary<int, int>(), new List<List<int>>());
        for (var i = 0; i < events.Count; i++)
        {
            var (node, partner) = (events[i].Node, events[i].Partner ?? events[i].Node);
            var wave = Math.Max(latest.GetValueOrDefault(node), latest.GetValueOrDefault(partner));
            latest[node] = latest[partner] = wave + 1;
            if (wave == waves.Count)
                waves.Add([]);
            waves[wave].Add(i);
        }

        return waves.Select(wave => wave.ToArray());
    }

    private void Make(Exchange e, Dictionary<int, Visit> visits, ClientObjective objective, int round, CancellationToken cancellation)
    {
        NodeTask Task(int phase, int node) =>
            new(phase == Stepping ? e.Step : round, phase, node, cancellation) { Time = e.Time, IsEvent = true };

        if (e.Partner is { } partner)
        {
            int[] pair = [Math.Min(e.Node, partner), Math.Max(e.Node, partner)];
            var sent = Array.ConvertAll(pair, node => Send(node, Exchanging));
            var inbox = pair.Zip(sent, (node, reply) => new Inbound<WireBuffer>(node, 0.5f, reply.Message)).ToArray();
            for (var i = 0; i < pair.Length; i++)
            {
                var mixed = _runtime.Mix(sent[i].Row, inbox, _setup.ObjectiveOf(objective, pair[i]), Task(Exchanging, pair[i]));
                Replace(pair[i], visits[pair[i]], sent[i].Row, mixed.Row);
                visits[pair[i]].Bytes += sent[i].Message.Length;
            }

            Array.ForEach(sent, reply => reply.Message.Recycle());
        }

        if (e.Step > 0)
            Send(e.Node, Stepping).Message.Recycle();

        SendReply Send(int node, int phase)
        {
            var row = visits[node].Row is { } shelved ? _shelf.Get(shelved) : _rows.Get(node);
            var reply = _runtime.Send(row, _setup.ObjectiveOf(objective, node), Task(phase, node));
            Replace(node, visits[node], row, reply.Row);
            return reply;
        }
    }

    // What a row held may be in the committed one, too, which must last until the round is over.
    private void Replace(int node, Visit visit, object row, object next)
    {
        if (visit.Row is { } old)
            _shelf.Drop(old, by: null);
        _runtime.Rows.Recycle(row, by: next, earlier: _rows.InMemory(node));
        visit.Row = _shelf.Put(next);
    }

    /// <summary>What a node has done in this round.</summary>
    private sealed class Visit
    {
        /// <summary>Its row; null before its first event.</summary>
        public Shelved? Row { get; set; }

        /// <summary>Bytes that it sent, and as many that it received.</summary>
        public long Bytes { get; set; }
    }
}
