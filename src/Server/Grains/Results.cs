using System.Data.Common;

namespace Starling.Server.Grains;

/// <summary>The result of a client or node in a round.</summary>
/// <param name="Samples">Number of its samples n_i.</param>
/// <param name="Message">A client's upload; a node's parameters where they are wanted; else null.</param>
/// <param name="BytesUp">Encoded bytes that it sent.</param>
/// <param name="BytesDown">Encoded bytes that it received.</param>
/// <param name="Digest">Fingerprint of its state after the work; empty where it keeps none.</param>
/// <param name="Failure">Why there is no result, else null.</param>
/// <param name="Stored">The file of an external client's upload; else null.</param>
/// <param name="IsForeign">Whether the client's kernel signature is another than the server's.</param>
/// <param name="Lengths">Of a node: encoded bytes of its message to each neighbour, by phase; else null.</param>
/// <param name="ErrorNorm">Of a client with DiceSGD: length of what it is yet to feed back; else null.</param>
/// <param name="Secure">Of an external client in a secure sum: its keys, in place of an upload; else null.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.ClientResult")]
internal sealed record ClientResult(
    [property: Id(0)] RoundAddress At,
    [property: Id(1)] int Client,
    [property: Id(2)] int Samples,
    [property: Id(3)] Payload? Message,
    [property: Id(4)] long BytesUp,
    [property: Id(5)] long BytesDown,
    [property: Id(6)] byte[] Digest,
    [property: Id(7)] WorkFailure? Failure,
    [property: Id(8)] StoredReply? Stored = null,
    [property: Id(9)] bool IsForeign = false,
    [property: Id(10)] int[]? Lengths = null,
    [property: Id(11)] double? ErrorNorm = null,
    [property: Id(12)] SecureReply? Secure = null)
{
    public static ClientResult Of(ClientOrder order, WorkFailure failure) => new(order.At, order.Who.Client, 0, null, 0, 0, [], failure);
}

/// <summary>Why a client has no result.</summary>
/// <param name="Round">Of <see cref="FailureKind.Damaged"/>: the round whose state is damaged.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.WorkFailure")]
internal sealed record WorkFailure([property: Id(0)] FailureKind Kind, [property: Id(1)] string Reason, [property: Id(2)] int Round = 0)
{
    public static WorkFailure Of(Exception e) => e switch
    {
        DivergedException => new(FailureKind.Diverged, e.Message),
        StorageException { Key: { Table: Table.Commit or Table.Server or Table.Client } row } =>
            new(FailureKind.Damaged, e.Message, row.Round),
        _ when IsTransient(e) => new(FailureKind.Interrupted, e.Message),
        StarlingException => new(FailureKind.Failed, e.Message),
        DbException => new(FailureKind.Failed, $"The database refuses what the experiment asks of it: {e.Message}"),
        _ => new(FailureKind.Failed, $"Internal error, please report it: {e}"),
    };

    /// <summary>
    /// Whether a retry may succeed: storage or a silo is unavailable, a silo has yet to be restarted with another program or a newer
    /// version, or a later attempt at the round has started.
    /// </summary>
    /// <remarks>Orleans' runtime throws InvalidOperationException at a grain that still works after its activation has ended.</remarks>
    public static bool IsTransient(Exception e) =>
        StorageException.IsUnavailable(e)
        || e is OrleansException or OperationCanceledException or OtherProgramException or NewerVersionException
            or InvalidOperationException { Source: "Orleans.Runtime" };
}

/// <summary>Kinds of failures, by their consequence.</summary>
public enum FailureKind
{
    /// <summary>The client is left out of the round.</summary>
    Dropped,

    /// <summary>Storage or a silo is unavailable: the round is retried later.</summary>
    Interrupted,

    /// <summary>A stored state is damaged: the round that led to it is run again.</summary>
    Damaged,

    /// <summary>A loss or parameter is not finite: the experiment ends.</summary>
    Diverged,

    /// <summary>A fault of the server: the experiment ends.</summary>
    Failed,
}

/// <summary>The result of a block.</summary>
/// <param name="Sum">The sum over the block's uploads; null with nodes, or where there is none.</param>
/// <param name="Results">Who took part, ascending; uploads are not repeated, nodes' parameters are there where they were wanted.</param>
/// <param name="Failures">Who did not.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.BlockResult")]
internal sealed record BlockResult(
    [property: Id(0)] RoundAddress At,
    [property: Id(1)] int Block,
    [property: Id(2)] PartialSum? Sum,
    [property: Id(3)] ClientResult[] Results,
    [property: Id(4)] ClientResult[] Failures);

/// <summary>An external client whose answer a round waits for.</summary>
/// <param name="Until">Its deadline, after which the round continues without it.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.AwaitedClient")]
internal sealed record AwaitedClient(
    [property: Id(0)] int Client, [property: Id(1)] Presence Presence, [property: Id(2)] DateTimeOffset Until);

/// <summary>The connection state of an external client.</summary>
internal enum Presence
{
    /// <summary>It has not joined since the silo knows of it.</summary>
    Missing,

    /// <summary>It was connected and has disconnected.</summary>
    Away,

    /// <summary>It is connected and has its order.</summary>
    Working,
}

/// <summary>The reply of an external client to an order.</summary>
/// <param name="Samples">Number of the client's samples n_i.</param>
/// <param name="Message">The file of its message; null where there is none.</param>
/// <param name="Digest">Fingerprint of its state, as the client reports it.</param>
/// <param name="IsForeign">Whether its kernel signature is another than the server's.</param>
/// <param name="Failure">Why there is no reply, else null.</param>
/// <param name="Secure">In a secure sum: what the reply says beside its file; else null.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.RemoteReply")]
internal sealed record RemoteReply(
    [property: Id(0)] RoundAddress At,
    [property: Id(1)] RemoteWork Work,
    [property: Id(2)] int Phase,
    [property: Id(3)] int Samples,
    [property: Id(4)] StoredReply? Message,
    [property: Id(5)] byte[] Digest,
    [property: Id(6)] bool IsForeign,
    [property: Id(7)] string? Failure,
    [property: Id(8)] SecureReply? Secure = null)
{
    public static RemoteReply Failed(RemoteOrder order, string reason) =>
        new(order.At, order.Work, order.Phase, 0, null, [], false, reason);
}

/// <summary>A reply's message in a file of a silo.</summary>
/// <param name="Length">Length of the message in bytes.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SpooledMessage")]
internal sealed record StoredReply([property: Id(0)] string Silo, [property: Id(1)] ReplyKey Key, [property: Id(2)] int Length)
{
    /// <summary>Reads the message, from whichever silo it is on.</summary>
    /// <exception cref="CodecException">It is not there any more.</exception>
    public async Task<Payload> Read(IGrainFactory grains, Parcels parcels)
    {
        var content = await grains.GetGrain<IGatewayGrain>(Silo).Read(this);
        await parcels.Open(content);
        return content;
    }
}

/// <summary>The address of a reply's file.</summary>
[GenerateSerializer]
[Immutable]
[Alias("starling.SpoolKey")]
internal sealed record ReplyKey(
    [property: Id(0)] string Experiment,
    [property: Id(1)] int Client,
    [property: Id(2)] int Round,
    [property: Id(3)] RemoteWork Work,
    [property: Id(4)] int Phase);
