namespace Starling.Rounds.Metrics;

/// <summary>
/// The columns that an experiment asks for with <c>evaluation.metrics</c>, <c>evaluation.per_client</c>, <c>evaluation.personalised</c> and
/// <c>evaluation.adversarial</c>, and those of a Python task's own metrics.
/// </summary>
internal sealed class RequestedMetrics
{
    private static readonly MetricColumn<PersonalResults> _accuracy = new(
        "personal_accuracy", "Mean accuracy of the personalised models, each on its client's test samples",
        r => r.Personal.Accuracies.Average());

    private static readonly MetricColumn<SampleResults> _robustAccuracy = new(
        "robust_accuracy", "Accuracy on adversarial test examples", r => r.Accuracy);

    private static readonly MetricColumn<SampleResults> _robustLoss = new(
        "robust_loss", "Mean loss on adversarial test examples", r => r.MeanLoss, IsShare: false);

    private readonly MetricColumn<TestResults>[] _ofTest;
    private readonly IReadOnlyList<MetricColumn<ClientResults>> _ofClients;
    private readonly MetricColumn<PersonalResults>[] _personal;
    private readonly MetricColumn<SampleResults>[] _robust, _ofTask;

    /// <summary>The columns of an experiment.</summary>
    public RequestedMetrics(Experiment experiment)
    {
        _ofTest = [.. experiment.Metrics.SelectMany(metric => metric.Columns)];
        _ofClients = experiment.Evaluation.PerClient ? ClientResults.Columns(experiment.HasAccuracy) : [];
        _personal = experiment is { Evaluation.Personalised: true, HasAccuracy: true } ? [_accuracy] : [];
        _robust = experiment.Evaluation.Adversarial is null ? [] : experiment.HasAccuracy ? [_robustAccuracy, _robustLoss] : [_robustLoss];
        _ofTask =
        [
            .. (experiment.Task?.Metrics ?? []).Select((name, i) => new MetricColumn<SampleResults>(
                $"test_{name}", $"The task's metric {name} on the test samples", r => r.MeanOf(r.TaskMetrics[i], 0, r.Losses.Length),
                IsShare: false)),
        ];
        Columns =
        [
            .. _ofTest.Select(DeclareOnTestSet), .. _ofTask.Select(Column), .. _ofClients.Select(DeclareOnClients),
            .. _personal.Select(DeclarePersonal), .. _robust.Select(DeclareAdversarial),
            .. OfLandscape.IntersectBy(experiment.ListLandscapeMetrics(), column => column.Name),
        ];
    }

    /// <summary>The columns, in the order of metrics.csv.</summary>
    public IReadOnlyList<RoundColumn> Columns { get; }

    /// <summary>The columns of the built-in values of <c>evaluation.metrics</c> that score the test set.</summary>
    public static IEnumerable<RoundColumn> OfTestSet =>
        Catalogue.BuiltIn.Metrics.SelectMany(metric => metric.Columns).Select(DeclareOnTestSet);

    /// <summary>The columns of all metrics that come with Starling.</summary>
    public static IEnumerable<RoundColumn> BuiltIn =>
    [
        .. OfTestSet, .. ClientResults.Columns(ofClasses: true).Select(DeclareOnClients), DeclarePersonal(_accuracy),
        DeclareAdversarial(_robustAccuracy), DeclareAdversarial(_robustLoss),
    ];

    /// <summary>These are not among <see cref="BuiltIn"/>, because a plug-in may log such names unless they are requested.</summary>
    public static IReadOnlyList<RoundColumn> OfLandscape { get; } =
    [
        DeclareDerivative(LandscapeMetrics.GradientNorm, "L2 norm of the gradient of train_loss"),
        DeclareDerivative(LandscapeMetrics.Sharpness, "Largest eigenvalue of the Hessian of train_loss"),
        DeclareDerivative(LandscapeMetrics.Dissimilarity, "Weighted variance of the clients' gradients"),
    ];

    /// <summary>The column of balanced accuracy.</summary>
    public static RoundColumn Balanced { get; } = Column(TestMetrics.BalancedAccuracy.Columns[0]);

    /// <summary>Whether a run has <see cref="Balanced"/> although it does not request it.</summary>
    public static bool AddsBalanced(RunSetup setup) =>
        setup.Experiment.HasAccuracy
        && ClassBalance.IsDominated(setup.Data)
        && setup.Experiment.Metrics.SelectMany(metric => metric.Columns).All(column => column.Name != ClassBalance.Column);

    /// <summary>Whether there are any of the test samples.</summary>
    public bool AreOfTest => _ofTest.Length > 0;

    /// <summary>Computes the columns, for <see cref="RoundRecord.Extra"/>.</summary>
    /// <param name="samples">The results of the test samples, or null if there are none.</param>
    /// <param name="test">Null without such metrics, or if external clients compute them.</param>
    /// <param name="clients">Not null with <c>evaluation.per_client</c>.</param>
    /// <param name="personal">Not null with <c>evaluation.personalised</c>.</param>
    /// <param name="robust">Not null with <c>evaluation.adversarial</c>.</param>
    /// <returns>Values by column; null where there is none.</returns>
    public IReadOnlyDictionary<string, double>? Values(
        SampleResults? samples, TestResults? test, ClientResults? clients, PersonalResults? personal, SampleResults? robust)
    {
        var values = new Dictionary<string, double>();
        foreach (var column in _ofTest.Where(_ => test is not null))
        {
            var value = column.Value(test!);
            if (!TestMetrics.IsUndefined(column, value))
                values[column.Name] = value;
        }

        foreach (var column in _ofTask.Where(_ => samples is not null))
            values[column.Name] = column.Value(samples!);
        foreach (var column in _ofClients)
            values[column.Name] = column.Value(clients!);
        foreach (var column in _personal)
            values[column.Name] = column.Value(personal!);
        foreach (var column in _robust)
            values[column.Name] = column.Value(robust!);
        return values.Count == 0 ? null : values;
    }

    public static RoundColumn DeclareOnTestSet(MetricColumn<TestResults> column) =>
        column == TestMetrics.Perplexity.Columns[0] ? Column(column) with { IsLoss = true } : Column(column);

    private static RoundColumn DeclareOnClients(MetricColumn<ClientResults> column) =>
        Column(column) with { Samples = ScoredSamples.ClientTraining };

    private static RoundColumn DeclarePersonal(MetricColumn<PersonalResults> column) =>
        Column(column) with { Model = ScoredModel.Personal, Samples = ScoredSamples.ClientTests };

    private static RoundColumn DeclareAdversarial(MetricColumn<SampleResults> column) =>
        Column(column) with { Samples = ScoredSamples.Adversarial };

    private static RoundColumn DeclareDerivative(string name, string summary) =>
        new(name, Unit.Number, summary, IsEvaluated: true) { Samples = ScoredSamples.Training, IsLoss = true, IsOfObjective = true };

    private static RoundColumn Column<T>(MetricColumn<T> column) =>
        new(column.Name, column.IsShare ? Unit.Share : Unit.Number, column.Summary, IsEvaluated: true)
        {
            IsLoss = ColumnNames.Infer(column.Name).IsLoss,
        };
}

/// <summary>Loss and accuracy on the test samples of each client, shape (M) each.</summary>
/// <param name="Personal">Of the clients' own models.</param>
/// <param name="Common">Of the common model.</param>
internal sealed record PersonalResults(ClientResults Personal, ClientResults Common);
