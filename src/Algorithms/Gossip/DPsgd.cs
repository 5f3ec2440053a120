namespace Starling.Algorithms.Gossip;

/// <summary>
/// D-PSGD: Lian, Zhang, Zhang, Hsieh, Zhang, Liu, "Can decentralized algorithms outperform centralized algorithms?",
/// NeurIPS 2017, Algorithm 1: x_i ← Σ_l w_il x_l − γ g_i(x_i), the gradient at the model before the mixing. With K local
/// steps, −γ g_i becomes what the K steps from x_i add up to.
/// </summary>
internal sealed class DPsgd : IGossipAlgorithm<NodeState, NodeMessage>
{
    public static AlgorithmEntry Entry { get; } = new(
        "dpsgd", "D-PSGD", "Lian et al., NeurIPS 2017", AlgorithmKind.Gossip, CompressionUse.None,
        [],
        (_, s) => GossipRuntime.Of(new DPsgd(), s))
    {
        TakesOptimizer = true,
        TakesRowStochastic = true,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(DPsgd),
        PaperTitles = ["Can decentralized algorithms outperform centralized algorithms?"],
        Description = "D-PSGD is decentralised parallel SGD: each node averages (mixes) its model with those of its neighbours, and adds "
            + "the update that it computed from its model before mixing. It is unrelated to differentially private SGD (DP-SGD), for "
            + "which you use `local.privacy`.",
        State = "the model on each node",
        Messages = "4d to each neighbour",
        Evidence = Evidence.Algebra,
        Verified = "Algebra: one round matches the rule written out in a test, with mixing before the step",
        Details =
        [
            "The gradient is evaluated at the model before mixing. `dfedavg` with one local step trains first and then mixes, so its "
                + "results differ.",
        ],
    };

    public NodeState Init(Problem problem, int node) => new(problem.X0);

    public (NodeState State, NodeMessage Message) Send(NodeState node, IObjective f, LocalContext ctx) => (node, new(node.X));

    public NodeState Mix(NodeState node, IReadOnlyList<Inbound<NodeMessage>> inbox, IObjective f, LocalContext ctx)
    {
        var x = node.X;
        var y = x.Clone();
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            sgd.Descend(f, y, batch);                                   // line 3: g_i(x_i), at the un-mixed x_i
        }

        var mixed = Mixing.Average(inbox, message => message.Z);        // line 4: Σ_l w_il x_l
        return new(mixed + (y - x));                                    // line 5: x_i ← Σ_l w_il x_l − γ g_i(x_i)
    }

    public Vector Model(NodeState node) => node.X;
}
