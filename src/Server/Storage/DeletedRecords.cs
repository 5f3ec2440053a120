namespace Starling.Server.Storage;

/// <summary>
/// Deletes experiments. An experiment ceases to exist with its submission. A tombstone, which is written before that, lets any silo find
/// the remaining records after a crash, as well as those that unfinished work stores later.
/// </summary>
internal static class DeletedRecords
{
    /// <summary>The status that clients and grains see if they still refer to a deleted experiment.</summary>
    public static ExperimentStatus Status { get; } = new(ExperimentPhase.Cancelled, "The experiment was deleted.", null);

    public static bool HasSubmission(this IRecordStore records, string id) => records.Rounds(id, Table.Submission).Count > 0;

    public static bool HasTombstone(this IRecordStore records, string id) => records.Rounds(id, Table.Deletion).Count > 0;

    /// <summary>Reads a status. <see cref="ExperimentStore.Status"/> alone would take a deleted experiment for a queued one.</summary>
    public static ExperimentStatus ReadStatusOrDeleted(this ExperimentStore store, string id)
    {
        var status = store.Status(id);
        return store.Records.HasSubmission(id) ? status : Status;
    }

    /// <summary>Makes an inactive experiment disappear. Call <see cref="Purge"/> next.</summary>
    public static void MarkDeleted(IRecordStore records, string id)
    {
        var tombstone = new RecordKey(id, Table.Deletion);
        try
        {
            records.Write(tombstone, []);
        }
        catch (IOException)
        {
            // A full disk has no room for the tombstone. The experiment stays listed meanwhile, so the deletion can be repeated.
            foreach (var table in (Table[])[Table.RunFile, Table.Client, Table.Server, Table.Input])
                records.DeleteAll(id, table);
            records.Write(tombstone, []);
        }

        records.Delete(new(id, Table.Submission));
    }

    /// <summary>Removes all records but the tombstone. It is safe to repeat, and to call from several silos at once.</summary>
    public static void Purge(IRecordStore records, string id)
    {
        // An experiment that is listed as active and has no status would count as queued.
        records.Delete(new(id, Table.Active));
        foreach (var table in records.Tables(id).Where(table => table != Table.Deletion))
            records.DeleteAll(id, table);
    }
}
