namespace Starling.Algorithms.Gossip;

/// <summary>
/// DFedAvgM: Sun, Li, Wang, "Decentralized federated averaging", IEEE TPAMI 2023, Algorithm 1: local steps with heavy-ball momentum.
/// </summary>
/// <param name="theta">Momentum θ, from 0 to below 1; it starts afresh in every round.</param>
/// <param name="gossipSteps">Mixings Q per round, at least 1.</param>
internal sealed class DFedAvgM(double theta, int gossipSteps) : IGossipAlgorithm<NodeState, NodeMessage>
{
    public static AlgorithmEntry Entry { get; } = new(
        "dfedavgm", "DFedAvgM", "Sun et al., TPAMI 2023", AlgorithmKind.Gossip, CompressionUse.None,
        [Mixing.Steps, Option.Decay("theta", 0.9, "Local momentum θ.")],
        (o, s) => GossipRuntime.Of(new DFedAvgM(o.Number("theta"), o.Integer("gossip_steps")), s))
    {
        TakesRowStochastic = true,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(DFedAvgM),
        PaperTitles = ["Decentralized federated averaging"],
        Description = "DFedAvgM is decentralised FedAvg with heavy-ball momentum. In each round, every node takes local steps that add θ "
            + "times the previous step, and then averages its model with those of its neighbours (a gossip step).",
        State = "the model on each node",
        Messages = "4d to each neighbour in each of the Q gossip steps",
        Evidence = Evidence.Identity | Evidence.Algebra,
        Verified = "Identity: with `theta: 0`, it equals DFedAvg. Algebra: the heavy-ball steps match the rule written out in a test",
        Details =
        [
            "The heavy-ball term θ(y_k − y_{k−1}) is reset in every round.",
        ],
    };

    public int Phases => gossipSteps;

    public NodeState Init(Problem problem, int node) => new(problem.X0);

    public (NodeState State, NodeMessage Message) Send(NodeState node, IObjective f, LocalContext ctx) =>
        (node, new(ctx.Phase == 0 ? Train(node.X, f, ctx) : node.X));

    public NodeState Mix(NodeState node, IReadOnlyList<Inbound<NodeMessage>> inbox, IObjective f, LocalContext ctx) =>
        new(Mixing.Average(inbox, message => message.Z));               // x_i ← Σ_l w_il z_l

    public Vector Model(NodeState node) => node.X;

    private Vector Train(Vector x, IObjective f, LocalContext ctx)
    {
        var (y, before) = (x.Clone(), x.Clone());
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            var move = y - before;
            before.Set(y);
            sgd.Descend(f, y, batch);                                   // y_{k+1} = y_k − η g_i(y_k) + θ(y_k − y_{k−1})
            y.Add(theta, move);
        }

        return y;
    }
}
