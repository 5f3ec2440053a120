namespace Starling.Algorithms.Runtime;

/// <summary>
/// A federated algorithm without its type parameters. Every step of a round is one function; the caller keeps the states.
/// </summary>
public abstract class FederatedRuntime : AlgorithmRuntime
{
    private protected FederatedRuntime(RuntimeSettings settings)
        : base(settings)
    {
    }

    /// <summary>Whether clients keep anything between rounds. Where not, their rows are null.</summary>
    public abstract bool KeepsClientState { get; }

    /// <summary>The server's state.</summary>
    public abstract StateCodec Server { get; }

    /// <summary>Sums of uploads.</summary>
    public abstract StateCodec Sums { get; }

    /// <summary>Vectors of shape (d) that the server keeps of every upload until the round is over; 0 where it adds them up.</summary>
    internal abstract int KeptVectors { get; }

    /// <summary>The type of what an upload adds.</summary>
    internal abstract Type PartType { get; }

    /// <summary>Makes the runtime of an algorithm.</summary>
    /// <param name="algorithm">The algorithm.</param>
    /// <param name="settings">Problem, seed, local solver and compression.</param>
    /// <param name="opensOwnPackets">Whether the algorithm brings its own compressor, and so opens its packets itself.</param>
    /// <param name="dampsItself">Whether the algorithm makes something of its own of <see cref="Upload{TUp}.Damping"/>.</param>
    public static FederatedRuntime Of<TServer, TClient, TDown, TUp, TPart>(
        IFederatedAlgorithm<TServer, TClient, TDown, TUp, TPart> algorithm, RuntimeSettings settings, bool opensOwnPackets = false,
        bool dampsItself = false)
        where TServer : class
        where TClient : class
        where TDown : class
        where TUp : class
        where TPart : class
    {
        var seesOthers = settings.Attack?.Rule.Together is not null;
        return (settings.Aggregation ?? (seesOthers ? new(new Mean(), 1) : null)) is { } aggregation
            && algorithm is IFederatedAlgorithm<TServer, TClient, TDown, DeltaMessage, TPart> plain
            ? Keeping(
                new Gathering<TServer, TClient, TDown, TPart>(plain, aggregation, settings.Attack), settings, opensOwnPackets, dampsItself)
            : Keeping(algorithm, settings, opensOwnPackets, dampsItself);
    }

    /// <summary>The server's state before round 1.</summary>
    /// <exception cref="InputException">An option does not fit the model.</exception>
    public abstract object InitServer();

    /// <summary>The parameters x in a server's state, shape (d).</summary>
    public abstract Vector Model(object server);

    /// <summary>The parameters that a client has of its own, shape (d); null where the algorithm has only the common ones.</summary>
    /// <param name="row">The client's row; null: the initial one.</param>
    /// <param name="client">Client, 0-based.</param>
    public abstract Vector? PersonalModel(object? row, int client);

    /// <summary>The personal part of the model in a client's row, shape (p); null where there is none.</summary>
    internal abstract float[]? PersonalPart(object row);

    /// <summary>A sentence on parameters that are finite but not to be trusted; null where there is nothing to say.</summary>
    public abstract string? Remark(object server);

    /// <summary>Whether the algorithm has arrays for state.npz.</summary>
    public abstract bool ReportsState { get; }

    /// <summary>What the server keeps after a round, for state.npz.</summary>
    /// <param name="server">The server's state.</param>
    /// <param name="round">Round, 1-based.</param>
    public abstract IReadOnlyList<StateValue> Report(object server, int round);

    /// <summary>What there is to say of a client after a round, for state.npz.</summary>
    /// <param name="server">The server's state.</param>
    /// <param name="row">The client's row; null: the initial one.</param>
    /// <param name="client">Client, 0-based.</param>
    /// <param name="f">The local problem.</param>
    /// <param name="round">Round, 1-based.</param>
    public abstract IReadOnlyList<StateValue> Report(object server, object? row, int client, IObjective f, int round);

    /// <summary>Encodes the round's message to its participants.</summary>
    /// <param name="server">The server's state; it is not changed.</param>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="who">The participants, ascending; at least one.</param>
    /// <returns>The message, and the state that <see cref="Finish"/> starts from: it knows what clients hold once they have the
    /// message.</returns>
    public abstract (Broadcast Message, object Server) Broadcast(object server, int round, IReadOnlyList<int> who);

    /// <summary>Bytes of the message that a client receives.</summary>
    /// <param name="row">The client's row; null: the initial one.</param>
    /// <param name="broadcast">The round's message.</param>
    public abstract int Received(object? row, Broadcast broadcast);

