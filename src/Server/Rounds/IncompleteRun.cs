namespace Starling.Server.Rounds;

/// <summary>Writes the run directory of an experiment that has stopped early, as of its last committed round.</summary>
internal static class IncompleteRun
{
    private const string NoteFile = "incomplete.txt";

    /// <summary>Writes the metrics, the model and a note. If the model cannot be loaded, the note gives the reason.</summary>
    public static async Task Write(RunFolder folder, AggregatorContext context, Submission submission, ExperimentStatus status)
    {
        var records = ReadRecords(context.Silo.Store, context.Id);
        string contents;
        try
        {
            Directory.CreateDirectory(folder.Path);
            var run = await LoadRun(context, records.Count);
            RunPublisher.WriteIncomplete(
                context.Silo.Store, folder, run, status.Phase == ExperimentPhase.Diverged ? "diverged" : "interrupted");
            contents = $"These are its metrics and its model after round {run.Commits.Count} of {submission.Rounds}.";
        }
        catch (Exception e) when (e is StarlingException or OutOfMemoryException)
        {
            // Whatever made the experiment fail, such as a missing dataset, may also keep it from loading.
            WriteMetricsOnly(folder, submission, records);
            contents = $"These are its metrics up to round {records.Count} of {submission.Rounds}. Its model cannot be loaded: {e.Message}";
        }

        AtomicFile.Write(folder.In(NoteFile), $"Experiment {context.Id} is not complete ({status.State}). {contents}\n");
    }

    private static List<RoundRecord> ReadRecords(ExperimentStore store, string id)
    {
        var records = new List<RoundRecord>();
        foreach (var round in Enumerable.Range(1, store.RoundsDone(id)))
        {
            var commit = store.Commit(id, round) ?? throw new StorageException(new(id, Table.Commit, 0, round), "it is missing");
            records.Add(commit.Record);
        }

        return records;
    }

    private static async Task<CommittedRun> LoadRun(AggregatorContext context, int round)
    {
        var experiment = await context.Silo.LoadAsync(context.Id);

        // Loading rolls damaged rounds back, which a download must not do. Reading the state first throws instead.
        if (!experiment.Setup.IsGossip)
            context.Silo.Store.Server(context.Id, round).Recycle();
        return CommittedRun.Load(experiment, context);
    }

    private static void WriteMetricsOnly(RunFolder folder, Submission submission, List<RoundRecord> records)
    {
        Folders.DeleteTree(folder.Path);
        Directory.CreateDirectory(folder.Path);
        AtomicFile.Write(folder.Experiment, submission.ResolvedOrText);
        new MetricsCsv(folder.Metrics, records).Dispose();
    }
}
