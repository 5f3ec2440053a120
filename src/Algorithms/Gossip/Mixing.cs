namespace Starling.Algorithms.Gossip;

/// <summary>The mixing that decentralised methods share.</summary>
public static class Mixing
{
    /// <summary>Option <c>gossip_steps</c>.</summary>
    public static Option Steps => Option.Count("gossip_steps", 1, "Number Q of gossip steps per round.") with { Max = 1024 };

    /// <summary>Σ_l w_il z_l, added up in ascending order of senders.</summary>
    /// <param name="inbox">What a node received, its own message included; at least one message.</param>
    /// <param name="vector">The vector z_l in a message, shape (d).</param>
    public static Vector Average<TMessage>(IReadOnlyList<Inbound<TMessage>> inbox, Func<TMessage, Vector> vector)
    {
        var vectors = new VectorStorage[inbox.Count];
        var weights = new float[inbox.Count];
        for (var i = 0; i < weights.Length; i++)
            (vectors[i], weights[i]) = (vector(inbox[i].Message).Storage, inbox[i].Weight);
        var mean = vector(inbox[0].Message).Empty();
        mean.Storage.WeightedSum(weights, vectors);
        return mean;
    }

    /// <summary>Like <see cref="Average"/>, but preserves the sum over all nodes even if some are absent from a directed graph.</summary>
    internal static Vector PreserveSum<TMessage>(IReadOnlyList<Inbound<TMessage>> inbox, Func<TMessage, Vector> vector, LocalContext ctx)
    {
        if (ctx.KeptShare is { } share)
            inbox = [.. inbox.Select(inbound => inbound.From == ctx.Client ? inbound with { Weight = share } : inbound)];
        return Average(inbox, vector);
    }
}