    /// <summary>The broadcast's dense form as a client in step makes it of the difference; null for other clients.</summary>
    /// <param name="row">The client's row before its work; null: the initial one.</param>
    /// <param name="broadcast">The round's message.</param>
    internal abstract WireBuffer? DenseInStep(object? row, Broadcast broadcast);

    /// <summary>A participant's work.</summary>
    /// <param name="row">The client's row, which is not changed; null: the initial one.</param>
    /// <param name="broadcast">The round's message.</param>
    /// <param name="client">Client, 0-based.</param>
    /// <param name="f">The local problem.</param>
    /// <param name="cancellation">Observed before each local step.</param>
    /// <exception cref="DivergedException">A loss or the message is not finite.</exception>
    public abstract LocalReply Local(object? row, Broadcast broadcast, int client, IObjective f, CancellationToken cancellation);

    /// <summary>The same with another way to make the packet of the update; null: that of <c>compression.up</c>.</summary>
    internal abstract LocalReply Local(
        object? row, Broadcast broadcast, int client, IObjective f, Func<Vector, Packet>? pack, CancellationToken cancellation);

    /// <summary>What an upload adds to the sum. It lasts as long as the caller's scope and the upload do.</summary>
    internal abstract object PartOf(Upload<WireBuffer> upload, int round);

    /// <summary>Looks into an upload that came from outside, without adding it.</summary>
    /// <param name="upload">The sender and its message, not trusted.</param>
    /// <param name="round">Round, 1-based.</param>
    /// <returns>The largest 2-norm of a vector in it.</returns>
    /// <exception cref="CodecException">The bytes are no message of the algorithm, or a number is not finite.</exception>
    public abstract double Inspect(Upload<WireBuffer> upload, int round);

    /// <summary>Adds an upload to the sum of its block; uploads come in ascending client id.</summary>
    /// <param name="sum">The block's sum so far, which may be changed in place, or null.</param>
    /// <param name="upload">The sender and its encoded message.</param>
    /// <param name="round">Round, 1-based.</param>
    /// <returns>The block's sum.</returns>
    public abstract object Add(object? sum, Upload<WireBuffer> upload, int round);

    /// <summary>Merges two block sums; the first is changed in place, the second recycled.</summary>
    public abstract object Merge(object left, object right);

    /// <summary>The server's update.</summary>
    /// <param name="server">The state that <see cref="Broadcast"/> gave; it is not changed.</param>
    /// <param name="sum">Sum over all blocks; recycled.</param>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="who">Whose uploads are in the sum, ascending.</param>
    /// <returns>The server's next state.</returns>
    /// <exception cref="DivergedException">The parameters are not finite.</exception>
    public abstract object Finish(object server, object sum, int round, IReadOnlyList<int> who);

    /// <summary>The server's next state after a round without participants.</summary>
    /// <param name="server">The server's state; it is not changed.</param>
    /// <param name="round">Round, 1-based.</param>
    public abstract object FinishEmpty(object server, int round);

    private static FederatedRuntime Keeping<TServer, TClient, TDown, TUp, TPart>(
        IFederatedAlgorithm<TServer, TClient, TDown, TUp, TPart> algorithm, RuntimeSettings settings, bool opensOwnPackets,
        bool dampsItself)
        where TServer : class
        where TClient : class
        where TDown : class
        where TUp : class
        where TPart : class => settings.Local.KeepsState
        ? new FederatedRuntime<TServer, KeptOptimizer<TClient>, TDown, TUp, TPart>(
            new KeepingOptimizer<TServer, TClient, TDown, TUp, TPart>(algorithm), settings, opensOwnPackets, dampsItself)
        : settings.Problem.Parts is { HasPersonal: true }
        ? new FederatedRuntime<TServer, KeptPersonal<TClient>, TDown, TUp, TPart>(
            new KeepingPersonal<TServer, TClient, TDown, TUp, TPart>(algorithm), settings, opensOwnPackets, dampsItself)
        : new FederatedRuntime<TServer, TClient, TDown, TUp, TPart>(algorithm, settings, opensOwnPackets, dampsItself);
}

/// <summary>What a participant's work gave.</summary>
/// <param name="Row">The client's next row, to be committed with the round; null where it keeps none.</param>
/// <param name="Digest">The row's fingerprint; empty where there is none.</param>
/// <param name="Message">The encoded upload.</param>
/// <param name="BytesDown">Bytes of the message that this client received.</param>
/// <param name="Steps">Local steps made.</param>
/// <param name="Reports">What the call reports for state.npz, by the name of the array; null: nothing.</param>
public sealed record LocalReply(
    object? Row, byte[] Digest, WireBuffer Message, int BytesDown, int Steps, IReadOnlyDictionary<string, ClientReport>? Reports = null);
