namespace Starling.Server.Rounds;

/// <summary>
/// What the page shows of an experiment that is not complete, beside its curves: made now and then, and once more where it ends early.
/// </summary>
internal sealed class InterimViews(SiloResources silo, ILogger log)
{
    private static readonly TimeSpan _stallTime = TimeSpan.FromSeconds(3);

    private readonly Throttle _throttle = new();
    private readonly Throttle _stallThrottle = new();
    private int _roundShown;

    /// <summary>Whether it is time to make them.</summary>
    public bool AreDue(CommittedRun run) => _throttle.IsDue && !run.IsOver && run.IsDrawable;

    /// <summary>Makes them, after a committed round.</summary>
    public Task Make(CommittedRun run) => Task.Run(() => _throttle.Do(() => Publish(run)));

    /// <summary>Brings the views up to date while a round waits for external clients, which it may do indefinitely.</summary>
    /// <param name="round">The round in progress. Do not commit it before this method has returned.</param>
    public async Task MakeIfStalled(CommittedRun run, Task round, AggregatorContext context)
    {
        // The round may change the engine at any moment, so the views need a copy, for which a large model leaves no room.
        if (!run.Experiment.Setup.HasExternalClients || run.Experiment.IsLarge || run.Executor.DefersCommits)
            return;
        if (run.Commits.Count == 0 || run.Commits.Count == _roundShown)
            return;
        do
        {
            await round.EndsWithin(_stallTime, silo.Time);
        }
        while (!round.IsCompleted && !_stallThrottle.IsDue);

        if (!round.IsCompleted && run.IsDrawable)
            await Task.Run(() => _stallThrottle.Do(() => PublishCopy(run, context)));
    }

    /// <summary>Makes those after the last round of an experiment that was cancelled or has failed. A fault is logged.</summary>
    /// <param name="load">Loads its committed rounds.</param>
    public async Task MakeLast(string id, Func<Task<CommittedRun>> load, IExperimentGrain experiment)
    {
        try
        {
            if (!await Task.Run(() => HasStates(id)))
                return;
            var run = await load();
            if (run.Commits.Count > 0 && run.IsDrawable && !await experiment.MayContinue())
                await Task.Run(() => RunPublisher.PublishInterim(silo, run));
        }
        catch (Exception e)
        {
            var isNeeded = await Task.WhenAny(Task.Run(() => HasStates(id)));
            if (!isNeeded.IsCompletedSuccessfully || await isNeeded)
                log.ViewsNotMade(e, id);
        }
    }

    private void PublishCopy(CommittedRun run, AggregatorContext context)
    {
        try
        {
            Publish(CommittedRun.Load(run.Experiment, context, run.Commits));
        }
        catch (StorageException e)
        {
            // The run in memory is intact, and its next commit supersedes the damaged state.
            log.ViewsNotMade(e, context.Id);
        }
    }

    private void Publish(CommittedRun run)
    {
        RunPublisher.PublishInterim(silo, run);
        _roundShown = run.Commits.Count;
    }

    // A cancelled experiment may already be deleted, or complete if it was being published.
    private bool HasStates(string id) => silo.Store.Records.HasSubmission(id) && silo.Store.Status(id).Phase != ExperimentPhase.Complete;
}
