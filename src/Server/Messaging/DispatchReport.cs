namespace Starling.Server.Messaging;

/// <summary>What has just happened to an order for training.</summary>
internal enum DispatchEvent
{
    /// <summary>The order is about to be written to the client's stream.</summary>
    Delivered,

    /// <summary>The client has requested the broadcast.</summary>
    Downloading,

    /// <summary>Its reply has been accepted.</summary>
    Replied,

    /// <summary>It has reported an error, or its reply was invalid.</summary>
    Failed,

    /// <summary>A device of a test bed is still loading its samples, and cannot take an order yet.</summary>
    Preparing,
}

/// <summary>A gateway's report of a <see cref="DispatchEvent"/>.</summary>
/// <param name="Round">The round of the order, 1-based.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.DispatchReport")]
internal sealed record DispatchReport([property: Id(0)] int Client, [property: Id(1)] int Round, [property: Id(2)] DispatchEvent Event)
{
    /// <summary>For a download, the length of the broadcast.</summary>
    [Id(3)]
    public long Bytes { get; init; }

    /// <summary>For a reply, the nanoseconds from the delivery of the order to its last byte.</summary>
    [Id(4)]
    public long? Duration { get; init; }

    /// <summary>For a reply, the nanoseconds that the client has computed, or null if it sent no plausible value.</summary>
    [Id(5)]
    public long? Compute { get; init; }
}
