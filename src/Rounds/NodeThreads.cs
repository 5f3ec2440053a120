namespace Starling.Rounds;

/// <summary>Runs the waves of a decentralised round: all nodes of a wave send in parallel, and then all mix.</summary>
internal sealed class NodeThreads(RunSetup setup, Workers workers) : ThreadExecutor(setup, workers)
{
    private Dictionary<int, Progress> _nodes = [];
    private MessageStore? _messages;

    public override void Commit()
    {
        foreach (var (node, progress) in _nodes)
            States.Commit(node, progress.State!);
        _nodes = [];
    }

    protected override RoundWork Run(RoundTask task, CancellationToken cancellation)
    {
        var plan = task.Plan!;
        _nodes = plan.Nodes.ToDictionary(node => node, _ => new Progress(plan.HasPhases ? new int[plan.Waves.Length] : null));
        foreach (var (number, wave) in plan.Waves.Index())
            Run(wave, number, _messages ??= new(Setup.Clients, Cache), cancellation);
        return new(Array.ConvertAll(plan.Nodes, ReplyOf), null);
    }

    private void Run(Wave wave, int number, MessageStore messages, CancellationToken cancellation)
    {
        var samples = Setup.Data.Partition.Count;
        Workers.ForEach(wave.Nodes, samples, (node, objective) =>
        {
            var state = CurrentState(node);
            var sent = ClientStep.Send(Setup, wave, node, state, objective, cancellation);
            Replace(node, state, sent.Row);
            _nodes[node].Lengths?[number] = sent.Message.Length;
            messages.Post(node, sent.Message);
        });
        Workers.ForEach(wave.Nodes, samples, (node, objective) =>
        {
            if (wave.Inbound(node) is { Count: > 0 } edges)
                Mix(wave, node, edges, messages, objective, cancellation);
        });
        foreach (var node in wave.Nodes)
            messages.Discard(node);
    }

    private void Mix(
        Wave wave, int node, IReadOnlyList<Edge> edges, MessageStore messages, ClientObjective objective, CancellationToken cancellation)
    {
        var (state, progress) = (CurrentState(node), _nodes[node]);
        var inbox = edges.Select(edge => new Inbound<WireBuffer>(edge.From, edge.Weight, messages.Borrow(edge.From))).ToArray();
        (var mixed, progress.Digest) = ClientStep.Mix(Setup, wave, node, state, inbox, objective, cancellation);
        Replace(node, state, mixed);
        foreach (var (from, _, message) in inbox)
        {
            if (from != node)
            {
                progress.BytesDown += message.Length;
                Interlocked.Add(ref _nodes[from].BytesUp, message.Length);
            }

            messages.GiveBack(from, message);
        }
    }

    private object CurrentState(int node) => _nodes[node].State is { } shelved ? Cache.Get(shelved) : States.Get(node);

    // The committed state may share vectors with the replaced one, and must stay intact until the round is over.
    private void Replace(int node, object state, object next)
    {
        var progress = _nodes[node];
        if (progress.State is { } old)
            Cache.Drop(old, by: null);
        Setup.Runtime.Rows.Recycle(state, by: next, earlier: States.InMemory(node));
        progress.State = Cache.Put(next);
    }

    private RoundReply ReplyOf(int node)
    {
        var progress = _nodes[node];
        var digest = progress.Digest.Length > 0 ? progress.Digest : Setup.Runtime.Rows.Digest(CurrentState(node));
        return new(node, progress.BytesUp, progress.BytesDown, digest, progress.Lengths);
    }

    // What a node has done so far in the round. Only BytesUp is written by the threads of other nodes.
    private sealed class Progress(int[]? lengths)
    {
        public long BytesUp;

        public long BytesDown { get; set; }

        public CachedState? State { get; set; }

        public byte[] Digest { get; set; } = [];

        public int[]? Lengths => lengths;
    }
}
