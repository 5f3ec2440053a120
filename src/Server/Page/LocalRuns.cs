using Starling.Experiments.Inputs;
using Starling.Runs.Page;
using Starling.Runs.Studies.Comparisons;
using Starling.Runs.Studies.Tables;
using static Starling.Server.Page.LocalFiles;

namespace Starling.Server.Page;

/// <summary>
/// The run directories in a folder, at any depth up to <see cref="Depth"/>. Nothing but the disk says what they are: a directory is read
/// again when its files have changed. Links and special files are passed over, so that nothing outside the folder is shown.
/// </summary>
/// <param name="root">Full path of the folder; it may be a run directory itself.</param>
internal sealed class LocalRuns(string root) : IRunSource, IDisposable
{
    private const int Depth = 5;

    // Runs of earlier versions record no hashes of their files, and the list must not wait for large ones.
    private const long MaxHashedBytes = 4L << 20;

    private static readonly EnumerationOptions _folders = new()
    {
        RecurseSubdirectories = true,
        MaxRecursionDepth = Depth - 1,
        AttributesToSkip = FileAttributes.ReparsePoint | FileAttributes.Hidden,
    };

    private readonly ConcurrentDictionary<string, (Stamp Stamp, string Study, ListedRun View)> _known = new();
    private readonly LocalStudies _studies = new(root);
    private readonly CurveCache _curves = new();

    // Whoever asks while the runs are read for the first time need not read them, too.
    private readonly Lock _listing = new();

    // Run directories are named by the time at which they began.
    public Task<RunList> List(int count, IReadOnlySet<string> others)
    {
        using var listing = _listing.EnterScope();
        if (!Directory.Exists(root))
            throw new ApiProblem(ProblemKind.NotFound, $"The directory {root} no longer exists. Runs appear here once it is there again.");
        (string Id, RunFolder Folder)[] all =
        [
            .. Folders().OrderByDescending(folder => Path.GetFileName(folder.Path), StringComparer.Ordinal)
                .ThenBy(folder => folder.Path, StringComparer.Ordinal).Select(folder => (IdOf(folder), folder)),
        ];
        foreach (var gone in _known.Keys.Except(all.Select(run => run.Id)))
            _known.TryRemove(gone, out _);
        var listed = all.Where((run, place) => place < count || others.Contains(run.Id)).ToArray();
        var owners = Array.ConvertAll(listed, run => LocalStudies.LocateOwner(run.Folder));
        var studies = owners.Distinct().ToDictionary(owner => owner, _studies.Find);
        var replaced = studies.ToDictionary(study => study.Key, study => LocalStudies.CreateReplacementTest(study.Key, study.Value));
        var runs = listed.Zip(owners, (run, owner) =>
            View(run.Id, run.Folder, studies[owner]) with { IsReplaced = replaced[owner](run.Id, run.Folder) });
        return Task.FromResult(new RunList(Accepts: false, all.Length, ListedRun.SeparateVersions([.. runs]))
        {
            Studies = [.. studies.Values.OfType<ListedStudy>().DistinctBy(study => study.Id)],
        });
    }

    public StudyTable CompareStudy(string id, ComparisonOptions options) => _studies.Compare(id, options);

    public Task<RunCurves?> Curves(string id, int from) => Task.FromResult(Find(id) is { } folder ? Curves(folder).From(from) : null);

    public Task<ScoredRun?> Studied(string id) => Task.FromResult(Find(id) is { } folder ? ReadWhole(folder) : null);

    public Task<PageDetails> Details(string id)
    {
        var folder = Find(id) ?? throw new ApiProblem(ProblemKind.NotFound, "This run is no longer in the directory.");
        var manifest = Manifest.Read(Checked(folder.Manifest, MaxText));

        var views = File.Exists(folder.Views)
            ? RunViews.Parse(SharedFile.ReadAllBytes(Checked(folder.Views, MaxText)), folder.Views)
            : null;
        var experiment = SharedFile.ReadAllText(Checked(folder.Experiment, MaxText));
        var details = new PageDetails(manifest.ListFindings(), views, RunConfiguration.From(experiment));
        if (views is not null && ScrambledAccuracies.TryHide(folder, views, experiment, ReadRecords) is { } reduced)
            details = details with { Views = reduced, Findings = [ScrambledAccuracies.Finding, .. details.Findings] };
        return Task.FromResult(details);

        IReadOnlyList<RoundRecord> ReadRecords()
        {
            CheckRun(folder);
            return MetricsCsv.Read(folder.Metrics);
        }
    }

