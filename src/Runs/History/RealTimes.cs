namespace Starling.Runs.History;

/// <summary>The times that a server has measured in a run with external clients, in nanoseconds.</summary>
/// <param name="rounds">The clients' times in each round.</param>
/// <param name="aggregations">The updates of each round. Empty in a decentralised run.</param>
internal sealed class RealTimes(IReadOnlyList<MeasuredTime[]> rounds, IReadOnlyList<Aggregation> aggregations)
{
    private readonly ILookup<int, MeasuredTime> _byClient = rounds.SelectMany(times => times).ToLookup(time => time.Client);

    /// <summary>Returns a client's total time with an order, or null if it never had one.</summary>
    public long? SumBusy(int client) => _byClient.Contains(client) ? _byClient[client].Sum(time => time.Busy) : null;

    /// <summary>Returns a client's total computation time, or null if it has reported none.</summary>
    public long? SumCompute(int client) => _byClient[client].Sum(time => time.Compute) is > 0 and var sum ? sum : null;

    /// <summary>Returns each update with its computation time, in the order of events.npz.</summary>
    public IEnumerable<(Arrival Update, long? Compute)> ListUpdates() =>
        from aggregation in aggregations
        let computed = rounds[aggregation.Version].ToDictionary(time => time.Client, time => time.Compute)
        from update in aggregation.Updates
        select (update, computed.GetValueOrDefault(update.Client));

    public Timeline? CreateTimeline() => aggregations.Count == 0 ? null : Timeline.FromMeasurements(aggregations, ListUpdates());
}
