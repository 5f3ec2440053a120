namespace Starling.Server.Messaging;

/// <summary>The result of a client or node in a round.</summary>
/// <param name="Samples">Number of its samples n_i.</param>
/// <param name="Message">A client's upload, or a node's parameters if they were requested; otherwise null.</param>
/// <param name="BytesUp">Encoded bytes that it sent.</param>
/// <param name="BytesDown">Encoded bytes that it received.</param>
/// <param name="Digest">Fingerprint of its state after the work. Empty if it is stateless.</param>
/// <param name="Failure">The reason why there is no result; otherwise null.</param>
/// <param name="Stored">The file of an external client's upload; else null.</param>
/// <param name="IsForeign">Whether the client's kernel signature differs from the server's.</param>
/// <param name="Lengths">For a node, the encoded size in bytes of its message to each neighbour, by phase; otherwise null.</param>
/// <param name="Secure">For an external client in secure aggregation, its keys, which replace the upload; otherwise null.</param>
/// <param name="Reports">The values that its local training reported, or null if there are none.</param>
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
    [property: Id(12)] SecureReply? Secure = null,
    [property: Id(13)] NamedReport[]? Reports = null)
{
    /// <summary>The address of the silo that holds the new state, if that has not been stored; otherwise null.</summary>
    [Id(14)]
    public string? Holder { get; init; }

    /// <inheritdoc cref="RoundReply.Gradients"/>
    [Id(15)]
    public long Gradients { get; init; }

    /// <inheritdoc cref="RoundReply.Logged"/>
    [Id(16)]
    public LoggedMean[]? Logged { get; init; }

    public static ClientResult From(RoundAddress at, ClientUpdate update)
    {
        var (client, up, down, digest, _) = update.Reply;
        return new(at, client, update.Samples, new(update.Message), up, down, digest, null)
        {
            Reports = update.Reply.Reports?.Select(report => new NamedReport(report.Key, [.. report.Value.Numbers], report.Value.IsRow))
                .ToArray(),
            Gradients = update.Reply.Gradients,
            Logged = LoggedMean.ConvertAll(update.Reply.Logged),
        };
    }

    public static ClientResult Failed(ClientRequest order, WorkFailure failure) =>
        new(order.At, order.Who.Client, 0, null, 0, 0, [], failure);

    public RoundReply ToReply() => new(Client, BytesUp, BytesDown, Digest, Lengths)
    {
        Reports = Reports?.ToDictionary(report => report.Name, report => new ClientReport([.. report.Numbers], report.IsRow)),
        HasOtherKernels = IsForeign,
        Samples = Samples,
        Gradients = Gradients,
        Logged = Logged?.Select(mean => new LoggedValue(mean.Name, mean.Value, mean.Place)).ToArray(),
    };
}

/// <summary>A <see cref="ClientReport"/> with its name.</summary>
[GenerateSerializer]
[Immutable]
[Alias("starling.NamedReport")]
internal sealed record NamedReport([property: Id(0)] string Name, [property: Id(1)] double[] Numbers, [property: Id(2)] bool IsRow);

/// <summary>A <see cref="LoggedValue"/> as it is sent between silos.</summary>
[GenerateSerializer]
[Immutable]
[Alias("starling.LoggedMean")]
internal sealed record LoggedMean([property: Id(0)] string Name, [property: Id(1)] double Value, [property: Id(2)] string Place)
{
    public static LoggedMean[]? ConvertAll(LoggedValue[]? values) =>
        values?.Select(value => new LoggedMean(value.Name, value.Value, value.Place)).ToArray();
}

/// <summary>The result of a block.</summary>
/// <param name="Sum">The sum of the block's uploads. Null in a decentralised experiment or if there are no uploads.</param>
/// <param name="Results">
/// The results of the participants, in ascending order. They omit uploads, but include the parameters of nodes if requested.
/// </param>
/// <param name="Failures">The participants that failed.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.BlockResult")]
internal sealed record BlockResult(
    [property: Id(0)] RoundAddress At,
    [property: Id(1)] int Block,
    [property: Id(2)] PartialSum? Sum,
    [property: Id(3)] ClientResult[] Results,
    [property: Id(4)] ClientResult[] Failures);

/// <summary>An external client whose reply a round is waiting for.</summary>
/// <param name="Until">Its deadline, after which the round continues without it.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.AwaitedClient")]
internal sealed record AwaitedClient(
    [property: Id(0)] int Client, [property: Id(1)] Presence Presence, [property: Id(2)] DateTimeOffset Until);

/// <summary>The connection state of an external client.</summary>
internal enum Presence
{
    /// <summary>It has not joined, or has disconnected.</summary>
    Away,

    /// <summary>It is connected and has received its request.</summary>
    Working,
}

/// <summary>The reply of an external client to a request.</summary>
/// <param name="Samples">Number of the client's samples n_i.</param>
/// <param name="Message">The file that contains its message, or null if there is none.</param>
/// <param name="Digest">Fingerprint of its state, as the client reports it.</param>
/// <param name="IsForeign">Whether its kernel signature differs from the server's.</param>
/// <param name="Failure">The reason why there is no reply; otherwise null.</param>
/// <param name="Secure">In secure aggregation, the parts of the reply that are not in its file; otherwise null.</param>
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
    /// <summary>The failure of a request that was not answered before the next one.</summary>
    public const string Replaced = "A newer request has replaced this one.";

    /// <summary>The start of the failure of a connected client that missed its deadline. Commits store it, so it must not change.</summary>
    public const string Late = "It did not answer within";

    /// <summary>The end of the failure of a client whose training diverged.</summary>
    public const string Diverged = " Its training diverged.";

    /// <summary>The encoded TrainingStatistics, or a SiteEvaluation with valid counts, or null. It is never stored.</summary>
    [Id(10)]
    public byte[]? Summary { get; init; }

    /// <summary>The validated result of an evaluation, or null.</summary>
    [Id(9)]
    public SiteResult? Evaluation { get; init; }

    public static bool IsLateness(string failure) => failure.StartsWith(Late, StringComparison.Ordinal);

    public static bool IsDivergence(string failure) => failure.EndsWith(Diverged, StringComparison.Ordinal);

    public static RemoteReply Failed(RemoteRequest order, string reason) =>
        new(order.At, order.Work, order.Phase, 0, null, [], false, reason);
}

/// <summary>The message of a reply, stored in a file on a silo.</summary>
/// <param name="Length">Length of the message in bytes.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SpooledMessage")]
internal sealed record StoredReply([property: Id(0)] string Silo, [property: Id(1)] ReplyKey Key, [property: Id(2)] int Length)
{
    /// <summary>Reads the message, from whichever silo it is on.</summary>
    /// <exception cref="CodecException">The file no longer exists.</exception>
    public async Task<Payload> Read(IGrainFactory grains, Transfers transfers)
    {
        var content = await grains.GetGrain<IGatewayGrain>(Silo).Read(this);
        await transfers.Open(content);
        return content;
    }

    /// <summary>Reads the message for a synchronous round. If it is lost, the round restarts and the client is asked again.</summary>
    /// <exception cref="OrleansException">The file or its silo no longer exists.</exception>
    public async Task<Payload> ReadOrRepeat(IGrainFactory grains, Transfers transfers)
    {
        try
        {
            return await Read(grains, transfers);
        }
        catch (Exception e) when (e is CodecException or TimeoutException)
        {
            throw new OrleansException($"The reply of client {Key.Client} was lost on its silo; the round will restart.", e);
        }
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