    public Task<byte[]?> ReadReport(string id)
    {
        var path = Find(id)?.In("report.html");
        return Task.FromResult(File.Exists(path) ? SharedFile.ReadAllBytes(Checked(path, MaxText)) : null);
    }

    public void Dispose() => _curves.Dispose();

    // A study selects many runs at once, and searching the whole directory for each would take seconds.
    private RunFolder? Find(string id)
    {
        if (!_known.TryGetValue(id, out var known))
            return Folders().FirstOrDefault(folder => IdOf(folder) == id);
        var listed = new RunFolder(Path.GetFullPath(known.View.Folder, root));
        return IsInside(root, listed.Path) && HasRun(listed) ? listed : null;
    }

    // Only what the page may read is read.
    private static ScoredRun? ReadWhole(RunFolder folder)
    {
        if (!File.Exists(folder.Metrics))
            return null;
        CheckRun(folder);
        return ScoredRun.Read(folder.Path);
    }

    private static bool HasRun(RunFolder folder) => IsPlain(folder.Manifest) && IsPlain(folder.Experiment);

    private IEnumerable<RunFolder> Folders() => Directory.EnumerateDirectories(root, "*", _folders).Prepend(root)
        .Select(path => new RunFolder(path))
        .Where(HasRun);

    private ListedRun View(string id, RunFolder folder, ListedStudy? study)
    {
        var stamp = Stamp.From(folder);

        // study.json changes as the study goes on, which must not make all of its runs be read again.
        var studied = $"{study?.Id} {study?.Measure} {study?.ArmsByRun.GetValueOrDefault(id)} {string.Join(' ', study?.Varied ?? [])}";
        if (_known.TryGetValue(id, out var known) && known.Stamp == stamp && known.Study == studied)
            return known.View;
        var view = Read(folder, id, stamp.Changed, study?.Measure);
        view = study?.NameRun(view) ?? view;
        _known[id] = (stamp, studied, view);
        return view;
    }

    private ListedRun Read(RunFolder folder, string id, DateTime changed, ListedMeasure? measure)
    {
        var place = Path.GetRelativePath(root, folder.Path);
        try
        {
            var manifest = Manifest.Read(Checked(folder.Manifest, MaxText));
            var experiment = SharedFile.ReadAllText(Checked(folder.Experiment, MaxText));
            var selected = measure is null ? null : Measure.Parse(measure.Name);
            var needsPersonalFile = MetricColumns.Fairness.Any(column => column.Name == selected?.Column);
            var whole = needsPersonalFile ? ReadWhole(folder) : null;
            return ListedRun.From(id, place, manifest.Status, experiment, Curves(folder), manifest, selected, whole) with
            {
                Name = manifest.Name,
                Inputs = RunInputs.Read(folder, manifest, experiment, MaxHashedBytes),
                StartedAt = StartOf(folder),
                ChangedAt = $"{changed:O}",
            };
        }
        catch (Exception e) when (e is InputException or IOException or UnauthorizedAccessException)
        {
            return new(id, place, Path.GetFileName(folder.Path), "0", "", "unreadable", 0, 0)
            {
                Message = e.Message,
                ChangedAt = $"{changed:O}",
            };
        }
    }

    // Run directories are named by it.
    private static string? StartOf(RunFolder folder)
    {
        const DateTimeStyles Utc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        var text = Path.GetFileName(folder.Path).Split('-') is [var day, var time, ..] ? day + time : "";
        return DateTime.TryParseExact(text, "yyyyMMddHHmmss", CultureInfo.InvariantCulture, Utc, out var start) ? $"{start:O}" : null;
    }

    // A run that has just begun has no rounds yet.
    private RunCurves Curves(RunFolder folder)
    {
        if (!File.Exists(folder.Metrics))
            return RunCurves.None;
        var content = (folder.Path, Stamp.From(folder));
        return _curves.Get(content) ?? _curves.Keep(content, RunCurves.Read(
            Checked(folder.Metrics, MaxMetrics),
            Runs.Keys.Configuration.IsDecentralised(SharedFile.ReadAllText(Checked(folder.Experiment, MaxText)))));
    }

    private string IdOf(RunFolder folder) => IdentifyRun(root, folder.Path);

    /// <summary>What changes with the content of a run directory.</summary>
    private readonly record struct Stamp(long Length, DateTime Changed, DateTime Stated)
    {
        public static Stamp From(RunFolder folder)
        {
            var (metrics, manifest) = (new FileInfo(folder.Metrics), new FileInfo(folder.Manifest));
            var stated = manifest.LastWriteTimeUtc;
            return metrics.Exists ? new(metrics.Length, metrics.LastWriteTimeUtc, stated) : new(0, stated, stated);
        }
    }
}
