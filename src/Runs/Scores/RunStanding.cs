namespace Starling.Runs.Scores;

/// <summary>The measure of a single run and its latest metrics, round by round. Progress lines, summaries and reports show them.</summary>
/// <param name="planned">The measure that the set-up suggests, or null if it is unknown.</param>
/// <param name="hasPersonalPart">Whether the global model has a part that only the clients train.</param>
internal sealed class RunStanding(Measure? planned, bool hasPersonalPart)
{
    private static readonly string[] _standard = [.. RoundRecord.Columns.Where(column => column.IsEvaluated).Select(column => column.Name)];

    private readonly Measure? _planned = planned;
    private readonly List<RoundRecord> _evaluated = [];
    private readonly Dictionary<string, double> _latest = [];
    private readonly List<double> _curve = [];
    private RoundRecord? _tested;

    /// <summary>The measure of the models that are used, or null.</summary>
    public Measure? Measure { get; private set; } = planned;

    /// <summary>The values of the measure so far.</summary>
    public IReadOnlyList<double> Curve => _curve;

    /// <summary>Whether external clients have reported the metrics of their own models, which then stand for the test metrics.</summary>
    public bool ScoresSiteModels { get; private set; }

    /// <summary>Whether the global model has an untrained part, so that only the clients' own models are shown.</summary>
    public bool OmitsGlobalModel => ScoresSiteModels || (hasPersonalPart && Measure is { IsPersonal: true });

    /// <summary>Whether the measure scores other models than the global one.</summary>
    public bool ScoresOwnModels => ScoresSiteModels || Measure?.Declaration.Model is ScoredModel.Nodes or ScoredModel.Personal;

    public bool HasNodes => _latest.ContainsKey(Measure.ConsensusDistance);

    public string GlobalModelName => HasNodes ? "averaged model" : "global model";

    /// <summary>The latest values of <c>evaluation.metrics</c>, of the balanced accuracy and of what a plug-in has logged.</summary>
    private IEnumerable<Measure> Requested => Measure.SelectRequested([.. _tested?.Extra?.Keys ?? []]);

    public static RunStanding From(Measure? planned, bool hasPersonalPart, IEnumerable<RoundRecord> records)
    {
        var standing = new RunStanding(planned, hasPersonalPart);
        foreach (var record in records)
            standing.Add(record);
        return standing;
    }

    public static bool IsEvaluated(RoundRecord record) => _standard.Any(column => RunColumns.ReadValue(record, column) is not null);

    /// <summary>Adds a finished round. A metric that it lacks keeps its last value.</summary>
    public void Add(RoundRecord record)
    {
        var known = _latest.Count;
        var isEvaluated = false;
        foreach (var column in _standard.Concat(record.Extra?.Keys.Where(MetricColumns.IsEvaluation) ?? []))
        {
            if (RunColumns.ReadValue(record, column) is not { } value)
                continue;
            _latest[column] = value;
            isEvaluated = true;
            if (_standard.Contains(column) && MetricColumns.Find(column).Samples == ScoredSamples.Test)
                _tested = record;
        }

        if (!isEvaluated)
            return;
        _evaluated.Add(record);
        if (_latest.Count > known)
            ChooseMeasure();
        else if (Measure is not null && Read(record, Measure) is { } score)
            _curve.Add(score);
    }

    /// <summary>Returns the column of metrics.csv that has a metric of the models that are used.</summary>
    public string FindColumn(Measure metric) =>
        ScoresSiteModels && SiteColumns.NamePersonalColumn(metric.Column) is var own && _latest.ContainsKey(own) ? own : metric.Column;

    public double? Read(RoundRecord record, Measure metric) => RunColumns.ReadValue(record, FindColumn(metric));

    public double? FindLast(string column) => _latest.TryGetValue(column, out var value) ? value : null;

    public double? FindLast(Measure metric) => FindLast(FindColumn(metric));

    /// <summary>Returns the best value of a column. If external clients measure it, rounds that lack one of them do not count.</summary>
    public double? FindBest(Measure metric, string? column = null)
    {
        column ??= FindColumn(metric);
        var measured = _evaluated.FindAll(record => RunColumns.ReadValue(record, column) is not null);
        var comparable = metric.IsOnTrainingData ? [.. measured] : SiteRounds.SelectComplete(measured);
        return comparable.Length == 0 ? null : metric.Best(comparable.Select(record => RunColumns.ReadValue(record, column)!.Value));
    }

    /// <summary>Returns the other metrics of the clients' or nodes' own models.</summary>
    public IEnumerable<(Measure Measure, double Value)> ListOfOwnModels()
    {
        var requested = Requested.Select(metric => metric.IsOfNodes ? metric : metric.OfNodes).OfType<Measure>();
        var metrics = ScoresSiteModels
            ? SiteColumns.ListPersonalMetrics(_tested)
            : ListLatest([Measure.PersonalAccuracy, Measure.NodeAccuracy, .. HasNodes ? requested : []]);
        return metrics.Where(metric => metric.Measure != Measure);
    }

    /// <summary>Returns the global model's accuracy, if that is not the measure.</summary>
    public IEnumerable<(Measure Measure, double Value)> ListGlobalAccuracy() =>
        ListLatest(Measure.All.Where(metric => metric.IsPlainAccuracy && metric != Measure));

    /// <summary>Returns the requested metrics of the global model, except the measure.</summary>
    public IEnumerable<(Measure Measure, double Value)> ListRequested() =>
        ListLatest(Requested.Where(metric => metric != Measure && !(HasNodes && metric.IsOfNodes)));

    /// <summary>Returns the metrics of a Python task or of external clients, such as <c>dice</c>, sorted by name.</summary>
    public IEnumerable<(string Name, double Value)> ListTaskMetrics() =>
        from column in _latest.Keys.Except(_standard).Order(StringComparer.Ordinal)
        let name = ColumnNames.NameMetric(column)
        where name != column
        select (name, _latest[column]);

    private IEnumerable<(Measure Measure, double Value)> ListLatest(IEnumerable<Measure> metrics) =>
        metrics.Distinct().Where(metric => _latest.ContainsKey(metric.Column)).Select(metric => (metric, _latest[metric.Column]));

    // External clients decide which columns a run has.
    private void ChooseMeasure()
    {
        ScoresSiteModels = SiteColumns.ListPersonalMetrics(_evaluated[^1]).Any() || ScoresSiteModels;
        Measure = _planned is not null && _latest.ContainsKey(_planned.Column)
            ? _planned
            : ScoredMeasure.Choose([new RunMetrics([.. _latest.Keys])]) ?? _planned;
        _curve.Clear();
        if (Measure is { } measure)
            _curve.AddRange(_evaluated.Select(record => Read(record, measure)).OfType<double>());
    }
}
