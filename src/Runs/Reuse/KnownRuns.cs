namespace Starling.Runs.Reuse;

/// <summary>The runs that an output directory already has. Thread-safe.</summary>
internal sealed class KnownRuns
{
    private readonly string _directory;
    private readonly Lock _lock = new();
    private readonly Dictionary<string, StoredRun> _runs = [];

    /// <summary>Looks through a folder of run directories, DIRECTORY/NAME/ID; it may be missing.</summary>
    public KnownRuns(string directory)
    {
        _directory = Path.GetFullPath(directory);
        foreach (var path in ListFolders(_directory))
            Refresh(Path.GetFileName(path));
    }

    /// <summary>Number of run directories.</summary>
    public int Count => _runs.Count;

    /// <summary>The runs that have been read so far.</summary>
    public IReadOnlyList<StoredRun> All
    {
        get
        {
            lock (_lock)
                return [.. _runs.Values];
        }
    }

    /// <summary>Reads the runs of a name that have started or ended since the last look.</summary>
    public void Refresh(string name)
    {
        lock (_lock)
        {
            foreach (var path in ListFolders(Path.Combine(_directory, name)))
            {
                // A run that is being fetched from a server has a hidden name.
                if (_runs.GetValueOrDefault(path) is { HasEnded: true } || Path.GetFileName(path).StartsWith('.'))
                    continue;
                if (StoredRun.Read(new(path)) is { } run)
                    _runs[path] = run;
            }
        }
    }

    /// <summary>Lists the runs that have an experiment's name and seed: complete ones first, and among those the newest.</summary>
    public IReadOnlyList<StoredRun> ListCandidates(Experiment experiment)
    {
        lock (_lock)
        {
            var runs = _runs.Values.Where(run => run.Manifest.Seed == experiment.Seed && run.Manifest.Name == experiment.Name);
            return [.. runs.OrderBy(run => !run.IsComplete).ThenByDescending(run => run.Folder.Path, StringComparer.Ordinal)];
        }
    }

    /// <summary>The run of an experiment, a complete one before others; null where there is none.</summary>
    public StoredRun? Find(ReuseCheck check) =>
        ListUnchanged(check, run => run.Manifest.Hashes.Experiment == check.Setup.File.Hash && run.HasKernelsOf(check.Setup))
            .FirstOrDefault();

    /// <summary>Lists the ended runs of an experiment that a study on a server may keep. A complete one may have any kernels.</summary>
    public IEnumerable<StoredRun> ListEnded(ReuseCheck check)
    {
        var setup = check.Setup;
        var complete = new[] { setup.File.Hash, setup.File.HashWithoutBackend }.Distinct()
            .SelectMany(hash => ListUnchanged(check, run => run.Manifest.Hashes.Experiment == hash && run.IsComplete));
        return complete.Concat(
            ListUnchanged(check, run => run.Manifest.Hashes.Experiment == setup.File.Hash && run.HasEnded && run.HasKernelsOf(setup)));
    }

    /// <summary>The longest run with fewer rounds from whose checkpoint an experiment can continue, or null.</summary>
    public StoredRun? FindExtensible(ReuseCheck check)
    {
        var setup = check.Setup;
        var shorter = ListUnchanged(check, run => run is { HasCheckpoint: true, IsComplete: true } && run.HasKernelsOf(setup)
            && run.IsShorterThan(setup)).MaxBy(run => run.Manifest.Rounds);
        return shorter is not null && RunExtension.FindObstacle(setup) is null ? shorter : null;
    }

    /// <summary>Finds out what this process would have to do for an experiment.</summary>
    public RunNeed Assess(RunSetup setup)
    {
        var check = new ReuseCheck(setup);
        if (Find(check) is { } run)
            return new(run.HasEnded ? RunAction.Keep : RunAction.Resume, run) { Note = check.Note };
        return FindExtensible(check) is { } shorter ? new(RunAction.Extend, shorter) { Note = check.Note } : ExplainTraining(check);
    }

    /// <summary>Says what has changed since the most similar run that an experiment replaces, if there is one.</summary>
    public RunNeed ExplainTraining(ReuseCheck check)
    {
        var family = StoredRun.ComputeFamily(check.Setup.File.Text);
        var former = ListCandidates(check.Setup.Experiment).Where(run => run.Family == family);
        return new(RunAction.Train) { Reasons = former.Select(check.ListReasons).MinBy(found => found.Count) ?? [] };
    }

    private static string[] ListFolders(string directory) => Directory.Exists(directory) ? Directory.GetDirectories(directory) : [];

    private IEnumerable<StoredRun> ListUnchanged(ReuseCheck check, Func<StoredRun, bool> fits) =>
        ListCandidates(check.Setup.Experiment).Where(fits).Where(check.IsUnchanged);
}
