namespace Starling.Simulation.Tests.Extending;

/// <summary>DFedAvg in which a node moves only partway to its neighbours' average: x_i ← (1 − γ)z_i + γ Σ_l w_il z_l.</summary>
/// <param name="gamma">Mixing rate γ, greater than 0 and at most 1. With 1, this is DFedAvg.</param>
internal sealed class PartialMixing(double gamma) : IGossipAlgorithm<NodeState, NodeMessage>
{
    public static AlgorithmEntry Entry { get; } = new(
        "partial_mixing", "DFedAvg with partial mixing", "an example", AlgorithmKind.Gossip, CompressionUse.None,
        [Option.Positive("gamma", 0.5, "Mixing rate γ: the step towards the neighbours' average.") with { Max = 1 }],
        (o, s) => GossipRuntime.Of(new PartialMixing(o.Number("gamma")), s))
    {
        Implementation = typeof(PartialMixing),
        Messages = "4d to each neighbour",
        Verified = "identity: DFedAvg at gamma 1",
    };

    public NodeState Init(Problem problem, int node) => new(problem.X0);

    public (NodeState State, NodeMessage Message) Send(NodeState node, IObjective f, LocalContext ctx)
    {
        var z = node.X.Clone();
        var sgd = ctx.Solver();
        foreach (var batch in ctx.Batches(f))
            sgd.Descend(f, z, batch);                                   // z ← z − η g_i(z)
        return (new(z), new(z));
    }

    public NodeState Mix(NodeState node, IReadOnlyList<Inbound<NodeMessage>> inbox, IObjective f, LocalContext ctx) =>
        new(Vector.Combine(1 - gamma, node.X, gamma, Mixing.Average(inbox, message => message.Z)));

    public Vector Model(NodeState node) => node.X;
}
