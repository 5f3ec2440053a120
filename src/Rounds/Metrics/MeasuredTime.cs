namespace Starling.Rounds.Metrics;

/// <summary>The real time that a client has spent between two aggregations.</summary>
/// <param name="Busy">The nanoseconds in which it had an order. 0 for the nodes of a decentralised run.</param>
/// <param name="Compute">The nanoseconds that it has reported for computing its update, or null.</param>
internal sealed record MeasuredTime(int Client, long Busy, long? Compute)
{
    /// <summary>Stands for a time that was not measured, in events.npz and in an <see cref="Arrival"/>.</summary>
    public const long Unknown = -1;
}
