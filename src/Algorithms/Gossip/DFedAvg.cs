namespace Starling.Algorithms.Gossip;

/// <summary>
/// DFedAvg: Sun, Li, Wang, "Decentralized federated averaging", IEEE TPAMI 2023, Algorithm 1 without momentum and quantisation.
/// </summary>
/// <param name="gossipSteps">Mixings Q per round, at least 1.</param>
internal sealed class DFedAvg(int gossipSteps) : IGossipAlgorithm<NodeState, NodeMessage>
{
    public static AlgorithmEntry Entry { get; } = new(
        "dfedavg", "DFedAvg", "Sun et al., TPAMI 2023", AlgorithmKind.Gossip, CompressionUse.None,
        [Mixing.Steps],
        (o, s) => GossipRuntime.Of(new DFedAvg(o.Integer("gossip_steps")), s))
    {
        TakesOptimizer = true,
        TakesAggregation = true,
        TakesRowStochastic = true,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(DFedAvg),
        PaperTitles = ["Decentralized federated averaging"],
        Description = "DFedAvg is FedAvg without a server. In each round, every node takes local SGD steps and then replaces its model "
            + "with a weighted average of its own and its neighbours' models. This averaging is called mixing, or a gossip step.",
        State = "the model on each node",
        Messages = "4d to each neighbour in each of the Q gossip steps",
        Evidence = Evidence.Independent | Evidence.Identity | Evidence.Algebra,
        Verified = "With one local step, trajectories match an independent implementation. "
            + "Identity: on the complete graph, it equals FedAvg. Algebra: one round matches the rule written out in a test, with "
            + "the local step before mixing",
        Details =
        [
            "Nodes train first and then mix (adapt-then-combine). Models, including the node's own, are summed in ascending order of "
                + "sender.",
        ],
    };

    public int Phases => gossipSteps;

    public NodeState Init(Problem problem, int node) => new(problem.X0);

    public (NodeState State, NodeMessage Message) Send(NodeState node, IObjective f, LocalContext ctx) =>
        (node, new(ctx.Phase == 0 ? Train(node.X, f, ctx) : node.X));

    public NodeState Mix(NodeState node, IReadOnlyList<Inbound<NodeMessage>> inbox, IObjective f, LocalContext ctx) =>
        new(Mixing.Average(inbox, message => message.Z));               // x_i ← Σ_l w_il z_l

    public Vector Model(NodeState node) => node.X;

    private static Vector Train(Vector x, IObjective f, LocalContext ctx)
    {
        var y = x.Clone();
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            sgd.Descend(f, y, batch);                                   // y ← y − η g_i(y)
        }

        return y;
    }
}
