namespace Starling.Experiments.Setup;

/// <summary>The data of an experiment, dealt out to its clients.</summary>
internal static class ExperimentData
{
    /// <summary>
    /// Reads them. A stored experiment has the hash of its data, which tells whether it began with today's reading of the files or with an
    /// earlier one.
    /// </summary>
    /// <exception cref="InputException">A file or a value cannot be used, or the data are others than before.</exception>
    public static FederatedData Read(Experiment experiment)
    {
        var wanted = experiment.Data.Sha256;
        if (experiment.LaterRules.IsStored && wanted is not null)
        {
            try
            {
                var today = Read(experiment, LaterRules.OfNew);
                if (ExperimentSetup.DataHash(today) == wanted)
                    return today;
            }
            catch (InputException)
            {
                // What is wrong whatever the reading is found again below.
            }
        }

        var data = Read(experiment, experiment.LaterRules);
        var hash = wanted is null ? null : ExperimentSetup.DataHash(data);
        return hash == wanted ? data : throw new InputException(
            $"data.sha256: the dataset's hash is {hash}, not {wanted}; this is not the dataset that the experiment was created with.");
    }

    private static FederatedData Read(Experiment experiment, LaterRules laterRules)
    {
        var (catalogue, section, partition) = (experiment.Catalogue, experiment.Data, experiment.Data.Partition);
        var task = new DataTask(new(experiment.Seed), new(DataFolders.Default, () => new Downloader(new())))
        {
            Labels = experiment.Model.HasClasses ? LabelUse.Classes : LabelUse.Targets,
            NeedsImages = catalogue.Models.Named(experiment.Model.Kind).NeedsImages,
            Partition = partition is null ? null : catalogue.Partitions.Named(partition.Kind),
            PartitionOptions = partition?.Options ?? OptionValues.None,
            Validates = experiment.Evaluation.Split == EvaluationSection.Validation,
            LaterRules = laterRules,
            Recent = experiment.Recent,
        };
        return DataLoader.Load(catalogue.Sources.Named(section.Source), section.Options, task);
    }
}
