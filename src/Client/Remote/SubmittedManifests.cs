namespace Starling.Client.Remote;

/// <summary>The manifests that the submitted runs of an experiment would have had on this machine. It needs none of their data.</summary>
internal sealed class SubmittedManifests(Experiment experiment, ResolvedFile file)
{
    private readonly string _output = experiment.Output.Directory;

    private string Folder => Path.Combine(_output, ".submitted", file.Hash[..16]);

    /// <summary>Records the inputs that this machine has now for a submitted run.</summary>
    public void Add(string id, RunSetup setup)
    {
        Directory.CreateDirectory(Folder);
        new RunFiles(new(Folder), setup).DescribeStart().Write(LocateRecord(id));
    }

    /// <summary>Adds this machine's versions of the files that the plug-in first read on the server.</summary>
    public void AddOpenedFiles(StoredRun fetched)
    {
        var id = Path.GetFileName(fetched.Folder.Path);
        if (Read(id) is not { Program.OpenedFiles: { } known } record || file.Program?.Opened is not { } opened)
            return;
        var files = new SortedDictionary<string, string>(known.ToDictionary(), StringComparer.Ordinal);
        foreach (var name in fetched.Manifest.Program?.OpenedFiles?.Keys ?? [])
            files.TryAdd(name, opened.FindVersion(name));
        (record with { Program = record.Program with { OpenedFiles = files } }).Write(LocateRecord(id));
    }

    public void Remove(string id) => File.Delete(LocateRecord(id));

    /// <summary>Returns the inputs with which a run was submitted, or null if they are not recorded.</summary>
    public RunInputs? ReadInputs(string id) => Read(id) is { } record ? RunInputs.Read(LocateRun(id), record, file.Text) : null;

    /// <summary>Returns the directory into which a run is fetched.</summary>
    public RunFolder LocateRun(string id) => new(Path.Combine(_output, experiment.Name, FetchedRun.FileName(id)));

    public IEnumerable<string> ListIds()
    {
        string[] paths = Directory.Exists(Folder) ? Directory.GetFiles(Folder, "*.json") : [];
        return paths.Select(path => Path.GetFileNameWithoutExtension(path)).OrderDescending(StringComparer.Ordinal);
    }

    private Manifest? Read(string id) => RunFolder.Lacks(LocateRecord(id)) ? null : Manifest.Read(LocateRecord(id));

    private string LocateRecord(string id) => Path.Combine(Folder, $"{FetchedRun.FileName(id)}.json");
}
