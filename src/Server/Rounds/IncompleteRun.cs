namespace Starling.Server.Rounds;

/// <summary>Writes the run directory of an experiment that has stopped early, as of its last committed round.</summary>
internal static class IncompleteRun
{
    private const string NoteFile = "incomplete.txt";

    /// <summary>Writes the metrics, the model and a note. If the model cannot be loaded, the note gives the reason.</summary>
    /// <exception cref="ApiProblem">The disk is full.</exception>
    public static async Task Write(RunFolder folder, AggregatorContext context, Submission submission, ExperimentStatus status)
    {
        try
        {
            var contents = await WriteFiles(folder, context, submission, status);
            AtomicFile.Write(folder.In(NoteFile), $"Experiment {context.Id} is not complete ({status.State}). {contents}\n");
        }
        catch (IOException e) when (StorageException.IsDiskFull(e))
        {
            // Clients silently retry while a server is unavailable, but a full disk needs the operator.
            throw new ApiProblem(ProblemKind.Precondition, $"Experiment {context.Id} cannot be fetched. {StorageException.DiskFull}")
            {
                Http = StatusCodes.Status503ServiceUnavailable,
            };
        }
    }

    // Returns a description of what was written.
    private static async Task<string> WriteFiles(
        RunFolder folder, AggregatorContext context, Submission submission, ExperimentStatus status)
    {
        var (commits, damage) = ReadIntactCommits(context.Silo.Store, context.Id, submission);
        LoadedExperiment? experiment = null;
        try
        {
            experiment = await context.Silo.LoadAsync(context.Id);
            if (damage is not null)
                throw damage;
            Directory.CreateDirectory(folder.Path);
            var run = CommittedRun.Load(experiment, context, commits);
            RunPublisher.WriteIncomplete(context.Silo.Store, folder, run, status);
            return $"These are its metrics and its model after round {run.Commits.Count} of {submission.Rounds}.";
        }
        catch (Exception e) when (e is StarlingException or OutOfMemoryException)
        {
            // Whatever made the experiment fail, such as a missing dataset, may also keep it from loading.
            WriteMetricsOnly(folder, submission, commits);
            var metrics = $"These are its metrics up to round {(commits is [.., var last] ? last.Record.Round : 0)} of {submission.Rounds}";
            if (e is StorageException && experiment is not null && WriteIntactModel(folder, context, experiment, commits) is { } round)
                return $"{metrics}, and its last intact model, that after round {round}. {e.Message}";
            return $"{metrics}. Its model cannot be loaded: {e.Message}";
        }
    }

    private static (CommitLog Commits, StorageException? Damage) ReadIntactCommits(ExperimentStore store, string id, Submission submission)
    {
        var commits = new CommitLog(store, id, submission.ExternalClients > 0);
        StorageException? damage = null;
        foreach (var round in Enumerable.Range(1, store.RoundsDone(id)))
        {
            try
            {
                commits.Add(store.RequireCommit(id, round));
            }
            catch (StorageException e)
            {
                damage ??= e;
            }
        }

        return (commits, damage);
    }

    // Returns the model's round, or null if no stored model is intact.
    private static int? WriteIntactModel(RunFolder folder, AggregatorContext context, LoadedExperiment experiment, CommitLog commits)
    {
        // Personal models would need the state of every client.
        var description = experiment.Setup.Experiment;
        var evaluation = description.Evaluation with { Personalised = false };
        var setup = experiment.Setup with { Experiment = description with { Evaluation = evaluation } };
        var rounds = commits.Select(commit => commit.Record.Round).ToArray();
        foreach (var round in Recovery.ListCandidates(context.Silo.Store, experiment, rounds.LastOrDefault()).Intersect(rounds))
        {
            try
            {
                ModelFiles.Write(folder, setup, CommittedRun.LoadModels(experiment, context, commits.CopyUpTo(round)));
                return round;
            }
            catch (StorageException)
            {
                // The previous model may be intact.
            }
        }

        return null;
    }

    private static void WriteMetricsOnly(RunFolder folder, Submission submission, CommitLog commits)
    {
        Folders.DeleteTree(folder.Path);
        Directory.CreateDirectory(folder.Path);
        AtomicFile.Write(folder.Experiment, submission.Resolved);
        new MetricsCsv(folder.Metrics, [.. commits.Select(commit => commit.Record)]).Dispose();
    }
}
