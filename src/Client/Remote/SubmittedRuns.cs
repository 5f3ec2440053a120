namespace Starling.Client.Remote;

/// <summary>
/// The runs that a study has submitted for one experiment, each with the manifest that it would have had on this machine. Reuse depends on
/// that manifest, and not on the server's, because a server may have other files on purpose.
/// </summary>
internal sealed class SubmittedRuns(ReuseCheck check)
{
    public SubmittedManifests Manifests { get; } = new(check.Setup.Experiment, check.Setup.File);

    /// <summary>Whether a run was submitted with other inputs than this machine has now.</summary>
    public bool IsOutdated(string id) => Manifests.ReadInputs(id) is { } inputs && !check.IsUnchanged(inputs);

    /// <summary>Returns the newest fetched run that was submitted with the current inputs, or null.</summary>
    /// <param name="isSuperseded">Excludes a run that the server would now train with other code.</param>
    public StoredRun? FindFetched(Func<StoredRun, bool> isSuperseded) => Manifests.ListIds().Where(id => !IsOutdated(id))
        .Select(id => StoredRun.Read(Manifests.LocateRun(id)))
        .FirstOrDefault(run => run is { HasEnded: true } && HasAllCorrections(run) && !isSuperseded(run));

    /// <summary>Says what has changed since the most similar fetched run was submitted. It is empty if there is none.</summary>
    public IReadOnlyList<string> ListReasons()
    {
        var fetched = Manifests.ListIds().Where(id => Directory.Exists(Manifests.LocateRun(id).Path) && IsOutdated(id));
        return fetched.Select(id => check.ListReasons(Manifests.ReadInputs(id)!)).MinBy(reasons => reasons.Count) ?? [];
    }

    // The server that trained a stored run may have lacked a correction. With external clients, this machine cannot tell which apply.
    // A run may list further ones, because some apply only on a GPU.
    private bool HasAllCorrections(StoredRun run)
    {
        if (check.Setup.HasExternalClients || check.Setup.Experiment.Corrections is not { } needed)
            return true;
        var listed = Configuration.ReadKeys(run.Text).GetValueOrDefault(Configuration.Corrections) ?? "";
        return !needed.Except(listed.Trim('[', ']').Split(", ")).Any();
    }
}
