namespace Starling.Experiments.Defaults;

/// <summary>The default with which a run scores the models that its clients use.</summary>
internal static class PersonalDefaults
{
    public const string Key = "evaluation.personalised";

    /// <summary>Whether <see cref="Key"/> is true by default.</summary>
    public static bool Applies(Experiment experiment) => HasOwnModels(experiment) && CanEvaluate(experiment);

    public static bool IsSwitchedOff(Experiment experiment) => !experiment.Evaluation.Personalised && Applies(experiment);

    /// <summary>Whether the clients can have a personal accuracy. Those of a pool would train on each other's test samples.</summary>
    public static bool CanEvaluate(Experiment experiment)
    {
        var algorithm = AlgorithmFacts.EntryOf(experiment);
        var hasAccuracy = (experiment with { Task = null }).HasAccuracy && experiment.BuiltIn.Source != TextSource.Name;
        var hasOwnSamples = !experiment.HasExternalClients && experiment.BuiltIn.Partition != "pool";
        return hasAccuracy && hasOwnSamples && !algorithm.NeedsSharedData && (experiment.Bilevel is null || algorithm.NeedsLevels);
    }

    private static bool HasOwnModels(Experiment experiment)
    {
        if (DesignNotes.FindUsedModel(experiment) is UsedModel.Personal or UsedModel.Chosen)
            return true;
        if (experiment.Model.Buffers?["kind"] is "personal")
            return true;
        if (experiment.Model.Parts is not { } parts)
            return false;

        // What is neither shared nor frozen is personal.
        var sharesSome = parts["shared"] is not (null or "*" or ValueList<string> and ["*"]);
        return parts["personal"] is not null || (sharesSome && (parts["frozen"] ?? parts["adapters"]) is null);
    }
}
