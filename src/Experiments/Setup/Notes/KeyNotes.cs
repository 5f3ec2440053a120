namespace Starling.Experiments.Setup.Notes;

/// <summary>Keys that do not do what somebody who sets them may think, though the run can go on.</summary>
internal static class KeyNotes
{
    public static IEnumerable<RunFinding> Collect(RunSetup setup) =>
    [
        .. RunFinding.CreateAll(Severities.Warning, "warm_up", DescribeWarmUp(setup.Experiment)),
        .. RunFinding.CreateAll(Severities.Misleading, Topics.UnusedModel, DescribeEvaluatedModel(setup)),
        .. RunFinding.CreateNotes(DescribeOtherKeys(setup)),
    ];

    private static IEnumerable<string> DescribeOtherKeys(RunSetup setup)
    {
        var personal = NamePersonalKey(setup);
        if (setup is { HasPersonalPart: true, IsGossip: true, HasExternalClients: true })
            yield return $"{personal}: a node's personal part is not sent to its neighbours, but it is sent to the server for evaluation";
        if (setup is { NeedsProbabilities: true, HasExternalClients: true })
            yield return "algorithm.weighting: inverse_probability assumes that every external client replies before the deadline";
        foreach (var note in OfSecureSums(setup))
            yield return note;
    }

    /// <summary>Returns a note if an algorithm never gets to compress.</summary>
    private static IEnumerable<string> DescribeWarmUp(Experiment experiment)
    {
        if (AlgorithmFacts.WarmUp(experiment) >= experiment.Rounds)
        {
            yield return $"algorithm.{AlgorithmFacts.EntryOf(experiment).WarmUpOption}: the warm-up lasts for the whole run, so "
                + $"{experiment.Algorithm.Name} never compresses";
        }
    }

    /// <summary>Returns notes if the metrics are not those of the models that the clients use.</summary>
    private static IEnumerable<string> DescribeEvaluatedModel(RunSetup setup)
    {
        var experiment = setup.Experiment;
        if (experiment.Evaluation.Personalised)
            yield break;
        if (DescribeUnusedModel(experiment) is { } unused)
        {
            yield return $"evaluation: with {experiment.Algorithm.Name}, train_loss and the test columns use {unused}; "
                + "set personalised: true to evaluate the clients' models";
        }

        if (setup.HasPersonalPart)
        {
            yield return $"{NamePersonalKey(setup)}: train_loss and the test columns use a model whose personal part is untrained; "
                + SuggestPersonalEvaluation(setup);
        }
    }

    private static string NamePersonalKey(RunSetup setup) => setup.Problem.Parts is { HasPersonal: true } ? "model.parts" : "model.buffers";

    private static string SuggestPersonalEvaluation(RunSetup setup) => setup switch
    {
        { TestBed: not null } => "simulate the file with evaluation.personalised: true to evaluate the clients' models",
        { SimulatedClients: 0 } => $"see test_personal_{(setup.Experiment.HasAccuracy ? "accuracy" : "loss")} for the sites' own models",
        _ => "set evaluation.personalised: true to evaluate the clients' models",
    };

    private static string? DescribeUnusedModel(Experiment experiment) => DesignNotes.FindUsedModel(experiment) switch
    {
        UsedModel.Chosen => "only the model that most clients chose",
        UsedModel.Personal when AlgorithmFacts.EntryOf(experiment).NeedsLevels => "a lower-level model that no client trains",
        UsedModel.Personal => "the global model",
        _ => null,
    };

    private static IEnumerable<string> OfSecureSums(RunSetup setup)
    {
        if (setup.Runtime.SecureSum is not { Grid: var grid })
            yield break;
        var masking = setup.HasExternalClients ? Math.Min(grid.Participants, setup.ExternalClients) : grid.Participants;
        if (SecureSimulation.Threshold(masking) == masking)
            yield return $"secure_aggregation: all {masking} clients must complete the protocol, so a round is discarded if one drops out";
        if (grid.ClientBits < 8)
        {
            yield return $"secure_aggregation.bits: with {grid.Participants} participants, each has only ±{grid.Most} quantization levels, "
                + "so rounding errors may exceed the updates; use 32, or a range close to the size of the updates";
        }

        if (setup is { HasExternalClients: true, SimulatedClients: > 0 })
        {
            yield return "secure_aggregation: the server computes the updates of simulated clients itself, so they do not help to hide "
                + "those of external clients";
        }
    }
}
