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
            Option.Count("events_per_round", null, "Number of events that count as one round. An event is one exchange and one step.") with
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
        Objective = GlobalObjective.Clients,
        Implementation = typeof(AdPsgd),
        PaperTitles = ["Asynchronous decentralized parallel stochastic gradient descent"],
        Description = "AD-PSGD is asynchronous decentralised SGD. When a node has computed a gradient, it averages its model with that of "
            + "one random neighbour and then applies the gradient, without waiting for the other nodes.",
        State = "the model, and the model at which the current gradient is evaluated, on each node",
        Messages = "4d to one neighbour per event",
        Evidence = Evidence.Independent,
        Verified = "Trajectories match an independent implementation",
        Details =
        [
            "Nodes do not synchronise. A node's k-th step uses the batch, learning rate and decay of round k, regardless of the other "
                + "nodes' progress. The `total` of a learning-rate schedule therefore defaults to a node's expected number of steps.",
            "Without `devices`, every node has a Poisson clock with a mean rate of one tick per second, and `simulated_seconds` reports "
                + "the time on these clocks. With `devices`, an event lasts for the node's computation and the slower of the two messages. "
                + "The other node does not wait.",
            "The neighbour is chosen uniformly at random. The two nodes first average their models, and then the node that started the "
                + "event takes a step.",
            "The gradient is evaluated at the node's model right after its previous step, so it does not reflect later exchanges.",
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
