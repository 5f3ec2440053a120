namespace Starling.Server.Messaging;

/// <summary>The message that the server broadcasts to the participants of a round.</summary>
/// <param name="Dense">The full message, for clients that do not have the model of the previous broadcast.</param>
/// <param name="Delta">The difference from the previous broadcast, for clients that have it. Null if no difference is sent.</param>
/// <param name="Follows">Round of the previous broadcast, 0 for none.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.BroadcastMessage")]
internal sealed record BroadcastMessage(
    [property: Id(0)] int Round, [property: Id(1)] Payload Dense, [property: Id(2)] Payload? Delta, [property: Id(3)] int Follows)
{
    /// <summary>Creates the broadcast of a round. Its full and delta forms are sent together.</summary>
    public static BroadcastMessage From(Broadcast broadcast)
    {
        var (round, dense, delta, follows) = broadcast;
        var message = new BroadcastMessage(round, new(dense), delta is null ? null : new(delta), follows);
        Payload.Join(message.Payloads);
        return message;
    }

    /// <summary>The full form and, if there is one, the delta form.</summary>
    public IEnumerable<Payload?> Payloads => [Dense, Delta];

    public Broadcast ToBroadcast() => new(Round, Dense.Buffer, Delta?.Buffer, Follows);
}

/// <summary>A client or node that takes part in a round.</summary>
/// <param name="StateRound">The last finished round that it took part in, or 0 for none. It starts from the state of that round.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.Participant")]
internal readonly record struct Participant([property: Id(0)] int Client, [property: Id(1)] int StateRound)
{
    /// <summary>The address of the silo that holds its state, if that is not yet in storage; otherwise null.</summary>
    [Id(2)]
    public string? Holder { get; init; }

    /// <summary>Whether its next state stays on the silo that computes it, until the aggregator commits a group of rounds.</summary>
    [Id(3)]
    public bool IsDeferred { get; init; }
}

/// <summary>
/// Identifies an attempt at a round of an experiment. In all messages between grains, rounds are numbered from 1, and clients, nodes,
/// blocks and phases from 0.
/// </summary>
/// <param name="Attempt">The attempt number. A later attempt has a higher number or a higher round.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.RoundAddress")]
internal sealed record RoundAddress([property: Id(0)] string Experiment, [property: Id(1)] int Round, [property: Id(2)] int Attempt)
{
    /// <summary>The silos that run the round, as <see cref="RoundSilos"/> reads them, or null for all.</summary>
    [Id(3)]
    public string? Silos { get; init; }
}

/// <summary>A request for one block of clients to run a round.</summary>
/// <param name="Participants">The block's participants, in ascending order.</param>
/// <param name="Message">The broadcast, or null in a decentralised experiment.</param>
/// <param name="WantsModels">Whether the results of nodes include their parameters.</param>
/// <param name="DeadlineSeconds">Time in seconds after which an external client is dropped.</param>
/// <param name="Absent">Selected nodes that are excluded from the round, in ascending order.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.BlockOrder")]
internal sealed record BlockRequest(
    [property: Id(0)] RoundAddress At,
    [property: Id(1)] int Block,
    [property: Id(2)] Participant[] Participants,
    [property: Id(3)] BroadcastMessage? Message,
    [property: Id(4)] bool WantsModels,
    [property: Id(5)] double DeadlineSeconds,
    [property: Id(6)] int[] Absent)
{
    /// <summary>Whether the results of a round's nodes must include their parameters.</summary>
    public static bool NeedsModels(Experiment experiment, int round) =>
        experiment.Output.Trajectory || RoundEvaluation.IsDue(experiment, round);

    /// <summary>Creates the requests of a round, one for each block that has participants, without the broadcast.</summary>
    public static BlockRequest[] Split(RunSetup setup, RoundAddress at, Participant[] participants, int[] absent)
    {
        var (blocks, experiment) = (new Blocks(setup.Clients), setup.Experiment);
        var wantsModels = NeedsModels(experiment, at.Round);
        return
        [
            .. participants.GroupBy(who => blocks.Of(who.Client)).Select(block =>
                new BlockRequest(at, block.Key, [.. block], null, wantsModels, experiment.Federation.RoundDeadlineSeconds, absent)),
        ];
    }
}

