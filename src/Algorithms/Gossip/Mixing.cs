namespace Starling.Algorithms.Gossip;

/// <summary>The mixing that decentralised methods share.</summary>
public static class Mixing
{
    /// <summary>Option <c>gossip_steps</c>.</summary>
    public static Option Steps => Option.Count("gossip_steps", 1, "Number Q of gossip steps per round.") with { Max = 1024 };

    /// <summary>Σ_l w_il z_l, added up in ascending order of senders.</summary>
    /// <param name="inbox">What a node received, its own message included; at least one message.</param>
    /// <param name="vector">Returns the vector z_l in a message, shape (d). It must not change or keep the message.</param>
    public static Vector Average<TMessage>(IReadOnlyList<Inbound<TMessage>> inbox, Func<TMessage, Vector> vector)
    {
        if (inbox is LazyInbox<TMessage> shared)
            return shared.Average(vector);
        var terms = new Vector[inbox.Count];
        for (var i = 0; i < terms.Length; i++)
            terms[i] = vector(inbox[i].Message);
        return SharedInbox.SumWeighted(inbox, terms);
    }

    /// <summary>Like <see cref="Average"/>, but preserves the sum over all nodes even if some are absent from a directed graph.</summary>
    internal static Vector PreserveSum<TMessage>(IReadOnlyList<Inbound<TMessage>> inbox, Func<TMessage, Vector> vector, LocalContext ctx)
    {
        if (ctx.KeptShare is { } share)
            inbox = [.. inbox.Select(inbound => inbound.From == ctx.Client ? inbound with { Weight = share } : inbound)];
        return Average(inbox, vector);
    }
}
