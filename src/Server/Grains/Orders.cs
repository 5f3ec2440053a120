namespace Starling.Server.Grains;

/// <summary>A round's message to its participants.</summary>
/// <param name="Dense">For clients that do not hold the model of the last broadcast.</param>
/// <param name="Delta">For clients that do, where there is a difference; else null.</param>
/// <param name="Follows">Round of the previous broadcast, 0 for none.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.BroadcastMessage")]
internal sealed record BroadcastMessage(
    [property: Id(0)] int Round, [property: Id(1)] Payload Dense, [property: Id(2)] Payload? Delta, [property: Id(3)] int Follows)
{
    /// <summary>The message of a round, whose two forms travel together.</summary>
    public static BroadcastMessage Of(int round, WireBuffer dense, WireBuffer? delta, int follows)
    {
        var message = new BroadcastMessage(round, new(dense), delta is null ? null : new(delta), follows);
        Payload.Join(message.Payloads);
        return message;
    }

    /// <summary>Both forms, or the one that there is.</summary>
    public IEnumerable<Payload?> Payloads => [Dense, Delta];

    public Broadcast ToBroadcast() => new(Round, Dense.Buffer, Delta?.Buffer, Follows);
}

/// <summary>A client or node that takes part in a round.</summary>
/// <param name="StateRound">The last committed round it took part in, 0 for none: the state it starts from.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.Participant")]
internal readonly record struct Participant([property: Id(0)] int Client, [property: Id(1)] int StateRound);

/// <summary>
/// An attempt at a round of an experiment. In all messages between grains, rounds count from 1; clients, nodes, blocks and phases from 0.
/// </summary>
/// <param name="Attempt">Of two attempts at rounds, the later has the higher number, or a higher round.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.RoundAddress")]
internal sealed record RoundAddress([property: Id(0)] string Experiment, [property: Id(1)] int Round, [property: Id(2)] int Attempt);

/// <summary>A round's work for one block of clients.</summary>
/// <param name="Participants">Those of the block who take part, ascending.</param>
/// <param name="Message">The broadcast; null with nodes.</param>
/// <param name="WantsModels">Whether nodes' results carry their parameters.</param>
/// <param name="DeadlineSeconds">Time in seconds after which an external client is dropped.</param>
/// <param name="Absent">Selected nodes that are left out of the round, ascending.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.BlockOrder")]
internal sealed record BlockOrder(
    [property: Id(0)] RoundAddress At,
    [property: Id(1)] int Block,
    [property: Id(2)] Participant[] Participants,
    [property: Id(3)] BroadcastMessage? Message,
    [property: Id(4)] bool WantsModels,
    [property: Id(5)] double DeadlineSeconds,
    [property: Id(6)] int[] Absent);

/// <summary>A round's work for one silo: the message once, and its blocks.</summary>
/// <param name="Message">The broadcast; null with nodes.</param>
/// <param name="Blocks">Orders without the message.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SiloOrder")]
internal sealed record SiloOrder([property: Id(0)] BroadcastMessage? Message, [property: Id(1)] BlockOrder[] Blocks);

/// <summary>A round's work for one client or node.</summary>
/// <param name="Block">The block that receives the result, or <see cref="Scheduled"/>: the aggregator itself does.</param>
/// <param name="Message">The broadcast; null with nodes.</param>
/// <param name="WantsModel">Whether a node's result carries its parameters.</param>
/// <param name="DeadlineSeconds">Time in seconds after which an external client is dropped.</param>
/// <param name="Absent">Selected nodes that are left out of the round, ascending.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.ClientOrder")]
internal sealed record ClientOrder(
    [property: Id(0)] RoundAddress At,
    [property: Id(1)] int Block,
    [property: Id(2)] Participant Who,
    [property: Id(3)] BroadcastMessage? Message,
    [property: Id(4)] bool WantsModel,
    [property: Id(5)] double DeadlineSeconds,
    [property: Id(6)] int[] Absent)
{
    /// <summary>The number that stands for no block, in rounds that follow from simulated time.</summary>
    public const int Scheduled = -1;
}