/// <summary>A request for one silo to run a round. It contains one copy of the broadcast and the requests for the silo's blocks.</summary>
/// <param name="Message">The broadcast, or null in a decentralised experiment.</param>
/// <param name="Blocks">The requests for the blocks, without the broadcast.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SiloOrder")]
internal sealed record SiloRequest([property: Id(0)] BroadcastMessage? Message, [property: Id(1)] BlockRequest[] Blocks);

/// <summary>A request for one client or node to run a round.</summary>
/// <param name="Block">The block that receives the result, or <see cref="Scheduled"/> if the aggregator receives it directly.</param>
/// <param name="Message">The broadcast, or null in a decentralised experiment.</param>
/// <param name="WantsModel">Whether the result of a node includes its parameters.</param>
/// <param name="DeadlineSeconds">Time in seconds after which an external client is dropped.</param>
/// <param name="Absent">Selected nodes that are excluded from the round, in ascending order.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.ClientOrder")]
internal sealed record ClientRequest(
    [property: Id(0)] RoundAddress At,
    [property: Id(1)] int Block,
    [property: Id(2)] Participant Who,
    [property: Id(3)] BroadcastMessage? Message,
    [property: Id(4)] bool WantsModel,
    [property: Id(5)] double DeadlineSeconds,
    [property: Id(6)] int[] Absent)
{
    /// <summary>The block number that means "no block". It is used in rounds that are driven by simulated time.</summary>
    public const int Scheduled = -1;
}

/// <summary>The dispatches for the clients on one silo, with one copy of the broadcast.</summary>
/// <param name="Clients">The requests for the clients, without the broadcast.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SiloDispatch")]
internal sealed record SiloDispatch([property: Id(0)] BroadcastMessage Message, [property: Id(1)] ClientRequest[] Clients);

/// <summary>Identifies a client and its dispatch.</summary>
[GenerateSerializer]
[Immutable]
[Alias("starling.ClientAddress")]
internal readonly record struct ClientAddress([property: Id(0)] int Client, [property: Id(1)] RoundAddress At);

/// <summary>A message from one node to another.</summary>
[GenerateSerializer]
[Immutable]
[Alias("starling.NeighbourMessage")]
internal sealed record NeighbourMessage(
    [property: Id(0)] RoundAddress At, [property: Id(1)] int Phase, [property: Id(2)] int From, [property: Id(3)] Payload? Content)
{
    /// <summary>The address of the silo in whose cache the message waits, if there is no <see cref="Content"/>.</summary>
    [Id(4)]
    public string? Holder { get; init; }

    /// <summary>The length in bytes of a message that has a <see cref="Holder"/>.</summary>
    [Id(5)]
    public int HeldLength { get; init; }

    /// <summary>The number of nodes on the receiver's silo that get this message, or 0 if it is unknown.</summary>
    [Id(6)]
    public int LocalReaders { get; init; }

    public int Length => Content?.Length ?? HeldLength;
}

/// <summary>A neighbour's message with its mixing weight.</summary>
/// <param name="Weight">W[i, From], float32.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.InboxMessage")]
internal sealed record InboxMessage([property: Id(0)] int From, [property: Id(1)] float Weight, [property: Id(2)] Payload Message);

