namespace Starling.Server.Telemetry;

/// <summary>Metrics of a server. Names follow OpenTelemetry; <c>/metrics</c> shows them in the format of Prometheus.</summary>
internal sealed class Instruments
{
    public const string MeterName = "Starling.Server";

    // Rounds take from milliseconds, with a small model on one machine, to minutes, with external clients.
    private static readonly InstrumentAdvice<double> _roundBuckets = new()
    {
        HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800],
    };

    private const string Bytes = "By";
    private static int _instances;

    private readonly Counter<long> _rounds;
    private readonly Counter<long> _bytesUp;
    private readonly Counter<long> _bytesDown;
    private readonly Counter<long> _dropped;
    private readonly Counter<long> _rejections;
    private readonly Counter<long> _losses;
    private readonly Histogram<double> _roundSeconds;

    public Instruments(IMeterFactory meters)
    {
        // The tag distinguishes the servers of one process: OpenTelemetry merges instruments of the same name on equal meters.
        Meter = meters.Create(new MeterOptions(MeterName) { Tags = [new("starling.instance", Interlocked.Increment(ref _instances))] });
        _rounds = Meter.CreateCounter<long>("starling.rounds", null, "Committed rounds.");
        _bytesUp = Meter.CreateCounter<long>("starling.upload", Bytes, "Encoded bytes sent in committed rounds.");
        _bytesDown = Meter.CreateCounter<long>("starling.download", Bytes, "Encoded bytes received in committed rounds.");
        _dropped = Meter.CreateCounter<long>("starling.dropped", null, "Clients dropped from a round.");
        _rejections = Meter.CreateCounter<long>("starling.rejections", null, "Rejected requests and messages, by reason.");
        _losses = Meter.CreateCounter<long>("starling.silo_losses", null, "Times that an experiment lost its silo in a crash.");
        _roundSeconds = Meter.CreateHistogram<double>(
            "starling.round.duration", "s", "Duration of a round, by phase: work or evaluation.", null, _roundBuckets);
    }

    /// <summary>The meter, for instruments that other parts of the server add.</summary>
    public Meter Meter { get; }

    public void CountLoss() => _losses.Add(1);

    public void Rejected(string reason) => _rejections.Add(1, new KeyValuePair<string, object?>("reason", reason));

    /// <summary>The last rounds that were committed here, by experiment.</summary>
    public LastRounds Last { get; } = new();

    public void Committed(string experiment, Commit commit)
    {
        var record = commit.Record;
        Last.Add(experiment, record, HasSiteResults(commit));
        _rounds.Add(1);
        _bytesUp.Add(record.BytesUp);
        _bytesDown.Add(record.BytesDown);
        _dropped.Add(commit.Dropped.Count);
        _roundSeconds.Record(record.WallSeconds, new KeyValuePair<string, object?>("phase", "work"));
        _roundSeconds.Record(record.EvaluationSeconds, new KeyValuePair<string, object?>("phase", "evaluation"));
    }

    // The means of external clients become the test metrics, unless the server has test samples. Then they are in site_ columns.
    private static bool HasSiteResults(Commit commit) =>
        commit.Evaluations?.Any(result => result.Metrics.Length > 0) == true
        && commit.Record.Extra?.Keys.Any(column => column.StartsWith("site_", StringComparison.Ordinal)) != true;
}

/// <summary>The last round of each of the 100 experiments that last committed one on this server.</summary>
internal sealed class LastRounds
{
    // Limits the number of time series.
    private const int MaxExperiments = 100;

    private readonly Lock _gate = new();
    private readonly LinkedList<(string Experiment, RoundRecord Round, bool HasSiteResults)> _rounds = [];

    /// <summary>Most recent first.</summary>
    public (string Experiment, RoundRecord Round)[] All()
    {
        lock (_gate)
            return [.. _rounds.Select(entry => (entry.Experiment, entry.Round))];
    }

    /// <summary>Lists the experiments whose test metrics do not come from external clients.</summary>
    public string[] ListWithoutSiteResults()
    {
        lock (_gate)
            return [.. _rounds.Where(entry => !entry.HasSiteResults).Select(entry => entry.Experiment)];
    }

    /// <summary>Forgets an experiment that was deleted.</summary>
    public void Remove(string experiment)
    {
        lock (_gate)
            _rounds.Remove(_rounds.FirstOrDefault(entry => entry.Experiment == experiment));
    }

    /// <summary>Records a round. Values that were not evaluated are kept.</summary>
    /// <param name="hasSiteResults">Whether its test metrics come from external clients.</param>
    public void Add(string experiment, RoundRecord round, bool hasSiteResults = false)
    {
        lock (_gate)
        {
            var before = _rounds.FirstOrDefault(entry => entry.Experiment == experiment);
            if (_rounds.Remove(before))
            {
                var now = round;
                round = RoundRecord.Of(column => column.Of(now) ?? column.Of(before.Round));
            }

            _rounds.AddFirst((experiment, round, hasSiteResults || before.HasSiteResults));
            if (_rounds.Count > MaxExperiments)
                _rounds.RemoveLast();
        }
    }
}
