namespace Starling.Algorithms.Runtime;

/// <summary>A decentralised algorithm whose messages also carry the module's averaged buffers, which nodes mix first.</summary>
internal sealed class MixingBuffers<TNode, TMessage>(IGossipAlgorithm<TNode, TMessage> inner, BufferGroup averaged)
    : IGossipAlgorithm<TNode, WithBuffers<TMessage>>
    where TMessage : class
{
    public int Phases => inner.Phases;

    public TNode Init(Problem problem, int node) => inner.Init(problem, node);

    public (TNode State, WithBuffers<TMessage> Message) Send(TNode node, IObjective f, LocalContext ctx)
    {
        var (next, message) = inner.Send(node, f, ctx);
        return (next, new(message, ctx.Buffers!.Result(averaged, ctx)));
    }

    public TNode Mix(TNode node, IReadOnlyList<Inbound<WithBuffers<TMessage>>> inbox, IObjective f, LocalContext ctx)
    {
        // Float32 weights sum to 1 only approximately, and the division keeps equal buffers equal.
        var total = inbox.Sum(WeightOf);
        if (!ctx.Buffers!.AreFrozen && total > 0)
            ctx.Buffers.Receive(averaged.Round(j => inbox.Sum(l => WeightOf(l) * l.Message.Buffers[j]) / total));  // s_i ← Σ w_il s_l
        if (inbox is LazyInbox<WithBuffers<TMessage>> shared)
            return inner.Mix(node, shared.SelectPart(message => message.Value), f, ctx);
        return inner.Mix(node, [.. inbox.Select(l => new Inbound<TMessage>(l.From, l.Weight, l.Message.Value))], f, ctx);
    }

    public Vector Model(TNode node) => inner.Model(node);

    string? IGossipAlgorithm<TNode, WithBuffers<TMessage>>.StateNames => inner.StateNames;

    long IGossipAlgorithm<TNode, WithBuffers<TMessage>>.DeclaredNodeBytes => inner.DeclaredNodeBytes;

    void IGossipAlgorithm<TNode, WithBuffers<TMessage>>.CheckMessage(WithBuffers<TMessage> message) => inner.CheckMessage(message.Value);

    private static double WeightOf(Inbound<WithBuffers<TMessage>> l) => (double)l.Weight * ((l.Message.Value as IHasPushWeight)?.W ?? 1);
}