/// <summary>Dispatches of clients on one silo, with the message once.</summary>
/// <param name="Clients">Orders without the message.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SiloDispatch")]
internal sealed record SiloDispatch([property: Id(0)] BroadcastMessage Message, [property: Id(1)] ClientOrder[] Clients);

/// <summary>A client and what it was sent.</summary>
[GenerateSerializer]
[Immutable]
[Alias("starling.ClientAddress")]
internal readonly record struct ClientAddress([property: Id(0)] int Client, [property: Id(1)] RoundAddress At);

/// <summary>A message from one node to another.</summary>
[GenerateSerializer]
[Immutable]
[Alias("starling.NeighbourMessage")]
internal sealed record NeighbourMessage(
    [property: Id(0)] RoundAddress At, [property: Id(1)] int Phase, [property: Id(2)] int From, [property: Id(3)] Payload Content);

/// <summary>A neighbour's message with its mixing weight.</summary>
/// <param name="Weight">W[i, From], float32.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.InboxMessage")]
internal sealed record InboxMessage([property: Id(0)] int From, [property: Id(1)] float Weight, [property: Id(2)] Payload Message);

/// <summary>A piece of work for an external client.</summary>
/// <param name="StateRound">The last committed round that the client took part in, 0 for none.</param>
/// <param name="Message">The broadcast in the form for this client; null with nodes.</param>
/// <param name="Inbox">What a node mixes; else empty.</param>
/// <param name="DeadlineSeconds">Time in seconds after which the client is dropped.</param>
/// <param name="WantsModel">Whether the reply to a mixing shall carry the node's parameters.</param>
/// <param name="ReplyLength">In the phases of a secure sum, whose orders stand in place of the broadcast: bytes of the reply.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.RemoteOrder")]
internal sealed record RemoteOrder(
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
    /// <summary>What the client gets: the broadcast, or the messages of a node's neighbours.</summary>
    public IEnumerable<Payload?> Payloads => [Message?.Content, .. Inbox.Select(inbound => inbound.Message)];

    /// <summary>Whether another order repeats this one.</summary>
    public bool IsSame(RemoteOrder other) => IsAnswer(other.At, other.Work, other.Phase);

    /// <summary>Whether a reply is to this order.</summary>
    public bool IsAnswer(RoundAddress at, RemoteWork work, int phase) => At == at && Work == work && Phase == phase;
}

/// <summary>What an external client does.</summary>
internal enum RemoteWork
{
    /// <summary>Local work on the broadcast.</summary>
    Local,

    /// <summary>A node's local work before a mixing.</summary>
    Send,

    /// <summary>A node's mixing.</summary>
    Mix,

    /// <summary>Of a secure sum: shares of its secrets, sealed for its neighbours.</summary>
    Share,

    /// <summary>Of a secure sum: its masked update.</summary>
    Mask,

    /// <summary>Of a secure sum: one share of each neighbour.</summary>
    Unmask,
}

/// <summary>A broadcast in the form for one client.</summary>
/// <param name="IsStepwise">Whether the algorithm sends differences to clients in step.</param>
/// <param name="IsDelta">Whether this is the difference.</param>
/// <param name="Follows">Round of the previous broadcast, 0 for none.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.ClientBroadcast")]
internal sealed record ClientBroadcast(
    [property: Id(0)] Payload Content, [property: Id(1)] bool IsStepwise, [property: Id(2)] bool IsDelta, [property: Id(3)] int Follows)
{
    /// <summary>Chooses the form: a client that took part in the previous committed round holds its model.</summary>
    public static ClientBroadcast For(Participant who, BroadcastMessage message) =>
        message.Delta is { } delta && who.StateRound > 0 && who.StateRound == message.Follows
            ? new(delta, true, true, message.Follows)
            : new(message.Dense, message.Delta is not null, false, message.Follows);
}

/// <summary>An external client's stream.</summary>
/// <param name="Session">Its number in that silo.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.StreamAddress")]
internal sealed record StreamAddress([property: Id(0)] string Silo, [property: Id(1)] long Session);
