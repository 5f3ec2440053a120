namespace Starling.Runs.Timelines;

/// <summary>What clients do in the first rounds of a run, in simulated or real time.</summary>
/// <param name="Aggregations">The rounds, each with its updates.</param>
internal sealed record Timeline(IReadOnlyList<Aggregation> Aggregations)
{
    // A browser opens so many without waiting.
    private const int MostUpdates = 10_000;

    /// <summary>Whether the times were measured. Only the start and the end of each dispatch are then known.</summary>
    public bool IsReal => ComputeTimes is not null;

    private Dictionary<Arrival, long?>? ComputeTimes { get; init; }

    /// <summary>Returns the timeline of a run with external clients, without the updates whose times are unknown.</summary>
    /// <param name="updates">The updates of all aggregations, in order, each with its computation time in nanoseconds.</param>
    public static Timeline FromMeasurements(IEnumerable<Aggregation> aggregations, IEnumerable<(Arrival Update, long? Compute)> updates)
    {
        List<Aggregation> first = [];
        var count = 0;
        foreach (var aggregation in aggregations.TakeWhile(_ => count < MostUpdates))
        {
            first.Add(aggregation with { Updates = Array.FindAll(aggregation.Updates, update => update.Arrived != MeasuredTime.Unknown) });
            count += aggregation.Updates.Length;
        }

        return new(first) { ComputeTimes = updates.Take(count).ToDictionary() };
    }

    /// <summary>Returns the nanoseconds that an external client has reported for an update, or null.</summary>
    public long? FindCompute(Arrival update) => ComputeTimes?.GetValueOrDefault(update);

    /// <summary>Runs the schedule of an experiment for its first rounds; null without a server or without simulated time.</summary>
    /// <param name="rounds">Rounds that the run had.</param>
    /// <param name="selected">Returns the participants of a round of a run, or null if nothing was trained.</param>
    public static Timeline? Create(RunSetup setup, int rounds, Func<int, int[]>? selected = null)
    {
        if (setup.Time is null or { IsReal: true } || setup.IsGossip)
            return null;
        var schedule = new DrySchedule(setup, DryRun.Measure(setup), selected is null ? null : setup.Time.NewSchedule(selected));
        var (aggregations, updates) = (new List<Aggregation>(), 0);
        while (aggregations.Count < rounds && updates < MostUpdates)
        {
            aggregations.Add(schedule.Next());
            updates += aggregations[^1].Updates.Length;
        }

        return aggregations.All(aggregation => aggregation.Time is not null) ? new(aggregations) : null;
    }

    /// <summary>What a client did between two instants for an update.</summary>
    public IEnumerable<Activity> ListActivities(Arrival update)
    {
        if (IsReal)
            return [new("dispatch", update.Dispatched, update.Arrived)];
        var received = Math.Max(update.Dispatched, update.Received);
        Activity[] activities =
        [
            new("download", update.Dispatched, received),
            new("work", received, update.Trained),
            new("upload", update.Trained, update.Arrived),
        ];
        return activities.Where(activity => activity.To > activity.From);
    }
}

/// <summary>Something that takes time.</summary>
/// <param name="Name">download, work or upload; in real time, dispatch.</param>
/// <param name="From">Nanoseconds since the start.</param>
/// <param name="To">Nanoseconds since the start.</param>
internal readonly record struct Activity(string Name, long From, long To);
