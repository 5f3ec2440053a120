namespace Starling.Rounds.Executors;

/// <summary>Runs the waves of a decentralised round: all nodes of a wave send in parallel, and then all mix.</summary>
internal sealed class NodeThreads(RunSetup setup, Workers workers) : ThreadExecutor(setup, workers)
{
    private Dictionary<int, Progress> _nodes = [];

    public override void Commit()
    {
        foreach (var (node, progress) in _nodes)
            States.Commit(node, progress.State.Finish());
        _nodes = [];
    }

    protected override RoundWork Run(RoundTask task, CancellationToken cancellation)
    {
        var plan = task.Plan!;
        _nodes = plan.Nodes.ToDictionary(
            node => node, node => new Progress(new(Cache, () => States.Borrow(node)), plan.HasPhases ? new int[plan.Waves.Length] : null));
        foreach (var (number, wave) in plan.Waves.Index())
            Run(wave, number, cancellation);
        return new(Array.ConvertAll(plan.Nodes, ReplyOf), null);
    }

    private void Run(Wave wave, int number, CancellationToken cancellation)
    {
        var samples = Setup.Data.Partition.Count;
        Workers.ForEach(wave.Nodes, samples, (node, objective) =>
        {
            var progress = _nodes[node];
            using var state = progress.State.Borrow();
            var before = GradientCounter.Total;
            using var logging = progress.Log.Collect();
            var sent = ClientStep.Send(Setup, wave, node, state.Value, objective, cancellation);
            progress.Gradients += GradientCounter.Total - before;
            progress.State.Replace(state, sent.Row);
            progress.Lengths?[number] = sent.Message.Length;
            progress.Message = Cache.PutMessage(sent.Message);
        });
        Workers.ForEach(wave.Nodes, samples, (node, objective) =>
        {
            if (wave.Inbound(node) is { Count: > 0 } edges)
                Mix(wave, node, edges, objective, cancellation);
        });
        foreach (var node in wave.Nodes)
            Cache.Drop(_nodes[node].Message);
    }

    private void Mix(Wave wave, int node, IReadOnlyList<Edge> edges, ClientObjective objective, CancellationToken cancellation)
    {
        var progress = _nodes[node];
        using var state = progress.State.Borrow();
        var messages = edges.Select(edge => Cache.Borrow(_nodes[edge.From].Message!)!).ToArray();
        var inbox = edges.Select((edge, i) => new Inbound<WireBuffer>(edge.From, edge.Weight, messages[i].Message)).ToArray();
        var before = GradientCounter.Total;
        using var logging = progress.Log.Collect();
        var mixed = ClientStep.Mix(Setup, wave, node, state.Value, inbox, objective, cancellation);
        progress.Gradients += GradientCounter.Total - before;
        progress.Digest = mixed.Digest;
        progress.State.Replace(state, mixed.Row);
        foreach (var (from, _, message) in inbox.Where(inbound => inbound.From != node))
        {
            progress.BytesDown += message.Length;
            Interlocked.Add(ref _nodes[from].BytesUp, message.Length);
        }

        Array.ForEach(messages, message => message.Dispose());
    }

    private RoundReply ReplyOf(int node)
    {
        var progress = _nodes[node];
        if (progress.Digest.Length == 0)
        {
            using var state = progress.State.Borrow();
            progress.Digest = Setup.Runtime.Rows.Digest(state.Value);
        }

        return new(node, progress.BytesUp, progress.BytesDown, progress.Digest, progress.Lengths)
        {
            Gradients = progress.Gradients,
            Logged = progress.Log.ComputeMeans(),
        };
    }

    // What a node has done so far in the round. Only BytesUp is written by the threads of other nodes.
    private sealed class Progress(NodeProgress state, int[]? lengths)
    {
        public long BytesUp;

        public long BytesDown { get; set; }

        public long Gradients { get; set; }

        public MetricLog Log { get; } = new();

        public NodeProgress State => state;

        public CacheEntry? Message { get; set; }

        public byte[] Digest { get; set; } = [];

        public int[]? Lengths => lengths;
    }
}
