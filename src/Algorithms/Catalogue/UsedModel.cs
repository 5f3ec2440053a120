namespace Starling.Algorithms.Catalogue;

/// <summary>The model that a client uses after training. It decides which measure describes an algorithm.</summary>
internal enum UsedModel
{
    /// <summary>The server's model, measured by <c>test_accuracy</c>.</summary>
    Global,

    /// <summary>A node's own model, measured by <c>mean_node_accuracy</c>.</summary>
    Node,

    /// <summary>A model that the client trains or adapts for itself, measured by <c>personal_accuracy</c>.</summary>
    Personal,

    /// <summary>One of the server's models, which the client chooses, measured by <c>personal_accuracy</c>.</summary>
    Chosen,
}

/// <summary>Derives the <see cref="UsedModel"/> from what an algorithm's entry declares, so that it also covers plug-ins.</summary>
internal static class UsedModels
{
    /// <param name="entry">The algorithm.</param>
    /// <param name="readCount">Returns the value of one of its integer options.</param>
    public static UsedModel FindUsedModel(this AlgorithmEntry entry, Func<string, int> readCount) => entry switch
    {
        { ModelCountOption: { } option } when readCount(option) > 1 => UsedModel.Chosen,
        { HasPersonalModels: true } or { AdaptationOption: not null } => UsedModel.Personal,
        { Kind: AlgorithmKind.Gossip } => UsedModel.Node,
        _ => UsedModel.Global,
    };
}
