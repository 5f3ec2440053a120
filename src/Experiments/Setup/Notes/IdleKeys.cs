namespace Starling.Experiments.Setup.Notes;

/// <summary>The table of keys that are accepted but cannot affect a run.</summary>
internal static class IdleKeys
{
    public static IdleKey[] List(RunSetup setup)
    {
        var run = new RunFacts(setup);
        return
        [
            .. OfAugmentation(run), .. OfModel(setup), .. IdleStepKeys.List(run), .. IdleAlgorithmKeys.List(run),
            .. IdleTimingKeys.List(run), .. IdleGraphKeys.List(setup), .. OfEvaluation(setup), .. OfFederation(setup),
        ];
    }

    private static IEnumerable<IdleKey> OfAugmentation(RunFacts run)
    {
        if (run.Experiment.Data.Augment is not { } section)
            yield break;
        var (crop, share) = (section.Integer("crop"), section.Number("crop_share"));
        if (run.Algorithm.NeedsSharedData)
            yield return new("data.augment", $"all workers of {run.Algorithm.Name} must see the same samples; remove it");
        else if (!section.Flag("flip") && crop == 0)
            yield return new("data.augment", "neither flip nor crop is set; set flip: true or crop: 4");
        else if (crop > 0 && share == 0)
            yield return new("data.augment.crop", "crop_share is 0; raise it");
        else if (crop == 0 && share is > 0 and < 1)
            yield return new("data.augment.crop_share", "crop is 0; set crop: 4");
    }

    private static IEnumerable<IdleKey> OfModel(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var model = experiment.Model;
        if (setup.Data.Groups?.FromRound > experiment.Rounds)
            yield return new("data.groups", $"the run ends after {experiment.Rounds} rounds, before from_round; lower it");
        if (!model.Bias && experiment.BuiltIn.Model is "cnn" or "lenet5")
            yield return new("model.bias", $"the layers of {model.Kind} always have a bias; remove it");
    }

    private static IEnumerable<IdleKey> OfEvaluation(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var evaluation = experiment.Evaluation;
        if (experiment.Output.State && setup.IsGossip)
        {
            var name = experiment.Algorithm.Name;
            yield return new("output.state", $"{name} is decentralised and reports no state; output.trajectory saves the nodes' models");
        }

        if (evaluation.NodeSamples is { } samples && NodeSampling.ExplainNoEffect(setup, samples) is { } cause)
            yield return new(NodeSampling.Key, cause);
        if (evaluation.StopAtAccuracy is null)
            yield break;
        if (setup.Data.Test is null && !setup.HasExternalClients)
            yield return new("evaluation.stop_at_accuracy", "there are no test samples");
        else if (evaluation.Every == 0 || (evaluation.Every > 1 && evaluation.Every >= experiment.Rounds))
            yield return new("evaluation.stop_at_accuracy", "only the last round is evaluated; lower evaluation.every or set it to 1");
    }

    private static IEnumerable<IdleKey> OfFederation(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var least = setup.Secure?.Least ?? 1;
        var isSimulated = experiment is { HasExternalClients: false, SimulatesTestBed: false };
        if (isSimulated && experiment.Federation != FederationSection.CreateDefault(least))
            yield return new(setup.Secure is null ? "federation" : "federation.round_deadline_seconds", "there are no external clients");
        var isLimited = experiment.Federation.MinClients > least && experiment.Federation.MinClients < setup.Clients;
        if (isLimited && setup is { HasExternalClients: true, NeedsFullParticipation: true })
            yield return new("federation.min_clients", $"{experiment.Algorithm.Name} waits for all clients in every round");
        if (setup.Runtime.SecureSum is { Grid.MaxSamples: null } && experiment.SecureAggregation!.MaxSamples is not null)
            yield return new("secure_aggregation.max_samples", "updates are not weighted by samples; remove it");
    }
}
