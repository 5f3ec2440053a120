namespace Starling.Algorithms.Gossip;

/// <summary>
/// AD-PSGD: Lian, Zhang, Zhang, Liu, "Asynchronous decentralized parallel stochastic gradient descent", ICML 2018: a node averages its
/// model with that of one neighbour, and then steps along the gradient that it has formed meanwhile, at its model before.
/// </summary>
internal sealed class AdPsgd : IGossipAlgorithm<AdPsgd.Node, NodeMessage>
{
    private const int Step = 0;

    public static AlgorithmEntry Entry { get; } = new(
        "ad_psgd", "AD-PSGD", "Lian et al., ICML 2018", AlgorithmKind.Gossip, CompressionUse.None,
        [
            Option.Count("events_per_round", null, "Events that count as a round: an exchange and a step each.") with
            {
                Required = false, Max = 100_000_000, DefaultText = "one per node",
            },
        ],
        (_, s) => GossipRuntime.Of(new AdPsgd(), s))
    {
        HasOwnSteps = true,
        NeedsFullParticipation = true,
        NeedsSingleStep = true,
        NeedsFixedTopology = true,
        IsAsynchronous = true,
        Implementation = typeof(AdPsgd),
        Messages = "4d to one neighbour per event",
        Verified = "an independent implementation",
        Details =
        [
            "Nodes have no rounds: a node's k-th step has the batch, the learning rate and its decay of round k, whatever the others do.",
            "Without `devices`, every node has a Poisson clock that ticks once a second in the mean, and `simulated_seconds` is its time. "
                + "With them, an event takes the node's work and the slower of both messages; the other node does not wait.",
            "The neighbour is drawn, all alike. First both nodes take the mean of their models, then the one whose event it is steps.",
            "The gradient is that of the model after the node's last step: what it exchanged since is not in it.",
        ],
    };

    public int Phases => 2;

    public Node Init(Problem problem, int node) => new(problem.X0, problem.X0);

    public (Node State, NodeMessage Message) Send(Node node, IObjective f, LocalContext ctx)
    {
        if (ctx.Phase != Step)
            return (node, new(node.X));
        var x = node.X.Clone();
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
        {
            var g = x.Empty();
            f.Gradient(node.XHat, batch, g);                            // g_i(x̂_i)
            sgd.Step(x, g);                                             // x_i ← x_i − η_k g_i(x̂_i)
        }

        return (new(x, x), new(x));                                     // x̂_i ← x_i
    }

    public Node Mix(Node node, IReadOnlyList<Inbound<NodeMessage>> inbox, IObjective f, LocalContext ctx) =>
        ctx.Phase == Step ? node : node with { X = Mixing.Average(inbox, message => message.Z) };   // x_i, x_j ← ½(x_i + x_j)

    public Vector Model(Node node) => node.X;

    /// <summary>A node: its model x_i, and x̂_i, the one that its present work began with; each of shape (d).</summary>
    public sealed record Node(Vector X, Vector XHat);
}
