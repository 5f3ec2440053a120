using System.Buffers.Binary;

namespace Starling.Rounds;

/// <summary>Runs the rounds of an algorithm in this process.</summary>
internal interface IRounds
{
    /// <summary>The parameters after the last round.</summary>
    IModels Models { get; }

    /// <summary>The checkpoint tables. The first holds the client or node states after the last round.</summary>
    IReadOnlyList<ICheckpointTable> Tables { get; }

    /// <summary>The clients' activity in simulated time, or null if time is not simulated.</summary>
    ClientSchedule? Schedule => null;

    /// <summary>The participants of each round from round 1, if they depended on the course of training; otherwise null.</summary>
    IReadOnlyList<int[]>? Chosen => null;

    /// <summary>Returns the algorithm's state other than the parameters after the last round, for state.npz.</summary>
    /// <param name="round">That round, 1-based.</param>
    /// <param name="outcome">The outcome of that round.</param>
    IReadOnlyList<StateArray> Report(int round, RoundOutcome outcome) => [];

    /// <summary>Runs one round and commits it in memory. A round that throws an exception leaves no trace.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="cancellation">Checked before each local step.</param>
    RoundOutcome Run(int round, CancellationToken cancellation);

    /// <summary>Whether <see cref="Save"/> can still write the last round after an exception.</summary>
    bool CanSave => true;

    /// <summary>Writes the state that is not in <see cref="Tables"/> to a checkpoint.</summary>
    void Save(CheckpointWriter to);

    void Load(CheckpointReader from);

    /// <summary>Creates the implementation for an experiment, in its initial state.</summary>
    static IRounds Of(RunSetup setup, Workers workers) =>
        setup.NewExchanges is not null ? new ExchangeRounds(setup, workers)
        : setup.IsGossip ? new GossipRounds(setup, workers)
        : setup.Time is { TakesAll: false } time ? new EventRounds(setup, time, workers)
        : new FederatedRounds(setup, workers);
}

/// <summary>The traffic and state fingerprint of one participant in a round.</summary>
/// <param name="Client">Client or node, 0-based.</param>
/// <param name="BytesUp">Encoded bytes that it sent.</param>
/// <param name="BytesDown">Encoded bytes that it received.</param>
/// <param name="Digest">Fingerprint of its state after the round; empty where it keeps none.</param>
/// <param name="Lengths">For a node, the encoded size of its message to each neighbour, by phase; otherwise null.</param>
public readonly record struct RoundReply(int Client, long BytesUp, long BytesDown, byte[] Digest, int[]? Lengths = null);

/// <summary>The outcome of a round: participants, traffic and state hash.</summary>
/// <param name="Participants">IDs of the participants, in ascending order.</param>
/// <param name="BytesUp">Encoded bytes sent by each participant, in the order of <paramref name="Participants"/>.</param>
/// <param name="BytesDown">Encoded bytes received by each of <see cref="Receivers"/>.</param>
/// <param name="StateHash">SHA-256 over the fingerprints of the server's and the participants' states, lower-case hexadecimal.</param>
public sealed record RoundOutcome(int[] Participants, long[] BytesUp, long[] BytesDown, string StateHash)
{
    /// <summary>Size of a reported loss (a double), in bytes.</summary>
    public const int BytesOfLoss = sizeof(double);

    private const int Server = -1;

    /// <summary>
    /// The clients that received the <see cref="BytesDown"/>. These are the participants, unless clients keep working while other updates
    /// are aggregated.
    /// </summary>
    public int[] Receivers { get; init; } = Participants;

    /// <summary>The clients that reported their local loss for client selection, <see cref="BytesOfLoss"/> bytes each.</summary>
    public int[] Scored { get; init; } = [];

    /// <summary>
    /// For decentralised algorithms, the encoded size of each participant's message to each neighbour, by phase; otherwise null.
    /// </summary>
    public int[][]? Lengths { get; init; }

