namespace Starling.Server.Rounds;

/// <summary>
/// What the page shows of an experiment that is not complete, beside its curves: made now and then, and once more where it ends early.
/// </summary>
internal sealed class InterimViews(SiloResources silo, ILogger log)
{
    private readonly Throttle _throttle = new();

    /// <summary>Whether it is time to make them.</summary>
    public bool AreDue(CommittedRun run) => _throttle.IsDue && !run.IsOver && run.IsDrawable;

    /// <summary>Makes them, after a committed round.</summary>
    public Task Make(CommittedRun run) => Task.Run(() => _throttle.Do(() => RunPublisher.PublishInterim(silo, run)));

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
            log.ViewsNotMade(e, id);
        }
    }

    // A cancelled experiment may already be deleted, or complete if it was being published.
    private bool HasStates(string id) => silo.Store.Records.HasSubmission(id) && silo.Store.Status(id).Phase != ExperimentPhase.Complete;
}
