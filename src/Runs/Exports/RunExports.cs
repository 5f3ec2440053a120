namespace Starling.Runs.Exports;

/// <summary>
/// A run's rounds in the formats of other tools, where <c>output.tensorboard</c> and <c>output.mlflow</c> of its experiment ask for them.
/// They are written anew from metrics.csv whenever a run begins, is resumed or was fetched, so that nothing of a killed process remains.
/// </summary>
internal sealed class RunExports : IDisposable
{
    private static readonly RoundColumn[] Numbers =
        [.. RoundRecord.Columns.Where(column => column.Unit != Unit.Text && column.Property != nameof(RoundRecord.Round))];

    private readonly EventFile? _events;
    private readonly MlflowRun? _mlflow;
    private DateTimeOffset _time;

    /// <param name="folder">A run directory whose metrics.csv has just been written.</param>
    public RunExports(RunFolder folder)
    {
        (string, string)[] settings = [.. Configuration.Of(File.ReadAllText(folder.Experiment))];
        var (events, mlflow) = (settings.Contains(("output.tensorboard", "true")), settings.Contains(("output.mlflow", "true")));
        if (!events && !mlflow)
            return;
        var records = MetricsCsv.Read(folder.Metrics);
        // As if the rounds so far had ended now, without an interruption: nothing else says when they were.
        _time = File.GetLastWriteTimeUtc(folder.Metrics).AddSeconds(-records.Sum(Seconds));
        _events = events ? new EventFile(folder.In("events.out.tfevents.starling"), _time) : null;
        _mlflow = mlflow ? new MlflowRun(folder, settings, _time) : null;
        Append(records);
    }

    /// <summary>Adds rounds; other processes see them at once.</summary>
    public void Append(params IReadOnlyList<RoundRecord> records)
    {
        if (_events is null && _mlflow is null)
            return;
        foreach (var record in records)
        {
            _time = _time.AddSeconds(Seconds(record));
            (string, double)[] values = [.. Values(record)];
            _events?.Append(_time, record.Round, values);
            _mlflow?.Append(_time, record.Round, values);
        }

        _events?.Flush();
        _mlflow?.Flush();
    }

    /// <summary>Closes the files; MLflow is told how the run ended.</summary>
    public void Dispose()
    {
        _events?.Dispose();
        _mlflow?.End(_time);
    }

    private static double Seconds(RoundRecord record) => record.WallSeconds + record.EvaluationSeconds;

    // In the order of metrics.csv.
    private static IEnumerable<(string Name, double Value)> Values(RoundRecord record) =>
    [
        .. from column in Numbers
           let value = column.Of(record)
           where value is not null
           select (column.Name, Convert.ToDouble(value, CultureInfo.InvariantCulture)),
        .. record.Extra?.Select(pair => (pair.Key, pair.Value)) ?? [],
        .. record.Gradients is { } gradients ? [(GradientColumns.Used.Name, gradients)] : ((string, double)[])[],
    ];
}
