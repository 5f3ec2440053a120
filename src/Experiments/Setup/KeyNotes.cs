namespace Starling.Experiments.Setup;

/// <summary>Keys that do not do what somebody who sets them may think, though the run can go on.</summary>
internal static class KeyNotes
{
    /// <summary>A sentence for each such key.</summary>
    /// <param name="setup">The experiment, loaded.</param>
    public static IEnumerable<string> Of(RunSetup setup)
    {
        var (experiment, schedule) = (setup.Experiment, setup.Experiment.Schedule);
        if (schedule is { Kind: "rounds" } && schedule.Options.IntegerOrNull("wait_for") is { } wanted
            && MostUpdates(setup) is var updates && wanted > updates)
        {
            yield return $"schedule.wait_for: {updates} clients never send {wanted} updates, so that it has no effect";
        }

        if (schedule is { Kind: "rounds", Staleness.Kind: not "none" } && schedule.Options["late"] is not "use")
            yield return "schedule.staleness: no update is late unless schedule.late is use, so that it has no effect";
        var least = setup.Secure?.Least ?? 1;
        if (experiment.Data.ExternalClients == 0 && experiment.Federation != new FederationSection(least, 600, null))
        {
            yield return $"federation{(setup.Secure is null ? "" : ".round_deadline_seconds")}: it is for external clients, and there are "
                + "none, so that it has no effect";
        }

        if (experiment.Data.ExternalClients > 0 && experiment.Federation.MinClients is var replies
            && MostUpdates(setup) is var most && replies > most)
        {
            yield return $"federation.min_clients: {most} clients never send {replies} replies, so that all are needed";
        }

        if (AlgorithmSetup.WarmUp(experiment) >= experiment.Rounds)
        {
            yield return $"algorithm.{AlgorithmSetup.EntryOf(experiment).WarmUpOption}: the run ends with the warm-up, so that "
                + $"{experiment.Algorithm.Name} never compresses";
        }

        if (AlgorithmSetup.EntryOf(experiment) is { NeedsLevels: true, HasPersonalModels: true } && !experiment.Evaluation.Personalised)
        {
            yield return $"evaluation: train_loss and the test columns of {experiment.Algorithm.Name} are of a lower level on which nobody "
                + "trains; personalised: true measures those of the clients";
        }

        if (AlgorithmSetup.LateSteps(experiment) is > 0 and var late && experiment.Algorithm.Options.NumberOrNull("alpha") == 0)
            yield return $"algorithm.alpha: with 0, what the last {late} steps of a round do to the exchanged fragment is lost";
        if (setup.HasPersonalPart && !experiment.Evaluation.Personalised)
        {
            yield return "model.parts: train_loss and the test columns are of a model whose personal part nobody has trained; "
                + "evaluation.personalised: true measures those of the clients";
        }

        if (setup is { HasPersonalPart: true, IsGossip: true, HasExternalClients: true })
            yield return "model.parts: no neighbour gets a node's personal part, but the server does, to evaluate it";
        if (setup is { NeedsProbabilities: true, HasExternalClients: true })
            yield return "algorithm.weighting: inverse_probability takes every external client to answer in time";
        foreach (var note in OfSteps(experiment, AlgorithmSetup.EntryOf(experiment), setup.Clients).Concat(OfSecureSums(setup)))
            yield return note;
    }

    /// <summary>The most updates that a round can have: how many clients toss a coin for it is not known beforehand.</summary>
    /// <param name="setup">The experiment, loaded.</param>
    public static int MostUpdates(RunSetup setup) => setup.Experiment.Participation.Kind == "uniform"
        ? (setup.Secure?.Drawn ?? setup.Participation).Participants(
            1, [.. Enumerable.Range(0, setup.Clients)], setup.Experiment.Schedule?.Options.NumberOrNull("over_selection") ?? 1).Length
        : setup.Clients;

    private static IEnumerable<string> OfSecureSums(RunSetup setup)
    {
        if (setup.Runtime is not SecureRuntime { Grid: var grid })
            yield break;
        var masking = setup.HasExternalClients ? Math.Min(grid.Participants, setup.Experiment.Data.ExternalClients) : grid.Participants;
        if (SecureCourse.Threshold(masking) == masking)
            yield return $"secure_aggregation: all {masking} clients must stay, so that a round is void where one falls silent";
        if (grid.ClientBits < 8)
        {
            yield return $"secure_aggregation.bits: {grid.Participants} participants leave each only {grid.Most} steps either way, so that "
                + "rounding may drown the updates; use 32, or a range close to them";
        }

        if (grid.MaxSamples is null && setup.Experiment.SecureAggregation!.MaxSamples is not null)
            yield return "secure_aggregation.max_samples: updates are not weighted by samples, so that it has no effect";
        if (setup is { HasExternalClients: true, SimulatedClients: > 0 })
            yield return "secure_aggregation: the server makes the updates of simulated clients itself, so that they hide nobody";
    }

    private static IEnumerable<string> OfSteps(Experiment experiment, AlgorithmEntry entry, int clients)
    {
        if (entry.NeedsSharedData && experiment.Data.Augment is not null)
            yield return $"data.augment: the workers of {entry.Name} must all see the same samples, so that it has no effect";
        if (experiment.Model is { Kind: "subspace", Init.Word: "zeros" })
            yield return "model.init: the gradient of a subspace of zeros is 0, so that it never moves";
        if (entry.IsAsynchronous && experiment.Local.Schedule?.Any(option => option is ("total", null)) == true
            && experiment.Algorithm.Options.IntegerOrNull("events_per_round") is { } events && events != clients)
        {
            yield return $"local.schedule: it counts the steps of a node, so that it ends after {experiment.Rounds} of about "
                + $"{(long)experiment.Rounds * events / clients}; total says how many there are";
        }
    }
}
