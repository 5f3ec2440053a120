namespace Starling.Rounds.Executors;

/// <summary>A decentralised round whose nodes are all in one process: all nodes of a wave send in parallel, and then all mix.</summary>
/// <param name="borrowFirst">Returns the state with which a node starts the round.</param>
internal sealed class NodeRound(RunSetup setup, StateCache cache, GossipPlan plan, Func<int, Lease> borrowFirst)
{
    private readonly Dictionary<int, Progress> _nodes = plan.Nodes.ToDictionary(
        node => node, node => new Progress(new(cache, () => borrowFirst(node)), plan.HasPhases ? new int[plan.Waves.Length] : null));

    /// <summary>The nodes that take part, in ascending order.</summary>
    public int[] Nodes => plan.Nodes;

    public NodeProgress StateOf(int node) => _nodes[node].State;

    /// <summary>Lists the work of the round. Finish each step for all of its nodes before you take the next, or stop enumerating.</summary>
    public IEnumerable<NodeStep> ListSteps(CancellationToken cancellation)
    {
        foreach (var (number, wave) in plan.Waves.Index())
        {
            Lease[] common = [];
            try
            {
                yield return new(wave.Nodes, (node, objective) => Send(wave, number, node, objective, cancellation));
                if (!setup.IsOnHost || wave.FindCommonRow() is not { } row)
                {
                    yield return new(wave.Nodes, (node, objective) => MixOwnRow(wave, node, objective, cancellation));
                    continue;
                }

                common = BorrowMessages(row);
                var messages = CreateInbox(row, common);
                CountBytesToAll(messages);
                using var shared = setup.Gossip.ShareInbox(messages);
                var inbox = (IReadOnlyList<Inbound<WireBuffer>>?)shared ?? messages;
                yield return new(wave.Nodes, (node, objective) => Mix(wave, node, inbox, objective, cancellation));
            }
            finally
            {
                Array.ForEach(common, message => message.Dispose());
                DropMessages(wave);
            }
        }
    }

    /// <summary>Returns what a node has done, after the last step.</summary>
    public RoundReply ReplyOf(int node)
    {
        var progress = _nodes[node];
        if (progress.Digest.Length == 0)
        {
            using var state = progress.State.Borrow();
            progress.Digest = setup.Runtime.Rows.Digest(state.Value);
        }

        return new(node, progress.BytesUp, progress.BytesDown, progress.Digest, progress.Lengths)
        {
            Gradients = progress.Gradients,
            Logged = progress.Log.ComputeMeans(),
        };
    }

    private static Inbound<WireBuffer>[] CreateInbox(IReadOnlyList<Edge> edges, Lease[] messages) =>
        [.. edges.Select((edge, i) => new Inbound<WireBuffer>(edge.From, edge.Weight, messages[i].Message))];

    private Lease[] BorrowMessages(IReadOnlyList<Edge> edges) =>
    [
        .. edges.Select(edge =>
            cache.Borrow(_nodes[edge.From].Message!) ?? throw new OperationCanceledException("The experiment has been unloaded.")),
    ];

    private void DropMessages(Wave wave)
    {
        foreach (var node in wave.Nodes)
        {
            cache.Drop(_nodes[node].Message);
            _nodes[node].Message = null;
        }
    }

    private void CountBytesToAll(Inbound<WireBuffer>[] inbox)
    {
        var total = inbox.Sum(inbound => (long)inbound.Message.Length);
        foreach (var (from, _, message) in inbox)
        {
            _nodes[from].BytesUp += message.Length * (inbox.Length - 1L);
            _nodes[from].BytesDown += total - message.Length;
        }
    }

    private void Send(Wave wave, int number, int node, ClientObjective objective, CancellationToken cancellation)
    {
        var progress = _nodes[node];
        using var state = progress.State.Borrow();
        var before = GradientCounter.Total;
        using var logging = progress.Log.Collect();
        var sent = ClientStep.Send(setup, wave, node, state.Value, objective, cancellation);
        progress.Gradients += GradientCounter.Total - before;
        progress.State.Replace(state, sent.Row);
        progress.Lengths?[number] = sent.Message.Length;
        progress.Message = cache.PutMessage(sent.Message);
    }

    private void MixOwnRow(Wave wave, int node, ClientObjective objective, CancellationToken cancellation)
    {
        if (wave.Inbound(node) is not { Count: > 0 } edges)
            return;
        var messages = BorrowMessages(edges);
        var inbox = CreateInbox(edges, messages);
        Mix(wave, node, inbox, objective, cancellation);
        foreach (var (from, _, message) in inbox.Where(inbound => inbound.From != node))
        {
            _nodes[node].BytesDown += message.Length;
            Interlocked.Add(ref _nodes[from].BytesUp, message.Length);
        }

        Array.ForEach(messages, message => message.Dispose());
    }

    private void Mix(
        Wave wave, int node, IReadOnlyList<Inbound<WireBuffer>> inbox, ClientObjective objective, CancellationToken cancellation)
    {
        var progress = _nodes[node];
        using var state = progress.State.Borrow();
        var before = GradientCounter.Total;
        using var logging = progress.Log.Collect();
        var mixed = ClientStep.Mix(setup, wave, node, state.Value, inbox, objective, cancellation);
        progress.Gradients += GradientCounter.Total - before;
        progress.Digest = mixed.Digest;
        progress.State.Replace(state, mixed.Row);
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

/// <summary>Work that some nodes can do in parallel.</summary>
/// <param name="Nodes">The nodes, in ascending order.</param>
/// <param name="Work">Receives a node and the objective of its thread.</param>
internal sealed record NodeStep(int[] Nodes, Action<int, ClientObjective> Work);
