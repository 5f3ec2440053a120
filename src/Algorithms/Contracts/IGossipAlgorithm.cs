namespace Starling.Algorithms.Contracts;

/// <summary>
/// A decentralised algorithm, in which every node trains locally and exchanges messages with its neighbours. Each phase of a round calls
/// <see cref="Send"/> on all nodes and then <see cref="Mix"/> on all nodes. Methods must be pure, as in
/// <see cref="IFederatedAlgorithm{TServer,TClient,TDown,TUp,TPart}"/>.
/// </summary>
/// <typeparam name="TNode">The state of one node.</typeparam>
/// <typeparam name="TMessage">The message that a node sends to each of its neighbours in a phase.</typeparam>
public interface IGossipAlgorithm<TNode, TMessage>
{
    /// <summary>Number of phases per round. Each phase is one exchange of messages followed by one mixing step.</summary>
    int Phases => 1;

    /// <summary>Returns the state of a node before round 1.</summary>
    TNode Init(Problem problem, int node);

    /// <summary>Runs the node's work before mixing, and returns its new state and the message for its neighbours.</summary>
    (TNode State, TMessage Message) Send(TNode node, IObjective f, LocalContext ctx);

    /// <summary>
    /// Returns the node's new state, given the received messages. They are sorted by sender and include the node's own message.
    /// </summary>
    TNode Mix(TNode node, IReadOnlyList<Inbound<TMessage>> inbox, IObjective f, LocalContext ctx);

    /// <summary>Returns the node's model parameters x_i, shape (d).</summary>
    Vector Model(TNode node);

    /// <summary>Describes the node state if its type does not; otherwise null.</summary>
    internal string? StateNames => null;

    /// <summary>The bytes of a node's state that its type does not show.</summary>
    internal long DeclaredNodeBytes => 0;

    /// <summary>Throws a <see cref="CodecException"/> if an external node's message is invalid in a way that its type allows.</summary>
    internal void CheckMessage(TMessage message)
    {
    }
}

/// <summary>A received message with its mixing weight.</summary>
/// <param name="From">The sending node.</param>
/// <param name="Weight">The mixing weight W[i, From] for the receiving node i, as stored in float32.</param>
/// <param name="Message">The message.</param>
public sealed record Inbound<TMessage>(int From, float Weight, TMessage Message);

/// <summary>A message whose mixing weight is multiplied by the sender's push-sum weight.</summary>
internal interface IHasPushWeight
{
    /// <summary>The sender's weight w_j.</summary>
    float W { get; }
}
