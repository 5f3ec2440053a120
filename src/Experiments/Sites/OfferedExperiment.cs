namespace Starling.Experiments.Sites;

/// <summary>An experiment as a site would run it, with the columns that it would read and the statistics that it would send.</summary>
internal sealed class OfferedExperiment
{
    /// <summary>The name under which a policy limits the kinds of statistics. It is not a key of experiment files.</summary>
    public const string StatisticsKey = "statistics";

    // The configuration has placeholders for these, whatever the experiment says.
    private static readonly string[] _placeholders =
    [
        "device", "parallelism", "participation", "topology", "output", "model.init", "data.source", "data.external_clients",
        "secure_aggregation.drop_out",
    ];

    private readonly Dictionary<string, string[]> _values = [];

    /// <param name="experiment">The configuration that the server sent.</param>
    /// <param name="inputs">The names that it sent with it.</param>
    /// <param name="label">The label column that the site's user chose, or null.</param>
    /// <param name="metrics">The metrics for which it requests counts.</param>
    public OfferedExperiment(Experiment experiment, SiteInputs inputs, string? label, IReadOnlyList<string> metrics)
    {
        Experiment = experiment;
        Statistics = SiteStatistics.FindAwaited(experiment);
        Label = label ?? (inputs.LabelColumn == "" ? TableRules.DefaultLabel : inputs.LabelColumn);
        var options = experiment.Data.Options.With("label", Label).With("class_names", ToList(inputs.ClassNames));
        var complete = experiment with
        {
            Data = experiment.Data with { Options = options.With("columns", options["columns"] ?? ToList(inputs.Columns)) },
            Evaluation = experiment.Evaluation with { Metrics = ToList(metrics) },
        };
        var text = ResolvedExperimentWriter.Write(complete, _ => "runs");
        AddValues("", YamlReader.Read(text, _ => new("experiment of the server", 0), new()));
        _values["data.label"] = [Label];
        _values["evaluation.metrics"] = [.. metrics];
        bool?[] needs = [Statistics?.NeedsMeans, Statistics?.NeedsDeviations, Statistics?.NeedsClassCounts];
        _values[StatisticsKey] = [.. StatisticKinds.Where((_, i) => needs[i] == true)];
        Text = $"""
            # The experiment as this site receives it. These values are placeholders:
            # device, model.init, participation, output, and a topology read from a file.
            # Keys that only the server uses, such as federation.sites, are left out.
            # Label column: {YamlText.QuoteAlways(Label)}
            # Statistics that are still requested: [{string.Join(", ", _values[StatisticsKey])}]
            # Any that this site has computed for the experiment are in statistics.json.
            {text}
            """;
    }

    public static IReadOnlyList<string> StatisticKinds { get; } = ["means", "deviations", "class_counts"];

    public Experiment Experiment { get; }

    /// <summary>The statistics that the experiment still needs, or null.</summary>
    public SiteStatistics? Statistics { get; }

    public string Label { get; }

    /// <summary>The experiment file for the site's user.</summary>
    public string Text { get; }

    /// <summary>Returns a key's value, or the items of its list. Null if the configuration does not determine it.</summary>
    public string[]? FindValues(string key) => _values.GetValueOrDefault(key);

    /// <summary>Returns the main settings in one line.</summary>
    public string Summarise()
    {
        var columns = FindValues("data.columns") is { } names ? $"columns {Names.List(names, "columns")}" : "all features";
        var batch = FindValues("local.batch_size") is [var size] ? $", batch size: {size}" : "";
        if (Experiment.Federation.TestBed)
            return $"{Experiment.Algorithm.Name} on the server's samples; rounds: {Experiment.Rounds}{batch}";
        var isLast = Label == TableRules.DefaultLabel && Experiment.Data.Options["header"] is false;
        var label = isLast ? "the last column as the label" : $"the label '{Label}'";
        return $"{Experiment.Algorithm.Name} on {columns} with {label}; rounds: {Experiment.Rounds}{batch}";
    }

    private static ValueList<string>? ToList(IReadOnlyList<string> names) => names.Count == 0 ? null : new(names);

    private void AddValues(string key, Node? node)
    {
        switch (node)
        {
            case not null when _placeholders.Contains(key):
                break;
            case ScalarNode scalar:
                _values[key] = [scalar.Text];
                break;
            case ListNode list when list.Items.All(item => item is ScalarNode):
                _values[key] = [.. list.Items.Cast<ScalarNode>().Select(item => item.Text)];
                break;
            case MapNode map:
                foreach (var entry in map.Entries)
                    AddValues(key == "" ? entry.Key : $"{key}.{entry.Key}", entry.Value);
                break;
        }
    }
}
