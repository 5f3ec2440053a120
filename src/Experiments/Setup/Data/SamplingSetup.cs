namespace Starling.Experiments.Setup.Data;

/// <summary>How batches are drawn: <c>local.drop_last</c>, <c>local.shuffle</c>, and the loaders and sample weights of a task.</summary>
internal static class SamplingSetup
{
    /// <summary>Returns the experiment with the settings of the loaders that its task has returned.</summary>
    /// <exception cref="InputException">The clients' loaders differ.</exception>
    public static Experiment FollowLoaders(Experiment experiment, Dataset samples)
    {
        var local = experiment.Local;
        if (samples.Task?.Loaders is not [var first, ..] loaders || local.BatchSize is null)
            return experiment;
        if (loaders.Any(loader => loader.DropLast != first.DropLast || loader.Shuffle != first.Shuffle))
            throw new InputException($"{experiment.Model.Kind}.data: the clients' loaders differ in drop_last or shuffle; use the same.");
        local = local with { DropLast = local.DropLast || first.DropLast, Shuffle = local.Shuffle && first.Shuffle };
        return experiment with { Local = local };
    }

    /// <summary>Returns the options with the task's sample weights.</summary>
    /// <param name="local">The options.</param>
    /// <param name="experiment">The experiment.</param>
    /// <param name="samples">The training samples.</param>
    /// <param name="clients">The clients in this process.</param>
    /// <param name="rowsOf">Returns the rows of a client's samples.</param>
    /// <exception cref="InputException">A setting would have no effect, or leave a client without a batch.</exception>
    public static LocalOptions WithSampling(
        this LocalOptions local, Experiment experiment, Dataset samples, IEnumerable<int> clients, Func<int, int[]> rowsOf)
    {
        var hasWeights = samples.Task?.Weights.Count > 0;
        if (local is { DropLast: false, Shuffle: true } && !hasWeights)
            return local;
        CheckSettings(experiment, hasWeights);
        foreach (var client in clients)
            CheckClient(experiment, samples, client, rowsOf(client));
        return hasWeights ? local with { SampleWeights = client => samples.References!.GetWeights(rowsOf(client)) } : local;
    }

    /// <summary>Whether <c>local.drop_last</c> is set, and a client has less than one batch.</summary>
    public static bool LacksFullBatch(LocalOptions local, int samples) => local.DropLast && samples > 0 && samples < local.BatchSize;

    /// <summary>Returns how to give a small client some number of samples, with only the keys that the partition has.</summary>
    public static string AdviseMoreSamples(Experiment experiment, int samples)
    {
        var partition = experiment.Data.Partition;
        var options = partition is null ? [] : experiment.Catalogue.Partitions.Named(partition.Kind).Options;
        if (options.Any(option => option.Name == "min_samples"))
            return $"set data.partition.min_samples: {samples}";
        if (partition?.Options["sigma"] is > 0.0 && partition.Kind != FeatureNoisePartition.Kind.Name)
            return "lower data.partition.sigma";
        return "give that client more samples";
    }

    private static void CheckSettings(Experiment experiment, bool hasWeights)
    {
        var local = experiment.Local;
        if (hasWeights && !local.Shuffle)
            throw new InputException($"local.shuffle: {experiment.Model.Kind} draws its samples at random, by weight; use true.");
        if (FindObstacle(experiment) is not { } obstacle)
            return;
        if (hasWeights)
            throw new InputException($"{experiment.Model.Kind}: sample weights cannot be used, because {obstacle}; remove one of the two.");
        var key = local.DropLast ? "drop_last" : "shuffle";
        throw new InputException($"local.{key}: this setting, or that of a task's loader, cannot be used, because {obstacle}; remove it.");
    }

    /// <summary>Returns why the experiment does not divide epochs into batches, or null if it does.</summary>
    public static string? FindObstacle(Experiment experiment) => experiment.Local switch
    {
        { BatchSize: null } => "batch_size: full takes all samples",
        { Privacy: not null } => "local.privacy accounts for its own sampling",
        { Curriculum: not null } => "local.curriculum chooses the samples",
        _ when AlgorithmFacts.UsesCoding(experiment) => $"{experiment.Algorithm.Name} uses fixed chunks",
        _ => null,
    };

    private static void CheckClient(Experiment experiment, Dataset samples, int client, int[] rows)
    {
        // With local.steps, such a client uses all its samples in each step. An epoch or a DataLoader would be empty.
        var hasLoader = samples.Task?.Loaders is [_, ..];
        if (LacksFullBatch(experiment.Local, rows.Length) && (experiment.Local.Steps is null || hasLoader))
        {
            throw new InputException(
                $"local.drop_last: client {client} has only {rows.Length} samples, so it would get no batch; lower local.batch_size, "
                + $"{(hasLoader ? "" : "use local.steps, ")}or {AdviseMoreSamples(experiment, experiment.Local.BatchSize!.Value)}.");
        }

        if (samples.References?.GetWeights(rows)?.Sum() is 0 or double.PositiveInfinity)
            throw new InputException($"{experiment.Model.Kind}: the sample weights of client {client} must have a finite sum above 0.");
    }
}
