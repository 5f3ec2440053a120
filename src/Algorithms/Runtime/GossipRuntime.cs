namespace Starling.Algorithms.Runtime;

/// <summary>
/// A decentralised algorithm without its type parameters. A round is, for each phase, <see cref="Send"/> of all nodes and then
/// <see cref="Mix"/> of all nodes; the caller keeps the rows.
/// </summary>
public abstract class GossipRuntime : AlgorithmRuntime
{
    private protected GossipRuntime(RuntimeSettings settings)
        : base(settings) => FirstModel = Joined(settings.Problem.X0, settings.Problem.Parts?.FirstPersonal);

    /// <summary>What <see cref="Model"/> is before round 1; not to be changed.</summary>
    public Vector FirstModel { get; }

    /// <summary>Makes the runtime of an algorithm.</summary>
    /// <param name="algorithm">The algorithm.</param>
    /// <param name="settings">Problem, seed and local solver.</param>
    /// <param name="compressor">What packs the algorithm's packets, or null where it sends none.</param>
    public static GossipRuntime Of<TNode, TMessage>(
        IGossipAlgorithm<TNode, TMessage> algorithm, RuntimeSettings settings, ICompressor? compressor = null)
        where TNode : class
        where TMessage : class => settings is { Aggregation: null, Attack: null }
        ? Keeping(algorithm, settings, compressor)
        : Keeping(
            new RobustMixing((IGossipAlgorithm<NodeState, NodeMessage>)algorithm, settings.Aggregation, settings.Attack), settings,
            compressor);

    /// <summary>Sends per round, each followed by one mixing; at least 1.</summary>
    public abstract int Phases { get; }

    /// <summary>The parameters x_i in a row, shape (d); with <c>model.parts</c> the shared ones, then the personal ones.</summary>
    public abstract Vector Model(object row);

    /// <summary>A node's work before a mixing.</summary>
    /// <param name="row">The node's row, which is not changed; null: the initial one.</param>
    /// <param name="f">The local problem.</param>
    /// <param name="task">Round, phase and node.</param>
    /// <exception cref="DivergedException">A loss or the message is not finite.</exception>
    public abstract SendReply Send(object? row, IObjective f, NodeTask task);

    /// <summary>Looks into a message that came from outside, before neighbours mix it.</summary>
    /// <param name="message">The message, not trusted.</param>
    /// <param name="task">Round, phase and sender.</param>
    /// <returns>The largest 2-norm of a vector in it.</returns>
    /// <exception cref="CodecException">The bytes are no message of the algorithm, or a number is not finite.</exception>
    public abstract double Inspect(WireBuffer message, NodeTask task);

    /// <summary>A node's update from the messages of a phase.</summary>
    /// <param name="row">The row that the node's <see cref="Send"/> gave; it is not changed.</param>
    /// <param name="inbox">What arrived, ascending by sender, the node's own message included; the buffers must last until the call
    /// returns.</param>
    /// <param name="f">The local problem.</param>
    /// <param name="task">Round, phase and node.</param>
    /// <exception cref="DivergedException">A loss, or what local steps after the mixing led to, is not finite.</exception>
    public abstract MixReply Mix(object row, IReadOnlyList<Inbound<WireBuffer>> inbox, IObjective f, NodeTask task);

    /// <summary>x, and behind it the personal part where there is one.</summary>
    private protected Vector Joined(Vector x, float[]? personal) =>
        personal is null or [] ? x : Settings.Problem.Parts!.Placed([.. x.ToArray(), .. personal]);

    private static GossipRuntime Keeping<TNode, TMessage>(
        IGossipAlgorithm<TNode, TMessage> algorithm, RuntimeSettings settings, ICompressor? compressor)
        where TNode : class
        where TMessage : class => settings.Problem.Parts is { HasPersonal: true }
        ? new GossipRuntime<KeptPersonal<TNode>, TMessage>(new KeepingPersonal<TNode, TMessage>(algorithm), settings, compressor)
        : new GossipRuntime<TNode, TMessage>(algorithm, settings, compressor);
}

/// <summary>Round, phase and node of one call.</summary>
/// <param name="Round">Round, 1-based.</param>
/// <param name="Phase">Phase within the round, 0-based.</param>
/// <param name="Node">Node, 0-based.</param>
/// <param name="Cancellation">Observed before each local step.</param>
public readonly record struct NodeTask(int Round, int Phase, int Node, CancellationToken Cancellation)
{
    /// <summary>Simulated time, nanoseconds since the start, where nodes do not wait for each other; else 0.</summary>
    public long Time { get; init; }

    /// <summary>Whether the round may go on after this call, so that the row needs no fingerprint.</summary>
    internal bool IsEvent { get; init; }
}

/// <summary>What a node's work before a mixing gave.</summary>
/// <param name="Row">The node's row for <see cref="GossipRuntime.Mix"/>.</param>
/// <param name="Message">What each of its neighbours receives, encoded once; recycle it when all have mixed.</param>
/// <param name="Steps">Local steps made.</param>
public sealed record SendReply(object Row, WireBuffer Message, int Steps);

/// <summary>What a mixing gave.</summary>
/// <param name="Row">The node's next row.</param>
/// <param name="Digest">The row's fingerprint after the last phase of a round; empty before.</param>
public sealed record MixReply(object Row, byte[] Digest);
