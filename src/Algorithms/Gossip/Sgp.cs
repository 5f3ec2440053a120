namespace Starling.Algorithms.Gossip;

/// <summary>
/// Stochastic gradient push: Assran, Loizou, Ballas, Rabbat, "Stochastic gradient push for distributed deep learning", ICML 2019,
/// Algorithm 1. A node keeps the de-biased model z_i = x_i/w_i instead of the paper's x_i.
/// </summary>
/// <param name="gossipSteps">Gossip steps Q per round, at least 1.</param>
internal sealed class Sgp(int gossipSteps) : IGossipAlgorithm<PushState, PushState>
{
    private const double LeastWeight = 1e-30;

    public static AlgorithmEntry Entry { get; } = new(
        "sgp", "Stochastic gradient push", "Assran et al., ICML 2019", AlgorithmKind.Gossip, CompressionUse.None,
        [Mixing.Steps],
        (o, s) => GossipRuntime.Of(new Sgp(o.Integer("gossip_steps")), s))
    {
        IsPushSum = true,
        Objective = GlobalObjective.Clients,
        Implementation = typeof(Sgp),
        PaperTitles = ["Stochastic gradient push for distributed deep learning"],
        Description = "Stochastic gradient push (SGP) trains on directed graphs, where plain averaging favours the nodes that send to "
            + "many others. Each node sends a push-sum weight w_i along with its model z_i, and these weights remove the bias.",
        State = "the model and its push-sum weight on each node",
        Messages = "4d + 4 to each receiver in each of the Q gossip steps",
        Evidence = Evidence.Independent | Evidence.Identity,
        Verified = "Trajectories match an independent implementation, which was compared with the authors' code for plain SGD with "
            + "all nodes present. Identity: on a doubly stochastic matrix with all nodes present, it equals DFedAvg",
        Details =
        [
            "A node takes its local steps on z_i with the learning rate divided by w_i. A gossip step then sets w_i′ = Σ_j W[i, j] w_j "
                + "and z_i′ = Σ_j (W[i, j] w_j / w_i′) z_j. The columns of W must sum to 1, but its rows need not.",
            "Momentum, clipping and weight decay act on z_i, as in `dfedavg`. `local.optimizer` is rejected.",
            "A sender keeps the share that it would have sent to an absent node, so the weights always sum to the number of nodes.",
            "Long absences make some weights very small, and the steps of those nodes very large. A weight is kept at 1e-30 or more. "
                + "See [directed graphs](../../guides/topologies.md#stochastic-gradient-push).",
        ],
    };

    public int Phases => gossipSteps;

    public PushState Init(Problem problem, int node) => new(problem.X0, 1);

    public (PushState State, PushState Message) Send(PushState node, IObjective f, LocalContext ctx) =>
        (node, ctx.Phase == 0 ? node with { Z = Train(node, f, ctx) } : node);

    public PushState Mix(PushState node, IReadOnlyList<Inbound<PushState>> inbox, IObjective f, LocalContext ctx)
    {
        var w = inbox.Sum(j => (double)j.Weight * j.Message.W);                                 // w_i′ = Σ_j W[i, j] w_j
        var shares = inbox.Select(j => j with { Weight = (float)((double)j.Weight * j.Message.W / w) });
        return new(Mixing.Average([.. shares], message => message.Z), Stored(w));               // z_i′ = Σ_j (W[i, j] w_j / w_i′) z_j
    }

    public Vector Model(PushState node) => node.Z;

    /// <summary>Returns a weight as a node keeps it: in float32, and far enough from 0 to divide by.</summary>
    internal static float Stored(double weight) => (float)Math.Max(weight, LeastWeight);

    private static Vector Train(PushState node, IObjective f, LocalContext ctx)
    {
        var z = node.Z.Clone();
        var sgd = ctx.Solver(rateFactor: 1.0 / node.W);
        foreach (var batch in ctx.Batches(f))
        {
            sgd.Descend(f, z, batch);                                   // z ← z − (η/w_i) g_i(z)
        }

        return z;
    }
}

/// <summary>The state of a node, which is also its message: 4d + 4 bytes.</summary>
/// <param name="Z">The model z_i, shape (d).</param>
/// <param name="W">The push-sum weight w_i, greater than 0.</param>
/// <exception cref="CodecException">The weight is not a positive number, which only an external node can cause.</exception>
internal sealed record PushState(Vector Z, float W) : IHasPushWeight
{
    public float W { get; } = W > 0 && float.IsFinite(W) ? W : throw new CodecException($"The push-sum weight is {W}; it must be > 0.");
}
