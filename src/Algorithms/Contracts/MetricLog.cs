namespace Starling.Algorithms.Contracts;

/// <summary>The mean of the values that were logged under a name.</summary>
/// <param name="Name">The name of its column.</param>
/// <param name="Value">The mean.</param>
/// <param name="Place">The file and line that first logged it.</param>
internal sealed record LoggedValue(string Name, double Value, string Place);

/// <summary>Averages the values that a plug-in logs, in the order of their arrival. Not thread-safe.</summary>
internal sealed class MetricLog
{
    private OrderedDictionary<string, (double Sum, long Count, string Place)>? _totals;

    /// <summary>The log of the client or server for which this thread is working. It is null in trials and evaluations.</summary>
    [field: ThreadStatic]
    public static MetricLog? Current { get; private set; }

    /// <summary>The <see cref="UploadMetrics"/> that the engine adds to this log.</summary>
    public string[] Requested { get; init; } = [];

    /// <summary>Makes this the <see cref="Current"/> log until the result is disposed.</summary>
    public Scope Collect()
    {
        var scope = new Scope(Current);
        Current = this;
        return scope;
    }

    public void Add(LoggedValue logged)
    {
        if (logged.Place != UploadMetrics.Key && Requested.Contains(logged.Name))
            throw new StarlingException($"{logged.Place}: the logged name '{logged.Name}' is in {UploadMetrics.Key}; use another one.");
        _totals ??= [];
        var (sum, count, place) = _totals.GetValueOrDefault(logged.Name, (0, 0, logged.Place));
        _totals[logged.Name] = (sum + logged.Value, count + 1, place);
    }

    /// <summary>Returns the mean of each name, or null if nothing was logged.</summary>
    public LoggedValue[]? ComputeMeans() =>
        _totals?.Select(total => new LoggedValue(total.Key, total.Value.Sum / total.Value.Count, total.Value.Place)).ToArray();

    internal readonly struct Scope(MetricLog? outer) : IDisposable
    {
        public void Dispose() => Current = outer;
    }
}
