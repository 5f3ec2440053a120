namespace Starling.Algorithms.Robustness;

/// <summary>
/// A decentralised algorithm whose nodes aggregate the models that they receive, their own included, in another way than by the mixing
/// matrix.
/// </summary>
/// <param name="inner">The algorithm.</param>
/// <param name="aggregation">What stands in place of the weighted mean; null: nothing.</param>
/// <param name="attack">Who sends wrong models; null: nobody.</param>
internal sealed class RobustMixing(IGossipAlgorithm<NodeState, NodeMessage> inner, RobustAggregation? aggregation, Attack? attack)
    : IGossipAlgorithm<NodeState, NodeMessage>
{
    public int Phases => inner.Phases;

    private bool TrainsLast => inner is IOrderedGossip { Order: GossipOrder.CombineThenAdapt };

    public NodeState Init(Problem problem, int node) => inner.Init(problem, node);

    public (NodeState State, NodeMessage Message) Send(NodeState node, IObjective f, LocalContext ctx)
    {
        var (state, message) = inner.Send(node, f, ctx);
        return attack?.Clients.Contains(ctx.Client) == true && !TrainsLast
            ? (state, new(node.X + attack.Apply(message.Z - node.X, ctx.Key)))                     // what a node changes is its update
            : (state, message);
    }

    public NodeState Mix(NodeState node, IReadOnlyList<Inbound<NodeMessage>> inbox, IObjective f, LocalContext ctx)
    {
        var mixed = aggregation?.Aggregate([.. inbox.Select(inbound => inbound.Message.Z)], node.X, ctx.Key);
        if (!TrainsLast || ctx.Phase < Phases - 1)
            return mixed is null ? inner.Mix(node, inbox, f, ctx) : new(mixed);

        // The algorithm trains from the mixed model, which it receives as its only message.
        mixed ??= Mixing.Average(inbox, message => message.Z);
        var trained = inner.Mix(node, [new(ctx.Client, 1, new(mixed))], f, ctx);
        return attack?.Clients.Contains(ctx.Client) == true ? new(mixed + attack.Apply(trained.X - mixed, ctx.Key)) : trained;
    }

    public Vector Model(NodeState node) => inner.Model(node);
}
