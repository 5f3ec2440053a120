namespace Starling.Experiments.Setup.Data;

/// <summary>The defaults of <c>data.normalise</c>.</summary>
internal static class ScaleDefaults
{
    public const string Features = "data.normalise";
    public const string Targets = $"{Features}.{TargetScale.Name}";

    /// <summary>Whether the source has columns, and the model takes them for measurements.</summary>
    public static bool ReadsTable(Experiment experiment) =>
        experiment.BuiltIn.Source is "csv" or "parquet" && experiment.Data.Options["image"] is null
        && experiment.BuiltIn.Model != CharLstmModel.Kind.Name
        && !experiment.Catalogue.Models.Named(experiment.Model.Kind).HasTorchDataset;

    public static bool IsUnset(Experiment experiment) => experiment.Data is { Normalise: null, KeepsRawFeatures: false };

    /// <summary>Whether statistics of the samples would leak, or a trained model has fixed the scale of its inputs.</summary>
    public static bool RulesOutDefault(Experiment experiment) =>
        experiment.Data.ExternalClients > 0 || IsPrivate(experiment) || experiment.Model.Init.Path is not null;

    public static bool IsPrivate(Experiment experiment) =>
        experiment.Local.Privacy is not null || AlgorithmFacts.EntryOf(experiment).HidesClients;

    /// <summary>Whether the features are normalised by default, provided that a Parquet file has no lists or images.</summary>
    public static bool NormalisesColumns(Experiment experiment) =>
        IsUnset(experiment) && ReadsTable(experiment) && !RulesOutDefault(experiment);

    /// <summary>Whether a regression computes the statistics of its features, and says nothing of its targets.</summary>
    public static bool LacksTargets(Experiment experiment) =>
        experiment.Data.Normalise is { } section && (section["mean"] ?? section[TargetScale.Name]) is null
        && experiment.Model is { HasClasses: false, Init.Path: null } && experiment.BuiltIn.Model != ExternalModel.Kind.Name;

    /// <summary>Whether features of a very large or very small scale are an error.</summary>
    public static bool ChecksScale(Experiment experiment) => IsUnset(experiment) && experiment.Model.Init.Path is null;

    /// <summary>Fills in both keys, once the samples are read.</summary>
    public static Experiment Fill(Experiment experiment, FederatedData data)
    {
        if (NormalisesColumns(experiment))
            experiment = experiment.With(Features, data.IsTable ? Normalisation.Computed : false);
        return LacksTargets(experiment) ? experiment.With(Targets, TargetScale.Auto) : experiment;
    }
}
