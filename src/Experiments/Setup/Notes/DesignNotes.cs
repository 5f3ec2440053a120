namespace Starling.Experiments.Setup.Notes;

/// <summary>Warns before training if an experiment will not measure what it seems to. Studies print these notes too.</summary>
internal static class DesignNotes
{
    // Sampling a large random graph takes as long as a round.
    private const int MaxSampledGraphs = 64;

    public static IEnumerable<RunFinding> Collect(RunSetup setup)
    {
        string?[] notes = [CheckGossip(setup), CheckCloud(setup), CheckInitialModels(setup.Experiment), .. CheckAssignments(setup)];
        return RunFinding.CreateAll(Severities.Misleading, "design", notes);
    }

    /// <summary>Returns the model that the experiment's clients use.</summary>
    public static UsedModel FindUsedModel(Experiment experiment) =>
        AlgorithmFacts.EntryOf(experiment).FindUsedModel(experiment.Algorithm.Options.Integer);

    private static string? CheckGossip(RunSetup setup)
    {
        const string Consequence = "so no node can reach the averaged model that is evaluated";
        if (setup.Mixing is not { IsIsolated: false, IsFixed: false } mixing || setup.NewExchanges is not null)
            return null;
        var rounds = setup.Experiment.Rounds;
        if (mixing.Period.Count > 1)
        {
            var steps = (long)rounds * setup.Gossip.Phases;
            if (steps >= mixing.Period.Count || GraphSequence.FindMissingPath([.. mixing.Period.Take((int)steps)]) is not { } path)
                return null;
            return $"topology: the run uses only the first {steps} of {mixing.Period.Count} graphs, which do not connect the nodes (no "
                + $"path {path}), {Consequence}; use more rounds, or number the graphs of a file 0, 1, 2 and so on";
        }

        var interval = setup.Experiment.Topology!.Options.IntegerOrNull("redraw_every") ?? 1;
        rounds = (int)Math.Min(rounds, (long)interval * MaxSampledGraphs);
        var graphs = new List<MixingMatrix>();
        for (var round = 1L; round <= rounds; round += interval)
        {
            graphs.Add(mixing.At((int)round, phase: 0));
            if (GraphSequence.FindMissingPath(graphs) is null)
                return null;
        }

        return $"topology: the random graphs of the first {rounds} rounds do not connect the nodes, {Consequence}; use more edges";
    }

    private static string? CheckCloud(RunSetup setup) =>
        setup.Problem.Hierarchy is { EdgeServers: > 1, CloudEvery: var every } && every > setup.Experiment.Rounds
            ? $"hierarchy.cloud_every: the cloud never aggregates in {setup.Experiment.Rounds} rounds, so no client receives the averaged "
                + $"model that is evaluated and saved; use at most {setup.Experiment.Rounds}"
            : null;

    private static string? CheckInitialModels(Experiment experiment) =>
        FindUsedModel(experiment) == UsedModel.Chosen && experiment.Model.Init.Path is not null
            ? "model.init: only model 0 starts from this file, and the others are random; if it is trained, all clients may choose it"
            : null;

    // The order of these clients comes from the user's files. It may be intended, so it is not shuffled.
    private static IEnumerable<string?> CheckAssignments(RunSetup setup)
    {
        if (setup.Experiment.Data.Partition?.Kind is not (null or "contiguous" or "file" or "column") || setup.Data.Train.IsText)
            yield break;
        if (setup.Problem.SubModels is { } models && AlgorithmFacts.RepeatsWidths(setup.Experiment, setup.Clients))
            yield return CheckClasses(setup.Data, "algorithm.widths", client => $"width {models[client].Width}");
        if (setup.Data.Groups is { } groups)
            yield return CheckClasses(setup.Data, "data.groups", client => $"group {groups.GroupOf(client)}");
    }

    private static string? CheckClasses(FederatedData data, string key, Func<int, string> nameCohort)
    {
        if (data.Train.Classes == 0)
            return null;
        var clients = Enumerable.Range(0, data.Partition.Clients);
        var all = CountClasses(clients);
        var narrowest = clients.GroupBy(nameCohort).MinBy(CountClasses)!;
        var own = CountClasses(narrowest);
        return 2 * own > all + 1 || own == all ? null
            : $"{key}: the clients of {narrowest.Key} hold only {own} of {all} classes, so the assignment coincides with the partition; "
                + "reorder the clients, or use a random partition";

        int CountClasses(IEnumerable<int> some) =>
            some.SelectMany(client => data.ClassCounts(client).Index()).Where(one => one.Item > 0).DistinctBy(one => one.Index).Count();
    }
}
