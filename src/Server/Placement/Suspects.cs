namespace Starling.Server.Placement;

/// <summary>
/// This silo's list of the experiments that may have crashed a silo. Only a crash adds one, so the records of all active experiments are
/// read only when the membership has changed. Thread-safe. Calls block.
/// </summary>
internal sealed class Suspects(ExperimentStore store, ClusterView cluster)
{
    private volatile Listing? _listing;

    /// <summary>Returns the experiment that must now run alone, or null. A trial that has begun comes first.</summary>
    public string? FindFirst()
    {
        var version = cluster.Version;
        var ids = _listing is { } known && known.Version == version ? known.Ids : store.Active();
        var suspects = ids.Select(id => (Id: id, Losses: ReadLosses(id)))
            .Where(entry => entry.Losses.Trial != TrialStage.None && store.ReadStatusOrDeleted(entry.Id).IsActive)
            .ToArray();
        _listing = new(version, Array.ConvertAll(suspects, entry => entry.Id));
        return suspects.Where(entry => entry.Losses.MustRunAlone)
            .OrderBy(entry => entry.Losses.Silo is null)
            .Select(entry => entry.Id)
            .FirstOrDefault();
    }

    /// <summary>Adds the loss of the recorded silo if it has ended, so that all silos agree before the new count is stored.</summary>
    public LossRecord CountNewLoss(string id, LossRecord stored) =>
        stored.Silo is { } silo && cluster.HasEnded(silo) ? stored.AddLoss(store.RoundsFinished(id) + 1) : stored;

    private LossRecord ReadLosses(string id)
    {
        try
        {
            return CountNewLoss(id, store.ReadLosses(id));
        }
        catch (NewerVersionException)
        {
            // That experiment pauses, and must not block the others.
            return LossRecord.Empty;
        }
    }

    private sealed record Listing(long Version, IReadOnlyList<string> Ids);
}
