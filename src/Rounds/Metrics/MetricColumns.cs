namespace Starling.Rounds.Metrics;

/// <summary>Says which model and which samples an evaluation column scores.</summary>
internal static class MetricColumns
{
    /// <summary>The columns of personal.csv by which runs can be compared, by their names there.</summary>
    public static IReadOnlyList<RoundColumn> Fairness { get; } =
    [
        new("personal_accuracy_worst_decile", Unit.Share, "Mean personal accuracy of the worst 10% of clients", IsEvaluated: true)
        {
            Model = ScoredModel.Personal, Samples = ScoredSamples.ClientTests,
        },
        new("personal_accuracy_std", Unit.Number, "Standard deviation of the personal accuracy across clients", IsEvaluated: true)
        {
            Model = ScoredModel.Personal, Samples = ScoredSamples.ClientTests,
        },
    ];

    /// <summary>All evaluation columns that come with Starling.</summary>
    public static IReadOnlyList<RoundColumn> BuiltIn { get; } =
    [
        .. RoundRecord.Columns.Where(column => column.IsEvaluated), .. RequestedMetrics.BuiltIn, .. NodeColumns.All,
        .. RequestedMetrics.OfLandscape, .. Fairness,
        .. RequestedMetrics.OfTestSet.Select(CreateNodeMean).ExceptBy(NodeColumns.All.Select(own => own.Name), column => column.Name),
    ];

    private static Dictionary<string, RoundColumn> ByName { get; } = BuiltIn.ToDictionary(column => column.Name);

    private static HashSet<string> WithoutEvaluation { get; } =
        [.. RoundRecord.Columns.Concat(ExtraColumns.OfEveryRound).Where(column => !column.IsEvaluated).Select(column => column.Name)];

    /// <summary>Whether a column holds evaluations, as opposed to costs and counts.</summary>
    public static bool IsEvaluation(string name) => !WithoutEvaluation.Contains(name);

    /// <summary>Returns the built-in column of a name, or else what its prefix says.</summary>
    public static RoundColumn Find(string name) => ByName.GetValueOrDefault(name) ?? ColumnNames.Infer(name);

    public static RoundColumn CreateNodeMean(RoundColumn global) =>
        new(ColumnNames.NameNodeMean(global.Name), global.Unit, $"Mean {global.Name} of the nodes' own models", IsEvaluated: true)
        {
            Model = ScoredModel.Nodes,
            IsLoss = global.IsLoss,
            GlobalName = global.Name,
        };
}

/// <summary>The model that a column scores.</summary>
internal enum ScoredModel
{
    /// <summary>The server's model, or the average of the nodes' models.</summary>
    Global,

    Nodes,

    Personal,
}

/// <summary>The samples on which a column is evaluated.</summary>
internal enum ScoredSamples
{
    Test,

    /// <summary>Test samples that were moved against the model.</summary>
    Adversarial,

    /// <summary>The samples that each client holds out.</summary>
    ClientTests,

    /// <summary>The training samples of all clients together.</summary>
    Training,

    /// <summary>Each client's training samples, on which a node scores its own model.</summary>
    ClientTraining,

    None,

    /// <summary>A plug-in computes or logs the column.</summary>
    Unknown,
}
