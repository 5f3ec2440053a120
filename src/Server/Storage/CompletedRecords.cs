namespace Starling.Server.Storage;

/// <summary>Removes the records that were needed only to run an experiment, once it is complete.</summary>
internal static class CompletedRecords
{
    // No command reads these tables of a complete experiment. The run's files include a copy of the inputs.
    private static readonly Table[] _unused =
        [Table.Input, Table.Server, Table.Client, Table.Broadcast, Table.Details, Table.SecureSum, Table.Output, Table.Progress];

    /// <summary>Removes the states and inputs. It is safe to repeat, and to call from several silos at once.</summary>
    /// <param name="status">The experiment's status, which must be complete.</param>
    /// <returns>False if there was nothing to remove, or if a newer version wrote any of the experiment's records.</returns>
    public static bool Clean(IRecordStore records, string id, ExperimentStatus status)
    {
        var tables = records.Tables(id);
        Table[] unused = [.. tables.Intersect(_unused)];
        if (unused.Length == 0 || !tables.Contains(Table.Run) || records.HasNewerRecords(id))
            return false;

        // The result may have been stored without a flush.
        FlushResult(records, id);
        var completion = new RecordKey(id, Table.Completion);
        if (records.Rounds(id, Table.Completion).Count == 0)
            records.Write(completion, JsonSerializer.SerializeToUtf8Bytes(status));
        records.Flush([new(id, Table.Status), completion]);
        foreach (var table in unused)
            records.DeleteAll(id, table);
        return true;
    }

    /// <summary>Makes the records from which a run is fetched survive a power failure.</summary>
    public static void FlushResult(IRecordStore records, string id) => records.Flush(ListResultKeys(records, id));

    /// <summary>Returns the final status of an experiment whose states have been removed, and null for any other.</summary>
    /// <exception cref="StorageException">The record is damaged.</exception>
    public static ExperimentStatus? ReadFinalStatus(IRecordStore records, string id) =>
        records.ReadDocument<ExperimentStatus>(new(id, Table.Completion));

    /// <summary>Stops a silo that has missed the end of an experiment from taking its removed states for damaged ones.</summary>
    /// <exception cref="OperationCanceledException">The states have been removed.</exception>
    public static void ThrowIfCleaned(IRecordStore records, string id)
    {
        if (records.Rounds(id, Table.Completion).Count > 0)
            throw new OperationCanceledException($"Experiment {id} is already complete.");
    }

    private static IEnumerable<RecordKey> ListResultKeys(IRecordStore records, string id)
    {
        yield return new(id, Table.Submission);
        yield return new(id, Table.Run);
        var files = new ExperimentStore(records).RunFiles(id) ?? [];
        for (var file = 0; file < files.Count; file++)
        {
            foreach (var chunk in records.Rounds(id, Table.RunFile, file))
                yield return new(id, Table.RunFile, file, chunk);
        }
    }
}