/// <summary>A work request for an external client.</summary>
/// <param name="StateRound">The last committed round that the client took part in, 0 for none.</param>
/// <param name="Message">The broadcast in the form for this client, or null in a decentralised experiment.</param>
/// <param name="Inbox">The messages that a node mixes. Empty for other requests.</param>
/// <param name="DeadlineSeconds">Time in seconds after which the client is dropped.</param>
/// <param name="WantsModel">Whether the reply to a mixing request must include the node's parameters.</param>
/// <param name="ReplyLength">
/// The length of the reply in bytes, in the phases of secure aggregation. In these phases, the phase's request replaces the broadcast.
/// </param>
[GenerateSerializer]
[Immutable]
[Alias("starling.RemoteOrder")]
internal sealed record RemoteRequest(
    [property: Id(0)] RoundAddress At,
    [property: Id(1)] RemoteWork Work,
    [property: Id(2)] int Phase,
    [property: Id(3)] int StateRound,
    [property: Id(4)] ClientBroadcast? Message,
    [property: Id(5)] InboxMessage[] Inbox,
    [property: Id(6)] double DeadlineSeconds,
    [property: Id(7)] bool WantsModel,
    [property: Id(8)] int? ReplyLength = null)
{
    /// <summary>Identifies the activation of the client's grain that sent it, by its start time.</summary>
    [Id(9)]
    public long Sender { get; init; }

    /// <summary>Its position among the requests of that sender.</summary>
    [Id(10)]
    public long Number { get; init; }

    /// <summary>The payloads that the client receives: the broadcast, or the messages of a node's neighbours.</summary>
    public IEnumerable<Payload?> Payloads => [Message?.Content, .. Inbox.Select(inbound => inbound.Message)];

    /// <summary>Returns how long a server waits for a reply with this deadline, which is at most 30 days.</summary>
    public static TimeSpan LimitDeadline(double seconds) => TimeSpan.FromSeconds(Math.Min(seconds, 30 * TimeSpan.SecondsPerDay));

    /// <summary>Returns whether another request has replaced this one. Calls between grains can overtake each other.</summary>
    public bool IsReplacedBy(RemoteRequest? other) => other?.Sender == Sender && other.Number > Number;

    /// <summary>Returns whether another request repeats this one.</summary>
    public bool IsSame(RemoteRequest other) => IsAnswer(other.At, other.Work, other.Phase);

    /// <summary>Returns whether a reply belongs to this request.</summary>
    public bool IsAnswer(RoundAddress at, RemoteWork work, int phase) => At == at && Work == work && Phase == phase;
}

/// <summary>The type of work requested from an external client.</summary>
internal enum RemoteWork
{
    /// <summary>Local training, starting from the broadcast.</summary>
    Local,

    /// <summary>A node's local training before a mixing step.</summary>
    Send,

    /// <summary>A node's mixing step.</summary>
    Mix,

    /// <summary>Secure aggregation: the client sends shares of its secrets, encrypted for its neighbours.</summary>
    Share,

    /// <summary>Secure aggregation: the client sends its masked update.</summary>
    Mask,

    /// <summary>Secure aggregation: the client sends one share for each neighbour.</summary>
    Unmask,

    /// <summary>Evaluation on the client's test samples. It has the number of KIND_EVALUATE.</summary>
    Evaluate = 7,

    /// <summary>The statistics of the training samples. The session answers with those of the client's Ready.</summary>
    Statistics,
}

/// <summary>A broadcast in the form for one client.</summary>
/// <param name="IsStepwise">Whether the algorithm sends differences to clients that have the previous model.</param>
/// <param name="IsDelta">Whether the content is a difference.</param>
/// <param name="Follows">Round of the previous broadcast, 0 for none.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.ClientBroadcast")]
internal sealed record ClientBroadcast(
    [property: Id(0)] Payload Content, [property: Id(1)] bool IsStepwise, [property: Id(2)] bool IsDelta, [property: Id(3)] int Follows)
{
    /// <summary>
    /// Chooses the full or the delta form. A client that took part in the previous committed round has that round's model.
    /// </summary>
    public static ClientBroadcast For(Participant who, BroadcastMessage message) =>
        message.Delta is { } delta && who.StateRound > 0 && who.StateRound == message.Follows
            ? new(delta, true, true, message.Follows)
            : new(message.Dense, message.Delta is not null, false, message.Follows);
}

/// <summary>The address of an external client's stream.</summary>
/// <param name="Session">The number of the stream on that silo.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.StreamAddress")]
internal sealed record StreamAddress([property: Id(0)] string Silo, [property: Id(1)] long Session);
