namespace Starling.Rounds.Metrics;

/// <summary>The columns that a plug-in adds by logging values. Unlike all others, they are not known before the run.</summary>
internal sealed class LoggedColumns(RunSetup setup)
{
    private const int MaxNames = 64;

    // Round events and the histories of studies have these keys beside the columns.
    private static readonly string[] _otherKeys = ["event", "extra", "arm", "setting", "seed", "evaluated_clients"];

    // The metrics of tasks and external clients.
    private static readonly string[] _prefixes = [ColumnNames.TestPrefix, SiteRounds.Prefix];

    private readonly HashSet<string> _names = [];

    // Columns that only other runs have count too, because reports interpret a column by its name.
    private HashSet<string> Reserved => field ??=
    [
        .. RoundRecord.Columns.Concat(ExtraColumns.OfEveryRound).Select(column => column.Name),
        .. RequestedMetrics.BuiltIn.Concat(ExtraColumns.For(setup)).Select(column => column.Name)
            .Except(setup.Experiment.ListUploadMetrics()),
        .. _otherKeys,
    ];

    public bool IsLogged(string column) =>
        !Reserved.Contains(column) && !_prefixes.Any(prefix => column.StartsWith(prefix, StringComparison.Ordinal));

    public IEnumerable<string> ListNames(RoundRecord record) => record.Extra?.Keys.Where(IsLogged) ?? [];

    /// <summary>Counts the names of a resumed run's earlier rounds towards the limit.</summary>
    public void RestoreNames(IEnumerable<RoundRecord> records) => _names.UnionWith(records.SelectMany(ListNames));

    /// <summary>Returns a round's record with its finite logged values, sorted by name.</summary>
    /// <exception cref="StarlingException">A name is taken, or there are too many.</exception>
    public RoundRecord AddValues(RoundRecord record, RoundOutcome outcome)
    {
        if (outcome is { LoggedByClients: null, LoggedByServer: null })
            return record;
        LoggedValue[] logged = [.. outcome.LoggedByClients ?? [], .. outcome.LoggedByServer ?? []];
        foreach (var value in logged)
            AdmitName(value, logged);
        var finite = logged.Where(value => double.IsFinite(value.Value)).OrderBy(value => value.Name, StringComparer.Ordinal);
        return Extend(record, finite.Select(value => KeyValuePair.Create(value.Name, value.Value)));
    }

    /// <summary>Returns a record without its evaluation results, but with its logged values.</summary>
    public RoundRecord RemoveEvaluation(RoundRecord record) =>
        Extend(record.WithoutEvaluation(), record.Extra?.Where(value => IsLogged(value.Key)) ?? []);

    private static RoundRecord Extend(RoundRecord record, IEnumerable<KeyValuePair<string, double>> added)
    {
        var values = (record.Extra?.Concat(added) ?? added).ToDictionary();
        return values.Count == 0 ? record : record with { Extra = values };
    }

    private void AdmitName(LoggedValue value, LoggedValue[] ofRound)
    {
        var subject = $"{value.Place}: the logged name '{value.Name}'";
        if (!IsLogged(value.Name))
            throw new StarlingException($"{subject} is reserved for Starling's own columns; use another one, such as my_{value.Name}.");
        if (ofRound.Count(other => other.Name == value.Name) > 1)
            throw new StarlingException($"{subject} is used by both the clients and the server; use two different names.");
        if (_names.Count >= MaxNames && !_names.Contains(value.Name))
            throw new StarlingException($"{subject} exceeds the limit of {MaxNames} names per run; log fewer different names.");
        _names.Add(value.Name);
    }
}
