namespace Starling.Runs.Scores;

/// <summary>What <see cref="ScoredMeasure"/> needs to know about a run, which may be planned, running or stored.</summary>
/// <param name="Columns">Its evaluation columns.</param>
internal sealed record RunMetrics(IReadOnlyCollection<string> Columns)
{
    /// <summary>Whether it trains a language model, which is judged by its loss.</summary>
    public bool IsText { get; init; }

    public bool HasDominantClass { get; init; }

    public bool IsDiverged { get; init; }

    /// <inheritdoc cref="Experiment.KeepsAveragedMetrics"/>
    public bool HasAveragedMetrics { get; init; }

    /// <summary>Whether it has nodes with their own models, whose average is the model that is saved.</summary>
    public bool HasNodes => Columns.Contains(Measure.ConsensusDistance);

    /// <summary>Returns what a run will record. External clients name their other metrics only when they report them.</summary>
    public static RunMetrics Plan(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var hasTest = setup.Data.Test is { Count: > 0 };
        var isTested = hasTest || setup.HasExternalClients;
        var hasLoss = experiment.Task is not { HasLoss: false };
        var standard = RoundRecord.Columns.Where(column => column.IsEvaluated && column switch
        {
            { Model: ScoredModel.Nodes } => hasTest && experiment.HasAccuracy && setup.IsGossip,
            { Samples: ScoredSamples.None } => setup.IsGossip,
            { Samples: ScoredSamples.Training } => hasLoss && setup.ClientsWithData > 0,
            _ => isTested && (column.IsLoss ? hasLoss : experiment.HasAccuracy),
        });
        var extra = ExtraColumns.For(setup).Where(column => column.IsEvaluated).ToArray();
        var fairness = extra.Any(column => column.Name == Measure.PersonalAccuracy.Column) ? MetricColumns.Fairness : [];
        return new([.. standard.Concat(extra).Concat(fairness).Select(column => column.Name), .. experiment.ListUploadMetrics()])
        {
            IsText = experiment.Data.Source == Training.Data.Sources.TextSource.Name,
            HasDominantClass = Training.Evaluation.ClassBalance.IsDominated(setup.Data),
            HasAveragedMetrics = experiment.KeepsAveragedMetrics,
        };
    }

    /// <summary>Whether a measure is evaluated, and says how good the run is.</summary>
    public bool Has(Measure measure) => !(IsText && measure.IsShare) && Columns.Contains(measure.Column);
}
