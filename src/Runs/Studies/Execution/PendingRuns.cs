namespace Starling.Runs.Studies.Execution;

/// <summary>
/// The server's ids of a study's unfinished runs, by arm, setting and seed. Unlike an experiment's hash, these stay the same after an edit.
/// </summary>
internal sealed class PendingRuns(string folder)
{
    private readonly string _records = Path.Combine(folder, ".submitted");

    public string? ReadId(PlannedRun run)
    {
        try
        {
            return File.Exists(Locate(run)) ? File.ReadAllText(Locate(run)).Trim() : null;
        }
        catch (FileNotFoundException)
        {
            // Another process has just finished the run.
            return null;
        }
    }

    /// <summary>Leaves out a run with external clients, whose work only the user may discard.</summary>
    public void Add(PlannedRun run, string id)
    {
        if (run.Experiment.HasExternalClients)
            return;
        Directory.CreateDirectory(_records);
        AtomicFile.Write(Locate(run), $"{id}\n");
    }

    /// <summary>Returns the manifests that were recorded when runs were submitted.</summary>
    public Manifest[] ListManifests() =>
        Directory.Exists(_records) ? [.. Directory.GetFiles(_records, "*.json", SearchOption.AllDirectories).Select(Manifest.Read)] : [];

    public void Remove(PlannedRun run)
    {
        if (Directory.Exists(_records))
            File.Delete(Locate(run));
    }

    private string Locate(PlannedRun run)
    {
        var values = run.Setting.Values.Concat(run.Tried.Values).Select(value => $"{value.Key}={value.Value}");
        var name = $"{run.Arm}\n{run.Experiment.Seed}\n{string.Join('\n', values.Order(StringComparer.Ordinal))}";
        return Path.Combine(_records, $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..32]}.pending");
    }
}
