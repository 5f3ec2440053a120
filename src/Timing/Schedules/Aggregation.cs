namespace Starling.Timing.Schedules;

/// <summary>
/// Updates that the server adds up at one instant, and what happened since the aggregation before. It makes the next version.
/// </summary>
/// <param name="Version">The version of the model that it changes; it is round <paramref name="Version"/> + 1.</param>
/// <param name="Updates">What is added up, ascending by client; may be empty: the round counts, and the model stays.</param>
public sealed record Aggregation(int Version, Arrival[] Updates)
{
    /// <summary>Nanoseconds since the start; null where a recorded schedule has no times.</summary>
    public long? Time { get; init; }

    /// <summary>The client whose arrival closed it; null after an instant, a loss or where nobody was left.</summary>
    public int? CriticalClient { get; init; }

    /// <summary>Dispatches with this version that were under way at its close; null where a recorded schedule does not say.</summary>
    public int? Late { get; init; }

    /// <summary>Dispatches lost since the aggregation before, likewise.</summary>
    public int? Lost { get; init; }

    /// <summary>Share of the time since the aggregation before in which clients in use were idle; null where there was none.</summary>
    public double? IdleShare { get; init; }

    /// <summary>Bytes of messages to clients whose work was in vain, likewise.</summary>
    public long? WastedDown { get; init; }

    /// <summary>Bytes of updates that were on their way in vain, likewise.</summary>
    public long? WastedUp { get; init; }

    /// <summary>Bytes that each client sent to others and received from them, where there is no server; else null.</summary>
    internal (long[] Sent, long[] Received)? Exchanged { get; init; }

    /// <summary>How its secure sum went; null where updates were sent as they are.</summary>
    internal SecureCourse? Course { get; init; }
}

/// <summary>An update that arrived. Instants are nanoseconds since the start, 0 where a recorded schedule has none.</summary>
/// <param name="Client">Client, 0-based.</param>
/// <param name="Version">The version of the model that it worked on.</param>
/// <param name="Dispatched">When the server sent the model.</param>
/// <param name="Received">When the client had it and began to work; 0 where a recorded schedule does not say.</param>
/// <param name="Trained">When the work was done.</param>
/// <param name="Arrived">When the update was there.</param>
/// <param name="BytesUp">Length of the update.</param>
public readonly record struct Arrival(int Client, int Version, long Dispatched, long Received, long Trained, long Arrived, long BytesUp);
