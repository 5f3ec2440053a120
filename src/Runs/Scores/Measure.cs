namespace Starling.Runs.Scores;

/// <summary>The metric by which runs are compared: an evaluation column of metrics.csv, or the cost of reaching a target in one.</summary>
/// <param name="Column">Its name there.</param>
/// <param name="Title">Its name in tables.</param>
/// <param name="IsShare">Whether it is a fraction, such as an accuracy, and is shown in per cent.</param>
internal sealed record Measure(string Column, string Title, bool IsShare)
{
    public const string ConsensusDistance = "consensus_distance";

    private const string Option = "--measure";
    private const string Max = ":max", Min = ":min";

    private static RoundColumn[] Requestable => field ??=
    [
        RequestedMetrics.Balanced, .. RequestedMetrics.OfTestSet, .. RequestedMetrics.OfLandscape, .. NodeColumns.All,
        .. MetricColumns.Fairness,
    ];

    /// <summary>Which model and which samples it scores.</summary>
    public RoundColumn Declaration { get => field ??= ColumnNames.Infer(Column); private init; }

    /// <summary>Whether higher values are better.</summary>
    public bool IsMaximised { get; init; } = IsShare;

    /// <summary>If it is not null, a run's result is what it spent until the column reached a target.</summary>
    public Goal? Goal { get; init; }

    /// <summary>The measure of the column's own values. It decides whether runs are comparable.</summary>
    internal Measure Metric => Goal?.Metric ?? this;

    /// <summary>Whether results are averaged geometrically, compared as ratios and drawn on a logarithmic axis.</summary>
    public bool IsGeometric { get; init; }

    /// <inheritdoc cref="RoundColumn.IsOfObjective"/>
    public bool IsOfObjective => Declaration.IsOfObjective;

    /// <summary>Whether it scores the nodes' own models on the test set.</summary>
    public bool IsOfNodes => Declaration.Model == ScoredModel.Nodes;

    /// <summary>Whether it scores the personalised models, each on its client's test samples.</summary>
    public bool IsPersonal => Declaration.Samples == ScoredSamples.ClientTests;

    /// <summary>Whether only the last round has a value.</summary>
    public bool IsFinalOnly => IsOfObjective && Column == LandscapeMetrics.Sharpness;

    /// <summary>The column with the same metric of the global model, which may be its own.</summary>
    public string GlobalColumn => Declaration.GlobalName ?? Column;

    /// <summary>Whether a run's result depends on the part of it that is scored.</summary>
    public bool UsesBudget => Goal is null && !IsFinalOnly;

    /// <summary>Its name in CSV and JSON output.</summary>
    public string OutputName => Goal?.Name ?? Column;

    /// <summary>The words of its column, such as "test accuracy".</summary>
    public string FullName => Column.Replace('_', ' ') + Qualifier;

    /// <summary>Its name in figures and captions.</summary>
    public string Heading => TextLayout.CreateTitle(Goal is null ? FullName : Title);

    public Unit Unit => Goal?.Cost.ToQuantity("").Unit ?? (IsShare ? Unit.Share : Unit.Number);

    /// <summary>Whether it is the accuracy of the global model or of the nodes, which <c>stop_at_accuracy</c> refers to.</summary>
    public bool IsPlainAccuracy => this == Accuracy || this == NodeAccuracy;

    /// <summary>The same metric of the nodes' own models, which a run may lack. Null unless it scores the global model.</summary>
    public Measure? OfNodes => Goal is null && Declaration.Model == ScoredModel.Global ? Rename(ColumnNames.NameNodeMean(Column)) : null;

    /// <summary>The inverse of <see cref="OfNodes"/>.</summary>
    public Measure? OfAverage => Goal is null && ColumnNames.NameNodeMean(GlobalColumn) == Column ? Rename(GlobalColumn) : null;

    /// <inheritdoc cref="RoundColumn.IsLoss"/>
    public bool IsLoss => Declaration.IsLoss;

