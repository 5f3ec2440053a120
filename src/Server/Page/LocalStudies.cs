using Starling.Runs.Page;
using Starling.Runs.Studies.Comparisons;
using Starling.Runs.Studies.Execution;
using Starling.Runs.Studies.Records;
using Starling.Runs.Studies.Tables;
using static Starling.Server.Page.LocalFiles;

namespace Starling.Server.Page;

/// <summary>The studies in the dashboard's directory.</summary>
/// <param name="root">Full path of that directory; it may be a study itself.</param>
internal sealed class LocalStudies(string root)
{
    private readonly ConcurrentDictionary<string, (DateTime Changed, long Length, ListedStudy Study)> _known = new();

    /// <summary>Returns the directory two levels above a run, which is STUDY or STUDY/tuning if a study made the run.</summary>
    public static string LocateOwner(RunFolder run) => Path.GetFullPath(Path.Combine(run.Path, "..", ".."));

    /// <summary>Returns a function that tells from a run's id and directory whether its study has replaced it.</summary>
    /// <param name="directory">A directory from <see cref="LocateOwner"/>. Tuning runs have no table beside them.</param>
    public static Func<string, RunFolder, bool> CreateReplacementTest(string directory, ListedStudy? study)
    {
        var table = new FileInfo(Path.Combine(directory, "table.csv"));
        if (study is not { Runs.Count: > 0 } || !table.Exists)
            return (_, _) => false;
        var used = study.Runs.ToHashSet();
        return (id, run) => !used.Contains(id) && File.GetLastWriteTimeUtc(run.Manifest) <= table.LastWriteTimeUtc;
    }

    /// <summary>Returns the study of a directory from <see cref="LocateOwner"/>, or null.</summary>
    public ListedStudy? Find(string directory)
    {
        if (!HasStudy(directory))
            return Path.GetFileName(directory) == Study.TrialFolder ? Find(Path.GetDirectoryName(directory)!) : null;

        var file = new FileInfo(Path.Combine(directory, StudyFile.Name));
        if (!file.Exists)
            return null;
        if (_known.TryGetValue(directory, out var known) && known.Changed == file.LastWriteTimeUtc && known.Length == file.Length)
            return known.Study;
        var study = Describe(directory);
        _known[directory] = (file.LastWriteTimeUtc, file.Length, study);
        return study;
    }

    /// <inheritdoc cref="IRunSource.CompareStudy"/>
    public StudyTable Compare(string id, ComparisonOptions options)
    {
        var directory = id.Contains('\0') ? null : Path.GetFullPath(id, root);
        if (directory is null || !HasStudy(directory))
            throw new InputException("study: there is no such study; give its path relative to the dashboard's directory.");

        var study = Read(directory);
        foreach (var run in LocateRuns(study, directory))
        {
            if (!IsInside(root, run.Path))
                throw new InputException($"{run.Path}: this run is linked or outside the dashboard's directory; use `starling compare`.");

            // The study reports missing runs itself, with the remedy.
            if (File.Exists(run.Metrics))
                CheckRun(run);
        }

        return study.Compare(directory, options);
    }

    private bool HasStudy(string directory) => IsPlain(Path.Combine(directory, StudyFile.Name)) && IsInside(root, directory);

    private ListedStudy Describe(string directory)
    {
        var id = Path.GetRelativePath(root, directory);
        var listed = new ListedStudy(id, id == "." ? Path.GetFileName(directory) : id);
        try
        {
            var study = Read(directory);
            var measure = study.WithMeasure(new()).Measure;
            var isComplete = study.Arms.All(arm => arm.Runs.Count >= study.Seeds.Count);
            var members = from arm in study.Arms
                          from run in arm.Runs
                          select (Id: IdentifyRun(root, Path.GetFullPath(run.Folder, directory)), arm.Name);
            return listed with
            {
                ArmsByRun = members.DistinctBy(run => run.Id).ToDictionary(),
                Arms = [.. study.Arms.Select(arm => arm.Name).Distinct()],
                Varied = study.Varied ?? [],
                Measure = measure is null ? null : new(measure.Name, measure.Column, measure.Metric.IsShare),
                Runs = isComplete ? [.. LocateRuns(study, directory).Select(run => IdentifyRun(root, run.Path))] : [],
            };
        }
        catch (Exception e) when (e is InputException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            return listed with { Message = e.Message };
        }
    }

    private static StudyFile Read(string directory)
    {
        var path = Checked(Path.Combine(directory, StudyFile.Name), MaxText);
        return StudyFile.Read(directory) ?? throw new InputException($"{path}: this file was deleted; rerun the study command.");
    }

    private static IEnumerable<RunFolder> LocateRuns(StudyFile study, string directory) =>
        study.Arms.SelectMany(arm => arm.Runs).Distinct().Select(run => new RunFolder(Path.GetFullPath(run.Folder, directory)));
}
