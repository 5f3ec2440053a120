namespace Starling.Client.Remote;

/// <summary>
/// The runs that a study has submitted for one experiment, each with the manifest that it would have had on this machine. Reuse depends on
/// that manifest, and not on the server's, because a server may have other files on purpose.
/// </summary>
internal sealed class SubmittedRuns(ReuseCheck check)
{
    private readonly string _output = check.Setup.Experiment.Output.Directory;

    private string Folder => Path.Combine(_output, ".submitted", check.Setup.File.Hash[..16]);

    /// <summary>Records the inputs that this machine has now for a submitted run.</summary>
    public void Add(string id)
    {
        Directory.CreateDirectory(Folder);
        new RunFiles(new(Folder), check.Setup).DescribeStart().Write(LocateRecord(id));
    }

    /// <summary>Adds this machine's versions of the files that the plug-in first read on the server.</summary>
    public void AddOpenedFiles(StoredRun fetched)
    {
        var id = Path.GetFileName(fetched.Folder.Path);
        if (Read(id) is not { Program.OpenedFiles: { } known } record || check.Setup.File.Program?.Opened is not { } opened)
            return;
        var files = new SortedDictionary<string, string>(known.ToDictionary(), StringComparer.Ordinal);
        foreach (var name in fetched.Manifest.Program?.OpenedFiles?.Keys ?? [])
            files.TryAdd(name, opened.FindVersion(name));
        (record with { Program = record.Program with { OpenedFiles = files } }).Write(LocateRecord(id));
    }

    public void Remove(string id) => File.Delete(LocateRecord(id));

    /// <summary>Whether a run was submitted with other inputs than this machine has now.</summary>
    public bool IsOutdated(string id) => ReadInputs(id) is { } inputs && !check.IsUnchanged(inputs);

    /// <summary>Returns the newest fetched run that was submitted with the current inputs, or null.</summary>
    public StoredRun? FindFetched() => ListIds().Where(id => !IsOutdated(id)).Select(id => StoredRun.Read(LocateRun(id)))
        .FirstOrDefault(run => run is { HasEnded: true } && HasCurrentRules(run));

    /// <summary>Says what has changed since the most similar fetched run was submitted. It is empty if there is none.</summary>
    public IReadOnlyList<string> ListReasons()
    {
        var fetched = ListIds().Where(id => Directory.Exists(LocateRun(id).Path) && IsOutdated(id));
        return fetched.Select(id => check.ListReasons(ReadInputs(id)!)).MinBy(reasons => reasons.Count) ?? [];
    }

    /// <summary>Returns the inputs with which a run was submitted, or null if an earlier version submitted it.</summary>
    public RunInputs? ReadInputs(string id) => Read(id) is { } record ? RunInputs.Read(LocateRun(id), record, check.Setup.File.Text) : null;

    /// <summary>Returns the directory into which a run is fetched.</summary>
    public RunFolder LocateRun(string id) => new(Path.Combine(_output, check.Setup.Experiment.Name, FetchedRun.FileName(id)));

    // An earlier server lacks some corrections. With external clients, this machine cannot tell which of them apply.
    private bool HasCurrentRules(StoredRun run) =>
        check.Setup.HasExternalClients || run.ListChangedKeys(check.Setup).All(change => change.Key != Configuration.Corrections);

    private IEnumerable<string> ListIds()
    {
        string[] paths = Directory.Exists(Folder) ? Directory.GetFiles(Folder, "*.json") : [];
        return paths.Select(path => Path.GetFileNameWithoutExtension(path)).OrderDescending(StringComparer.Ordinal);
    }

    private Manifest? Read(string id) => RunFolder.Lacks(LocateRecord(id)) ? null : Manifest.Read(LocateRecord(id));

    private string LocateRecord(string id) => Path.Combine(Folder, $"{FetchedRun.FileName(id)}.json");
}