    /// <summary>Whether it is evaluated on the clients' training samples.</summary>
    public bool IsOnTrainingData => Declaration.Samples is ScoredSamples.Training or ScoredSamples.ClientTraining;

    /// <summary>The text that <see cref="Parse"/> reads.</summary>
    public string Name => Goal is not null || BuiltIn.Contains(this) ? OutputName : Column + (IsMaximised ? Max : Min);

    /// <summary>The accuracy of the personalised models, each on its client's test samples.</summary>
    public static Measure PersonalAccuracy { get; } = Find("personal_accuracy");

    public static Measure Accuracy { get; } = Find("test_accuracy") with { Title = "accuracy" };

    public static Measure TestLoss { get; } = Find("test_loss");

    public static Measure TrainLoss { get; } = Find("train_loss") with { Title = "training loss" };

    /// <summary>The mean accuracy of the nodes' own models in decentralised training.</summary>
    public static Measure NodeAccuracy { get; } = Find("mean_node_accuracy");

    public static Measure BalancedAccuracy { get; } = Find(RequestedMetrics.Balanced.Name);

    /// <summary>The accuracies that are shown even if another measure is the result.</summary>
    public static IReadOnlyList<Measure> Accuracies { get; } = [Accuracy, NodeAccuracy, PersonalAccuracy, BalancedAccuracy];

    /// <summary>The measures from which <see cref="ScoredMeasure"/> starts, in order of preference.</summary>
    public static IReadOnlyList<Measure> All { get; } = [PersonalAccuracy, Accuracy, TestLoss, TrainLoss];

    /// <summary>All measures whose direction is known.</summary>
    public static IReadOnlyList<Measure> BuiltIn => field ??= [.. All.Union(MetricColumns.BuiltIn.Select(column => Find(column.Name)))];

    private bool IsOfNodesOnRequest => IsOfNodes && All.All(measure => measure.Column != GlobalColumn);

    // What follows the name in titles.
    private string Qualifier { get; init; } = "";

    /// <summary>Reads <c>--measure</c>: a cost to a target, a built-in column, or another one with <c>:max</c> or <c>:min</c>.</summary>
    /// <exception cref="InputException">It is not an evaluation column, or its direction is missing or wrong.</exception>
    public static Measure Parse(string text) =>
        Goal.Parse(text)?.ToMeasure() ?? ParseColumn(text, Option, " For the cost of reaching a target, write rounds_to:0.9.");

    /// <summary>Like <see cref="Parse"/>, without costs.</summary>
    /// <param name="key">The option or key that has the text, for errors.</param>
    /// <param name="hint">Ends the error for an unknown column.</param>
    public static Measure ParseColumn(string text, string key, string hint = "")
    {
        var isMaximised = text.EndsWith(Max, StringComparison.Ordinal) ? true : text.EndsWith(Min, StringComparison.Ordinal) ? false
            : (bool?)null;
        var column = isMaximised is null ? text : text[..^Max.Length];
        if (BuiltIn.FirstOrDefault(measure => measure.Column == column) is { } known)
        {
            // Metrics of plug-ins had these names first. With a direction, they are still compared by their differences.
            if (isMaximised is { } own && (column == LandscapeMetrics.Dissimilarity || NodeColumns.All.Any(later => later.Name == column)))
            {
                var logged = ColumnNames.Infer(column) with { Model = ScoredModel.Global, GlobalName = null };
                return new(column, known.Title, IsShare: false) { IsMaximised = own, Declaration = logged };
            }

            if (known.IsGeometric && isMaximised is { } given)
                return known with { IsGeometric = false, IsMaximised = given };
            if (isMaximised is null || isMaximised == known.IsMaximised)
                return known;
            var better = known.IsMaximised ? "higher" : "lower";
            throw new InputException($"{key} {text}: {better} values of {column} are better; write {column} without a direction.");
        }

        // Guessing the direction of a metric such as a Dice score would make tuning select the worst candidate.
        return isMaximised is { } direction && column != "" && MetricColumns.IsEvaluation(column)
            ? Find(column) with { IsMaximised = direction }
            : throw new InputException($"{key}: '{column}' is not a built-in evaluation column; allowed: "
                + $"{string.Join(", ", BuiltIn.Where(measure => !measure.IsOfNodesOnRequest).Select(measure => measure.Column))}. For a "
                + $"metric of your own, add the direction that is better, as in test_dice{Max} or test_error{Min}.{hint}");
    }