    /// <summary>
    /// Bytes that each participant sent to others and received from them, where these add up among themselves; null: messages went to and
    /// from the server as they are.
    /// </summary>
    internal (long[] Sent, long[] Received)? Exchanged { get; init; }

    /// <summary>Bytes that each participant sent.</summary>
    internal long[] Sent => Exchanged?.Sent ?? BytesUp;

    /// <summary>Bytes that each of <see cref="Receivers"/> received.</summary>
    internal long[] Received => Exchanged?.Received ?? BytesDown;

    /// <summary>Each participant's values for state.npz, or null if no participant reports any.</summary>
    public IReadOnlyDictionary<string, ClientReport>?[]? Reports { get; init; }

    /// <summary>What its secure sum did; null where updates were sent as they are.</summary>
    internal SecureOutcome? Secure { get; init; }

    /// <summary>The round's simulated timing, or null if time is not simulated.</summary>
    public RoundTiming? Timing { get; init; }

    /// <summary>A round that a schedule has closed, with what that says of it.</summary>
    /// <param name="aggregation">The round in the schedule.</param>
    /// <param name="received">Who was sent the model since the round before, ascending, and its bytes.</param>
    internal RoundOutcome Scheduled(Aggregation aggregation, (int Client, long Bytes)[] received)
    {
        var outcome = this with
        {
            Receivers = Array.ConvertAll(received, message => message.Client),
            BytesDown = Array.ConvertAll(received, message => message.Bytes),
            Timing = RoundTiming.Of(aggregation),
        };
        return aggregation.Course is { } course ? SecureOutcome.After(outcome, course) : outcome;
    }

    /// <summary>Builds the outcome from the participants' replies.</summary>
    /// <param name="replies">The replies of all participants, in ascending order of client ID.</param>
    /// <param name="server">Fingerprint of the server's state after the round; null where there is no server.</param>
    public static RoundOutcome Of(RoundReply[] replies, byte[]? server = null)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, Server, server ?? []);
        foreach (var reply in replies)
            Append(hash, reply.Client, reply.Digest);
        return new(
            Array.ConvertAll(replies, reply => reply.Client), Array.ConvertAll(replies, reply => reply.BytesUp),
            Array.ConvertAll(replies, reply => reply.BytesDown), Convert.ToHexStringLower(hash.GetHashAndReset()))
        {
            Lengths = replies is [{ Lengths: not null }, ..] ? Array.ConvertAll(replies, reply => reply.Lengths!) : null,
        };
    }

    // Each fingerprint stands behind its owner.
    private static void Append(IncrementalHash hash, int owner, byte[] digest)
    {
        if (digest.Length == 0)
            return;
        Span<byte> head = stackalloc byte[4];
        BinaryPrimitives.WriteInt32LittleEndian(head, owner);
        hash.AppendData(head);
        hash.AppendData(digest);
    }
}

/// <summary>The current parameters of a run.</summary>
public interface IModels
{
    /// <summary>
    /// The parameters after the last round. For decentralised algorithms, this is the average over the nodes, computed in double precision
    /// and valid until the property is read again.
    /// </summary>
    Vector Model { get; }

    /// <summary>The parameters of every node. Empty unless the algorithm is decentralised.</summary>
    IReadOnlyList<Vector> NodeModels => [];

    /// <summary>Returns a node's parameters or a client's personalised parameters, or null if there are none.</summary>
    /// <param name="client">Client, 0-based.</param>
    Vector? PersonalModel(int client) => NodeModels.Count > 0 ? NodeModels[client] : null;

    /// <summary>Returns a scalar from the algorithm's state, or null if there is no server.</summary>
    /// <param name="name">Its name in state.npz.</param>
    /// <param name="round">The last round, 1-based.</param>
    double? StateNumber(string name, int round) => null;

    /// <summary>The consensus distance (1/N) Σ ‖x_i − x̄‖² over the nodes, or null if there is a server.</summary>
    double? ConsensusDistance => null;

    /// <summary>A warning if the parameters are finite but unreliable; otherwise null.</summary>
    string? Remark => null;
}
