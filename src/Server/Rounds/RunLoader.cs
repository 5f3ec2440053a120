namespace Starling.Server.Rounds;

/// <summary>
/// Loads the runs of an aggregator. A run's pending commits outlive it, and are settled before the next run is loaded. Use it only
/// within the aggregator's turns.
/// </summary>
/// <param name="retries">Is reset by each committed round.</param>
internal sealed class RunLoader(AggregatorContext context, RetryLimit retries)
{
    private readonly ExperimentStore _store = context.Silo.Store;
    private Recovery _recovery = new(context);
    private RunCommits? _commits;

    public bool HasDeferredCommits => _commits is { IsDeferred: true };

    /// <summary>Loads the run in order to continue it, after <see cref="CloseCommits"/>. It may roll damaged rounds back.</summary>
    /// <param name="lostRound">See <see cref="RunCommits.LostRound"/>.</param>
    public async Task<(CommittedRun Run, RunCommits Commits)> Load(int lostRound)
    {
        var experiment = await context.Silo.LoadForTraining(context.Id);
        if (experiment.AwaitedStatistics is not null)
        {
            await new StatisticsCollector(experiment, context).Collect();
            experiment = await context.Silo.LoadAsync(context.Id);
        }

        var run = await Task.Run(() => _recovery.Load(experiment));
        await Task.Run(() => _store.DeleteProgress(context.Id));
        _commits = new(run, context, ReportCommit) { LostRound = lostRound };
        return (run, _commits);
    }

    /// <summary>Loads the run of an inactive experiment, which is never rolled back.</summary>
    public async Task<CommittedRun> LoadStopped(LoadedExperiment experiment)
    {
        // If the experiment is resumed, its records are verified again.
        _recovery = new(context);
        await CloseCommits();
        return await Task.Run(() =>
        {
            _store.DeleteProgress(context.Id);
            var commits = new CommitLog(_store, context.Id, experiment.Setup.HasExternalClients);
            foreach (var round in Enumerable.Range(1, _store.RoundsDone(context.Id)))
                commits.Add(_store.RequireCommit(context.Id, round));
            return CommittedRun.Load(experiment, context, commits);
        });
    }

    /// <summary>Stores the files of a finished run, settles its commits, and completes the experiment.</summary>
    public async Task Publish(CommittedRun run, RunCommits commits)
    {
        var result = await Task.Run(() => RunPublisher.Publish(context.Silo, run));
        if (!await commits.FlushPublished())
            return;
        await CloseCommits();
        await context.Experiment.Published(result.FinalHash, result.Remark ?? "");
    }

    /// <inheritdoc cref="Recovery.ReportDamage"/>
    public Task ReportDamage(string reason)
    {
        _recovery.ReportDamage(reason);
        return _commits is null ? Task.CompletedTask : Task.Run(_commits.DiscardDeferred);
    }

    /// <summary>Tries to commit the finished rounds. A failure is ignored, because the next run starts from the stored records.</summary>
    public Task FlushCommits() => _commits is null ? Task.CompletedTask : Task.WhenAny(_commits.Flush());

    /// <inheritdoc cref="RunCommits.Close"/>
    public async Task CloseCommits()
    {
        if (_commits is not null)
            await _commits.Close();
        _commits = null;
    }

    // Called on any thread.
    private void ReportCommit(Commit commit)
    {
        retries.Reset();
        context.Silo.Instruments.Committed(context.Id, commit);
        var round = commit.Record;
        foreach (var (client, reason) in commit.Dropped)
            context.Log.ClientDropped(context.Id, round.Round, client, reason);
        context.Log.RoundDone(context.Id, round.Round, round.Participants, commit.Dropped.Count, round.WallSeconds);
    }
}