    /// <summary>Returns the column that scores a run. With one global model, every node has the test metrics of that model.</summary>
    public string ChooseColumn(Func<string, bool> hasValues)
    {
        if (!Metric.IsOfNodes || hasValues(Column))
            return Column;

        // Nodes that lack the column have their own models too, so their average must not be used as a substitute.
        return Metric != NodeAccuracy && hasValues(ConsensusDistance) ? Column : Metric.GlobalColumn;
    }

    /// <summary>Whether a run with these evaluation columns has a score.</summary>
    public bool IsScoredBy(IEnumerable<string> columns) => columns.Contains(ChooseColumn(columns.Contains));

    /// <summary>Returns the measures of <c>evaluation.metrics</c> and of fairness among some columns, balanced accuracy first.</summary>
    public static IEnumerable<Measure> SelectRequested(IReadOnlyCollection<string> columns)
    {
        var ofPlugIn = columns.Where(column => column != SiteColumns.CountColumn && MetricColumns.IsEvaluation(column))
            .Where(column => MetricColumns.Find(column) is { Samples: ScoredSamples.Unknown } own && !columns.Contains(own.GlobalName));
        var builtIn = Requestable.Select(column => column.Name).Intersect(columns);
        return [.. builtIn.Concat(ofPlugIn.Order(StringComparer.Ordinal)).Select(Find)];
    }

    /// <summary>Returns the measure with a title which says that no node holds the scored model.</summary>
    public Measure LabelAsAveraged() => Qualify(" of the averaged model");

    public bool Equals(Measure? other) => other is not null
        && (Column, IsShare, IsMaximised, Goal) == (other.Column, other.IsShare, other.IsMaximised, other.Goal)
        && (IsGeometric, IsOfNodes, IsOfObjective) == (other.IsGeometric, other.IsOfNodes, other.IsOfObjective);

    public override int GetHashCode() => Column.GetHashCode(StringComparison.Ordinal);

    /// <summary>Formats a single value. AUC and R² are not usually given in per cent.</summary>
    public string FormatValue(double value) => GlobalColumn switch
    {
        "auc" or "r2" => NumberFormat.Fixed(value, 3),
        _ when IsShare => NumberFormat.Percent(value),
        _ => NumberFormat.Number(value),
    };

    /// <summary>The error for an experiment or run that has only other evaluation columns, or null if it has this one.</summary>
    public string? ErrorFor(string name, IEnumerable<string> columns, string key = Option)
    {
        if (IsScoredBy(columns))
            return null;
        var error = $"{key}: {name} does not record {Column}; use one of {string.Join(", ", columns)}";
        if (Metric.IsOfObjective)
            return $"{error}, or run it with --set \"evaluation.metrics=[{Column}]\".";
        if (Metric.IsPersonal && !columns.Contains(PersonalAccuracy.Column))
            return $"{error}, or run it with --set evaluation.personalised=true.";
        if (Metric.IsOfNodes && Metric != NodeAccuracy && !Metric.IsOfNodesOnRequest && !columns.Contains(NodeColumns.MeanLoss))
            return $"{error}, or run it with --set evaluation.per_node=true.";
        if (Goal is not null && Metric == Accuracy)
            return $"{error}, as in {(Goal with { Metric = TrainLoss, NamesColumn = true }).Name}.";
        var canBeRequested = (!Metric.IsOfNodes || Metric.IsOfNodesOnRequest) && !Metric.IsPersonal && Column != ConsensusDistance;
        return canBeRequested ? $"{error}, or request the metric in the evaluation section." : $"{error}.";
    }

    /// <summary>Returns why the runs of an experiment will have no score, or null.</summary>
    public string? FindError(string name, RunSetup setup) =>
        ErrorFor(name, RunMetrics.Plan(setup).Columns) ?? Goal?.FindError(name, setup);

