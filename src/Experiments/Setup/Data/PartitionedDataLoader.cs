namespace Starling.Experiments.Setup.Data;

/// <summary>The data of an experiment, dealt out to its clients.</summary>
internal static class PartitionedDataLoader
{
    private const string PreviousReading =
        "data: this run reads its files as the version that started it did, which either rounded a column of large values to float32 "
        + "before normalising it, or used a Parquet column of times or durations as a feature. Start a new run to correct this.";

    /// <summary>
    /// Reads them. A stored experiment has the hash of its data, which tells whether it began with today's reading of the files or with an
    /// earlier one.
    /// </summary>
    /// <exception cref="InputException">A file or a value cannot be used, or the data are others than before.</exception>
    public static FederatedData Read(Experiment experiment)
    {
        var data = ReadMatchingHash(experiment);
        if (data.AmbiguousColumns is { } error)
            experiment.Rules.Reject(error);
        return data;
    }

    /// <summary>Returns the SHA-256 of the training and test samples, in lower-case hexadecimal.</summary>
    public static string ComputeHash(FederatedData data) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(
            $"{data.Train.Sha256} {data.Test?.Sha256}{(data.JoinsClients ? " joined clients" : "")}"
            + (data.Upper is { } upper ? $" upper {upper.Samples.Sha256}" : ""))));

    private static FederatedData ReadMatchingHash(Experiment experiment)
    {
        var wanted = experiment.Data.Sha256;
        var isStored = !experiment.Rules.Has(Rule.KnownReading);
        if (isStored && wanted is not null)
        {
            if (Matching(experiment, RunOrigins.WithCurrentReading(experiment.Rules)) is { } today)
                return today;
            if (Matching(experiment, RunOrigins.WithPreviousReading(experiment.Rules)) is { } previous)
                return previous.Train.Task is not null ? previous : previous with { Notes = [.. previous.Notes, PreviousReading] };
        }

        var data = Read(experiment, experiment.Rules);
        var hash = wanted is null ? null : ComputeHash(data);

        // A new experiment may quote the hash that an earlier version gave for the same files.
        return hash == wanted || (!isStored && HasEarlierHash(experiment, data))
            ? data
            : throw new InputException(
                $"data.sha256: the dataset's hash is {hash}, not {wanted}; this is not the dataset that the experiment was created with.");
    }

    private static bool HasEarlierHash(Experiment experiment, FederatedData data)
    {
        var uncorrected = data.HasTestFilesInPath ? RunOrigins.WithTestFilesInTraining(experiment.Rules) : experiment.Rules;
        return Matching(experiment, RunOrigins.WithPreviousReading(uncorrected)) is not null
            || (data.HasTestFilesInPath && Matching(experiment, RunOrigins.WithCurrentReading(uncorrected)) is not null);
    }

    private static FederatedData? Matching(Experiment experiment, RunRules rules)
    {
        try
        {
            var data = Read(experiment, rules);
            return ComputeHash(data) == experiment.Data.Sha256 ? data : null;
        }
        catch (InputException)
        {
            // The caller reports the errors of the reading that it falls back on.
            return null;
        }
    }

    private static FederatedData Read(Experiment experiment, RunRules rules)
    {
        var (catalogue, section, partition) = (experiment.Catalogue, experiment.Data, experiment.Data.Partition);
        var task = new DataTask(new(experiment.Seed), new(DataFolders.Default, () => new Downloader(new())))
        {
            Labels = experiment.Model.HasClasses ? LabelUse.Classes : LabelUse.Targets,
            NeedsImages = catalogue.Models.Named(experiment.Model.Kind).NeedsImages,
            Partition = partition is null ? null : catalogue.Partitions.Named(partition.Kind),
            PartitionOptions = partition?.Options ?? OptionValues.None,
            Validates = experiment.Evaluation.Split == EvaluationSection.Validation,
            Normalises = section.Normalise is not null,
            NeedsTwoClasses = experiment.Model.Loss == "logistic" && !catalogue.Models.Named(experiment.Model.Kind).HasOwnLoss,
            NeedsClientTests = experiment.Evaluation is { Personalised: true, ClientTestFraction: 0 },
            SelectTrainingRows = data => HeldOutSamples.Split(experiment, data).TrainingRows(),
            Rules = rules,
            Recent = experiment.Recent,
            Context = TaskSetup.CreateContext(experiment),
            NeedsAllFields = TaskSetup.IsTorchTask(experiment),
        };
        return DataLoader.Load(catalogue.Sources.Named(section.Source), section.Options, task);
    }
}
