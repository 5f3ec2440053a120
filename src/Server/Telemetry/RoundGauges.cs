namespace Starling.Server.Telemetry;

/// <summary>Round, loss and accuracy of the experiments that last ran on this server.</summary>
internal sealed class RoundGauges : IDisposable
{
    // OpenTelemetry never drops a time series, and keeps at most 2000 per gauge. Recreate the gauges before that.
    private const int MaxNamed = 1000;

    private readonly Instruments _instruments;
    private readonly Lock _gate = new();
    private readonly HashSet<string> _named = [];
    private Meter _meter;

    public RoundGauges(Instruments instruments)
    {
        _instruments = instruments;
        _meter = Add();
    }

    public void Dispose() => _meter.Dispose();

    private Meter Add()
    {
        var like = _instruments.Meter;
        var meter = new Meter(new MeterOptions(like.Name) { Tags = like.Tags, Scope = like.Scope });
        Add(meter, "starling.round", "The last committed round, by experiment.", round => round.Round);
        foreach (var column in RoundRecord.Columns.Where(column => column.IsEvaluated))
        {
            var name = $"starling.{column.Name.Replace('_', '.')}";
            Add(meter, name, $"{column.Summary}, by experiment.", round => (double?)column.Of(round));
        }

        return meter;
    }

    private void Add(Meter meter, string name, string description, Func<RoundRecord, double?> value) =>
        meter.CreateObservableGauge(name, () => Measure(value), null, description);

    private Measurement<double>[] Measure(Func<RoundRecord, double?> value)
    {
        var last = _instruments.Last.All();
        lock (_gate)
        {
            var before = _named.Count;
            _named.UnionWith(last.Select(entry => entry.Experiment));
            // Renew once, and not during a collection.
            if (before <= MaxNamed && _named.Count > MaxNamed)
                ThreadPool.QueueUserWorkItem(_ => Renew());
        }

        return
        [
            .. from entry in last
               let now = value(entry.Round)
               where now is not null
               select new Measurement<double>(now.Value, new KeyValuePair<string, object?>("experiment", entry.Experiment)),
        ];
    }

    private void Renew()
    {
        // Dispose of the old gauges first, or OpenTelemetry would treat the new ones as duplicates.
        _meter.Dispose();
        _meter = Add();
        lock (_gate)
            _named.Clear();
    }
}