    public string FormatTarget(double target) => IsShare ? NumberFormat.Level(target) : NumberFormat.Number(target, 12);

    /// <summary>Converts a result to the scale on which it is averaged and tested.</summary>
    public double ToScale(double value) => IsGeometric ? PortableMath.Log(value) : value;

    public double FromScale(double value) => IsGeometric ? Ratio.Exponentiate(value) : value;

    /// <summary>Whether <see cref="ToScale"/> is defined for a value.</summary>
    public bool IsOnScale(double value) => !IsGeometric || value > 0;

    /// <summary>Returns the arithmetic or geometric mean. If a value has no logarithm, the latter is the smallest value.</summary>
    public double Average(double[] values) => values.All(IsOnScale) ? FromScale(values.Select(ToScale).Average()) : values.Min();

    /// <summary>Returns the standard deviation. The geometric one is a factor of at least 1.</summary>
    public double ComputeDeviation(double[] values) => FromScale(PairedDifference.DeviationOf(Array.ConvertAll(values, ToScale)));

    /// <summary>Returns the difference of each seed's results, or of their logarithms.</summary>
    public double[] Subtract(double[] results, double[] baseline) =>
        [.. results.Zip(baseline, (own, other) => ToScale(own) - ToScale(other))];

    /// <summary>Whether a value is as good as a target.</summary>
    public bool Reaches(double value, double target) => Metric.IsMaximised ? value >= target : value <= target;

    /// <summary>Why a target is invalid, or null if it is valid or absent.</summary>
    public string? TargetError(double? target) => target is null || (target > 0 && target <= (IsShare ? 1 : double.MaxValue)) ? null
        : $"{target} is not a valid {Title}; use a number > 0{(IsShare ? " and <= 1" : "")}.";

    /// <summary>Returns mean ± half-width, limited to the values that the metric can take. A user's metric has no known limits.</summary>
    public (double Low, double High) ClipInterval(double mean, double halfWidth)
    {
        var (min, max) = GlobalColumn switch
        {
            "r2" => (double.NegativeInfinity, 1),
            "perplexity" => (1, double.PositiveInfinity),
            _ when IsShare => (0, 1),

            // The loss of a task or of a game can be negative.
            _ when mean >= 0 && BuiltIn.Contains(this) => (0, double.PositiveInfinity),
            _ => (double.NegativeInfinity, double.PositiveInfinity),
        };
        return (Math.Max(min, mean - halfWidth), Math.Min(max, mean + halfWidth));
    }

    /// <summary>Limits an end of the interval of a difference to the possible differences.</summary>
    public double ClipDifference(double end) => IsShare && GlobalColumn != "r2" ? Math.Clamp(end, -1, 1) : end;

    /// <summary>The best of some values.</summary>
    public double Best(IEnumerable<double> values) => IsMaximised ? values.Max() : values.Min();

    private static Measure Find(string column)
    {
        var declared = MetricColumns.Find(column);
        var measure = new Measure(column, column.Replace('_', ' '), declared.IsMaximised)
        {
            Declaration = declared,
            IsGeometric = declared.IsOfObjective,
        };
        return declared.Samples == ScoredSamples.ClientTraining ? measure.Qualify(" on training samples") : measure;
    }

    private Measure Qualify(string words) => this with { Title = Title + words, Qualifier = Qualifier + words };

    // A plug-in's metric has only the direction that the user gave it.
    private Measure Rename(string column) =>
        BuiltIn.FirstOrDefault(measure => measure.Column == column) ?? Find(column) with { IsMaximised = IsMaximised };
}

/// <summary>What stands for a whole run.</summary>
internal enum RunResultKind
{
    /// <summary>The mean over the evaluations in the last quarter of the budget.</summary>
    Quarter,

    /// <summary>The last evaluation within the budget.</summary>
    Last,

    /// <summary>The best evaluation within the budget: it flatters what fluctuates.</summary>
    Best,
}
