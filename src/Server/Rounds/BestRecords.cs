namespace Starling.Server.Rounds;

/// <summary>
/// Stores the models for <c>output.best</c> until the run is complete. A model is written before its round's commit, and stays for as long
/// as the run can be rolled back to a round at which it was the best.
/// </summary>
internal sealed class BestRecords(LoadedExperiment experiment, ExperimentStore store, BestRounds rounds)
{
    // The owner of the records, beside those of RoundOutputs.
    private const int Owner = 2;

    /// <summary>Takes a round that is already committed.</summary>
    public void Restore(RoundRecord record) => rounds.Add(record);

    /// <summary>Takes a finished round with the models after it.</summary>
    public void Add(RoundRecord record, IModels models)
    {
        if (!rounds.Add(record))
            return;
        store.SetOutput(experiment.Id, Owner, record.Round, BestRounds.Encode(record, models));

        // The rounds of external clients cannot be recomputed after a power failure.
        if (experiment.Setup.HasExternalClients)
            store.Records.Flush([Locate(record.Round)]);
        DeleteObsolete(record.Round);
    }

    /// <exception cref="StorageException">The model of the best round is missing or damaged.</exception>
    public void Verify()
    {
        if (rounds.Stored is { } best)
            Read(best);
    }

    /// <inheritdoc cref="BestRounds.SelectModel"/>
    /// <exception cref="StorageException">Its record is missing or damaged.</exception>
    public BestModel? SelectModel(RoundRecord? last, IModels models) => rounds.SelectModel(last, models, Read);

    private RecordKey Locate(int round) => new(experiment.Id, Table.Output, Owner, round);

    private float[] Read(RoundRecord record)
    {
        var output = store.Output(experiment.Id, Owner, record.Round);
        var values = BestRounds.Decode(record, output.Bytes);
        output.Recycle();
        return values ?? throw new StorageException(Locate(record.Round), "it belongs to another attempt at the round");
    }

    // Any round after the committed ones may become the next commit, so their models stay.
    private void DeleteObsolete(int newest)
    {
        var committed = store.RoundsDone(experiment.Id);

        // Another process has continued the experiment, and its rounds are not known here.
        if (committed >= newest)
            return;
        var needed = Recovery.ListCandidates(store, experiment, committed).Select(round => rounds.FindStored(round)?.Round).ToHashSet();
        foreach (var round in store.Records.Rounds(experiment.Id, Table.Output, Owner))
        {
            if (round <= committed && !needed.Contains(round))
                store.Records.Delete(Locate(round));
        }
    }
}
