namespace Starling.Experiments.Setup.Data;

/// <summary>The key <c>federation.test_bed</c>, with which one file runs either on real devices or as a simulation.</summary>
internal static class TestBedSetup
{
    private const string Key = "federation.test_bed";

    /// <summary>Returns the experiment that one process runs. Its resolved file differs, so no study takes it for a real run.</summary>
    /// <exception cref="InputException">The experiment needs real clients, such as a buffered schedule without devices.</exception>
    public static Experiment ToSimulation(Experiment experiment)
    {
        if (!experiment.Federation.TestBed)
            return experiment;
        var federation = experiment.Federation with { TestBed = false, Sites = null };
        var simulation = experiment with { Federation = federation, SimulatesTestBed = true };
        CheckKeys(simulation);
        return simulation;
    }

    /// <summary>Applies the rules for external clients to a test bed, before its data is loaded.</summary>
    /// <exception cref="InputException">Devices cannot run it.</exception>
    public static void Check(Experiment experiment)
    {
        if (!experiment.Federation.TestBed)
            return;
        if (TaskSetup.IsTask(experiment))
            throw new InputException($"{Key}: a Python task loads its own samples; use data.external_clients instead.");
        CheckKeys(experiment);
    }

    /// <summary>Returns the samples of the devices, or null if the experiment is not a test bed.</summary>
    /// <exception cref="InputException">They cannot be sent.</exception>
    public static DeviceSamples? CreateSamples(DataStage stage)
    {
        if (stage.Experiment.Federation is not { TestBed: true } federation)
            return null;
        var train = stage.Original.Train;
        var partition = stage.Data.Partition;
        if (stage.Data.IsText || train.IsText)
            throw new InputException($"{Key}: text cannot be sent to devices; remove this key.");
        if (train.DoubleColumns is [var feature, ..])
            throw new InputException($"{Key}: feature {feature} needs float64, but devices get float32; subtract a constant from it.");
        if (federation.Sites is { } names && names.Count != partition.Clients)
            throw new InputException($"federation.sites: the test bed has {partition.Clients} clients; list one token name for each.");
        for (var client = 0; client < partition.Clients; client++)
        {
            if (partition.Count(client) == 0)
                throw new InputException($"{Key}: client {client} has no samples; use fewer clients, or a more even partition.");
            if (!DeviceSamples.Fit(partition.Count(client), train.Features))
                throw new InputException($"{Key}: the samples of client {client} exceed 2 GB; use more clients, or fewer samples.");
        }

        return new(train, partition);
    }

    private static void CheckKeys(Experiment experiment)
    {
        try
        {
            ExperimentFile.Check(experiment, experiment.Federation.TestBed);
        }
        catch (InputException e)
        {
            // The caller finds the line of an error that starts with its key.
            throw InputException.From([.. e.Details.Select(fault => fault.MoveTo(""))]);
        }
    }
}
