namespace Starling.Runs.Observations;

/// <summary>Whether the evaluated model is one that the clients use.</summary>
internal static class ModelObservations
{
    /// <summary>The algorithm itself doubts its final model.</summary>
    public static Observation Unreliable { get; } = new("unreliable", run => run.Remark);

    /// <summary>The nodes of a decentralised run never exchanged anything.</summary>
    public static Observation NothingSent { get; } = new("nothing_sent", run =>
        run is { Mixing.IsIsolated: false, IsComplete: true } && run.Records.All(record => record.BytesUp == 0)
            ? "No node sent a message, so each trained alone, and no node has the averaged model that is evaluated and saved. Check "
                + "topology, participation and availability."
            : null);

    /// <summary>The last round lacks the sharpness that was requested.</summary>
    public static Observation NoSharpness { get; } = new("no_sharpness", run =>
        run is { IsComplete: true, Records: [.., var last] } && last.ExtraOf(LandscapeMetrics.Sharpness) is null
        && run.Experiment.ListLandscapeMetrics().Contains(LandscapeMetrics.Sharpness)
            ? "The sharpness is empty, because its iteration did not converge. The largest eigenvalue may be close to zero, or the "
                + "second derivatives may not be finite."
            : null);

    /// <summary>How the clients are divided among the server's models.</summary>
    public static Observation Choices { get; } = new("model_choices", run =>
    {
        if (run.ClientsPerModel is not { } counts)
            return null;
        var sizes = $"Clients that chose each of the {counts.Count} models: {string.Join(", ", counts)}.";
        if (counts.Count(count => count > 0) > 1 || counts.Sum() < 2)
            return sizes;
        var remedy = run.Experiment.Model.Init.Path is null
            ? "Try another seed, or use fedavg if the clients are alike."
            : "Only model 0 starts from model.init; remove that key.";
        return $"{sizes} All {counts.Sum()} clients chose the same model, so the run amounts to FedAvg with {counts.Count} times the "
            + $"download. {remedy}";
    });

    /// <summary>Creates the threads for evaluating a final model.</summary>
    public static Workers CreateWorkers(RunSetup setup) =>
        new(MemoryEstimate.Of(setup).LimitThreads(setup.Experiment.Parallelism ?? 1), setup.Architecture, setup.Data.Train);

    /// <summary>Counts the evaluated clients that choose each model, shape (k). Null with one model, or if a loss is not finite.</summary>
    public static int[]? CountChoices(RunSoFar run)
    {
        var setup = run.Setup.At(run.Records.Count);
        var counts = new int[AlgorithmFacts.ModelCount(setup.Experiment)];
        if (counts.Length < 2 || run.Models is not ClientModels models)
            return null;
        var workers = CreateWorkers(setup);
        try
        {
            workers.ForEach(ModelEvaluation.ClientsOf(setup), setup.Data.Partition.Count, (client, objective) =>
                Interlocked.Increment(ref counts[models.ModelFor(setup.ObjectiveOf(objective, client))!.Index]));
            return counts;
        }
        catch (NotFiniteNumberException)
        {
            return null;
        }
    }
}
