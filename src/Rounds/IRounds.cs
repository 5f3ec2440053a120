using System.Buffers.Binary;

namespace Starling.Rounds;

/// <summary>The rounds of an algorithm, in this process.</summary>
internal interface IRounds
{
    /// <summary>The parameters after the last round.</summary>
    IModels Models { get; }

    /// <summary>What is kept row by row, first of all the states of clients or nodes after the last round.</summary>
    IReadOnlyList<ICheckpointTable> Tables { get; }

    /// <summary>What clients did in simulated time; null where there is none.</summary>
    ClientSchedule? Schedule => null;

    /// <summary>Who took part in each round, the first being round 1, where that followed from the run; else null.</summary>
    IReadOnlyList<int[]>? Chosen => null;

    /// <summary>What the algorithm keeps beside its parameters after the last round, for state.npz.</summary>
    /// <param name="round">That round, 1-based.</param>
    /// <param name="outcome">What it did.</param>
    IReadOnlyList<StateArray> Report(int round, RoundOutcome outcome) => [];

    /// <summary>Runs one round and commits it in memory; after an exception nothing of it remains.</summary>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="cancellation">Observed before each local step.</param>
    RoundOutcome Run(int round, CancellationToken cancellation);

    /// <summary>Whether <see cref="Save"/> can still write the last round after an exception.</summary>
    bool CanSave => true;

    /// <summary>Writes what the rounds have left beside <see cref="Tables"/>.</summary>
    void Save(CheckpointWriter to);

    void Load(CheckpointReader from);

    /// <summary>The rounds of an experiment before round 1.</summary>
    static IRounds Of(RunSetup setup, Workers workers) =>
        setup.NewExchanges is not null ? new ExchangeRounds(setup, workers)
        : setup.IsGossip ? new GossipRounds(setup, workers)
        : setup.Time is { TakesAll: false } time ? new EventRounds(setup, time, workers)
        : new FederatedRounds(setup, workers);
}

/// <summary>What one participant did in a round.</summary>
/// <param name="Client">Client or node, 0-based.</param>
/// <param name="BytesUp">Encoded bytes that it sent.</param>
/// <param name="BytesDown">Encoded bytes that it received.</param>
/// <param name="Digest">Fingerprint of its state after the round; empty where it keeps none.</param>
/// <param name="Lengths">Of a node: encoded bytes of its message to each neighbour, by phase; else null.</param>
public readonly record struct RoundReply(int Client, long BytesUp, long BytesDown, byte[] Digest, int[]? Lengths = null);

/// <summary>What a round did.</summary>
/// <param name="Participants">Who took part, ascending.</param>
/// <param name="BytesUp">Encoded bytes sent by each participant, in the order of <paramref name="Participants"/>.</param>
/// <param name="BytesDown">Encoded bytes received by each of <see cref="Receivers"/>.</param>
/// <param name="StateHash">SHA-256 over the fingerprints of the server's and the participants' states, lower-case hexadecimal.</param>
public sealed record RoundOutcome(int[] Participants, long[] BytesUp, long[] BytesDown, string StateHash)
{
    /// <summary>Bytes of a loss, a double.</summary>
    public const int BytesOfLoss = sizeof(double);

    private const int Server = -1;

    /// <summary>
    /// Who received the <see cref="BytesDown"/>: the participants, unless clients work on while others are added up.
    /// </summary>
    public int[] Receivers { get; init; } = Participants;

    /// <summary>Clients that sent the loss of the model on their samples, <see cref="BytesOfLoss"/> each, to be chosen or not.</summary>
    public int[] Scored { get; init; } = [];

    /// <summary>
    /// Without a server: encoded bytes of the message of each participant to each of its neighbours, by phase; else null.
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

    /// <summary>What the steps of each participant report for state.npz; null where nobody does.</summary>
    public IReadOnlyDictionary<string, ClientReport>?[]? Reports { get; init; }

    /// <summary>What its secure sum did; null where updates were sent as they are.</summary>
    internal SecureOutcome? Secure { get; init; }

    /// <summary>Simulated time; null where there is none.</summary>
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

    /// <summary>The outcome of what the participants did.</summary>
    /// <param name="replies">Of all participants, ascending by client.</param>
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

/// <summary>The parameters that a run has reached.</summary>
public interface IModels
{
    /// <summary>
    /// Parameters after the last round; decentralised: the average over nodes, formed in double, valid until it is asked for again.
    /// </summary>
    Vector Model { get; }

    /// <summary>Parameters of every node; decentralised algorithms only, else empty.</summary>
    IReadOnlyList<Vector> NodeModels => [];

    /// <summary>A client's own parameters: a node's, or those that the algorithm keeps for the client; else null.</summary>
    /// <param name="client">Client, 0-based.</param>
    Vector? PersonalModel(int client) => NodeModels.Count > 0 ? NodeModels[client] : null;

    /// <summary>A number that the algorithm keeps beside its parameters; null where there is no server.</summary>
    /// <param name="name">Its name in state.npz.</param>
    /// <param name="round">The last round, 1-based.</param>
    double? StateNumber(string name, int round) => null;

    /// <summary>(1/N) Σ ‖x_i − x̄‖² over nodes; null with a server.</summary>
    double? ConsensusDistance => null;

    /// <summary>A sentence on parameters that are finite but not to be trusted; null where there is nothing to say.</summary>
    string? Remark => null;
}
