namespace Starling.Server.Silos;

/// <summary>Has deferred rounds committed before their states are released, so that an orderly stop loses no finished round.</summary>
internal static class FinishedRounds
{
    /// <summary>Commits the rounds of every experiment whose states this silo may hold. Call it before the silo stops.</summary>
    public static Task CommitAll(SiloResources silo, IGrainFactory grains) => Task.WhenAll(silo.Experiments.Ids
        .Where(id => silo.Experiments.FindLoaded(id) is [var loaded, ..] && CommitPolicy.DefersCommits(loaded.Setup))
        .Select(id => Commit(id, silo, grains)));

    /// <summary>Commits the rounds of one experiment, if its aggregator can be reached.</summary>
    public static async Task Commit(string id, SiloResources silo, IGrainFactory grains)
    {
        if (!silo.Cluster.AllKnow(typeof(IDeferringAggregator)))
            return;
        try
        {
            await grains.GetGrain<IDeferringAggregator>(id).CommitFinishedRounds();
        }
        catch (Exception e) when (WorkFailure.IsTransient(e))
        {
            // As after a crash, the rounds are recomputed when the experiment resumes.
        }
    }
}
