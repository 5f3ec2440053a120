namespace Starling.Algorithms.Gossip;

/// <summary>
/// CHOCO-SGD: Koloskova, Stich, Jaggi, "Decentralized stochastic optimization and gossip algorithms with compressed
/// communication", ICML 2019, in the form that keeps three vectors per node, however many neighbours it has. W must not
/// change between rounds, since s_i = Σ_l w_il x̂_l is kept by adding what changes.
/// </summary>
/// <param name="consensusStep">Consensus step ζ (the paper's γ), above 0.</param>
/// <param name="compressor">C.</param>
internal sealed class ChocoSgd(double consensusStep, ICompressor compressor) : IGossipAlgorithm<ChocoSgd.Node, ChocoSgd.Message>
{
    public static AlgorithmEntry Entry { get; } = new(
        "choco_sgd", "CHOCO-SGD", "Koloskova et al., ICML 2019", AlgorithmKind.Gossip, CompressionUse.Own,
        [Option.Positive("consensus_step", null, "Consensus step size ζ.") with { Max = 1, Example = "0.3" }],
        (o, s) => Create(o.Number("consensus_step"), s.Up.Compressor ?? new Identity(), s))
    {
        TakesOptimizer = true,
        NeedsFixedTopology = true,
        BookkeepingOf = _ => Bookkeeping.SumsMessages,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(ChocoSgd),
        PaperTitles = ["Decentralized stochastic optimization and gossip algorithms with compressed communication"],
        Description = "CHOCO-SGD is decentralised SGD with compressed messages. After its local steps, each node sends the compressed "
            + "difference between its model and a copy x̂ that its neighbours know. It then adds ζ times the difference between the "
            + "weighted mean of the copies in its neighbourhood and its own copy to its model.",
        State = "the model, its copy x̂ and the weighted sum of the neighbours' copies on each node",
        Messages = "C to each neighbour",
        Evidence = Evidence.Independent | Evidence.Identity | Evidence.Algebra,
        Verified = "Without compression, trajectories match an independent implementation. "
            + "Identity: without compression and with `consensus_step: 1`, it equals DFedAvg. Algebra: the sum that a node stores "
            + "stays equal to the weighted sum of its neighbours' copies",
        Details =
        [
            "The copies x̂ start at 0, not at x₀, and are updated before the gossip step that uses them.",
            "Every node must take part in every round, because a node that misses a message no longer knows its neighbour's copy.",
        ],
    };

    public Node Init(Problem problem, int node) => new(problem.X0, problem.X0.ZerosLike(), problem.X0.ZerosLike());

    public (Node State, Message Message) Send(Node node, IObjective f, LocalContext ctx)
    {
        var h = node.X.Clone();
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            sgd.Descend(f, h, batch);                                   // h = x − γ g_i(x)
        }

        var q = ctx.CompressorState.Pack(compressor, h - node.Hat, ctx.Key);    // q_i = C(h − x̂_i)
        return (new(h, node.Hat + q.Value, node.Sum), new(q));          // x̂_i ← x̂_i + q_i
    }

    public Node Mix(Node node, IReadOnlyList<Inbound<Message>> inbox, IObjective f, LocalContext ctx)
    {
        var (h, hat, s) = (node.X, node.Hat, node.Sum.Clone());
        foreach (var (from, w, message) in inbox)
        {
            s.Add(w, compressor.Open(message.Q, h, ctx.Key.ForClient(from)));   // s_i ← s_i + Σ_l w_il q_l
        }

        return new(Vector.Combine(1, h, consensusStep, s - hat), hat, s);       // x = h + ζ(Σ_l w_il x̂_l − x̂_i)
    }

    public Vector Model(Node node) => node.X;

    private static GossipRuntime Create(double consensusStep, ICompressor compressor, RuntimeSettings settings) =>
        GossipRuntime.Of(new ChocoSgd(consensusStep, compressor), settings, compressor);

    /// <summary>Node state: x_i, its public copy x̂_i and s_i = Σ_l w_il x̂_l, each of shape (d).</summary>
    public sealed record Node(Vector X, Vector Hat, Vector Sum);

    /// <summary>To the neighbours: q_i as the compressor writes it.</summary>
    public sealed record Message(Packet Q);
}
