namespace Starling.Experiments.Setup.Data;

/// <summary>Finds out how the version that started a run has read its files.</summary>
internal static class StoredReading
{
    private const EarlierReading BeforeTables =
        EarlierReading.TextOrder | EarlierReading.CaseSensitive | EarlierReading.WithSplitFiles | EarlierReading.WithCopies;

    private static readonly RunFinding _otherReading = new(
        Severities.Misleading,
        Topics.EarlierVersion,
        "data: this run misreads names, images, dates or large values in its files, as the version that started it did, because its "
        + "checkpoint depends on that. A new run reads them correctly.");

    private static readonly EarlierReading[] _readings =
    [
        EarlierReading.None, EarlierReading.Rounded, EarlierReading.Rounded | EarlierReading.AsStored,
    ];

    private static readonly EarlierReading[] _ofVersions = [EarlierReading.None, BeforeTables, BeforeTables | EarlierReading.WithTestFiles];

    /// <summary>Returns the data in the reading that has the experiment's hash, or null if none has.</summary>
    /// <param name="kept">What the run is known to read in an earlier way.</param>
    public static FederatedData? Find(Experiment experiment, EarlierReading kept)
    {
        foreach (var reading in _readings)
        {
            var data = TryRead(experiment, reading | kept);
            if (data is null || PartitionedDataLoader.ComputeHash(data) != experiment.Data.Sha256)
                continue;

            // The samples of a task are the same in every reading, and only their hash differs.
            var isSound = reading == EarlierReading.None || data.Train.Task is not null;
            return isSound ? data : data.AddFindings([_otherReading]);
        }

        return null;
    }

    /// <summary>Whether any version has given the experiment's hash to its files.</summary>
    public static bool Exists(Experiment experiment) => _ofVersions.Any(reading => Find(experiment, reading) is not null);

    private static FederatedData? TryRead(Experiment experiment, EarlierReading reading)
    {
        try
        {
            return PartitionedDataLoader.Load(experiment, experiment.Origin with { Reading = reading });
        }
        catch (InputException)
        {
            // The caller reports the errors of today's reading.
            return null;
        }
    }
}
