using Starling.Runs.Page;
using Starling.Runs.Studies;

namespace Starling.Server.Page;

/// <summary>
/// The run directories in a folder, at any depth up to <see cref="Depth"/>. Nothing but the disk says what they are: a directory is read
/// again when its files have changed. Links and special files are passed over, so that nothing outside the folder is shown.
/// </summary>
/// <param name="root">Full path of the folder; it may be a run directory itself.</param>
internal sealed class LocalRuns(string root) : IRunSource, IDisposable
{
    private const int Depth = 5;
    private const long MaxText = 16L << 20;
    private const long MaxMetrics = 256L << 20;

    private static readonly EnumerationOptions _folders = new()
    {
        RecurseSubdirectories = true,
        MaxRecursionDepth = Depth - 1,
        AttributesToSkip = FileAttributes.ReparsePoint | FileAttributes.Hidden,
    };

    private readonly ConcurrentDictionary<string, (Stamp Stamp, ListedRun View)> _known = new();
    private readonly CurveCache _curves = new();

    // Whoever asks while the runs are read for the first time need not read them, too.
    private readonly Lock _listing = new();

    // Run directories are named by the time at which they began.
    public Task<RunList> List(int count, IReadOnlySet<string> others)
    {
        using var listing = _listing.EnterScope();
        (string Id, RunFolder Folder)[] all =
        [
            .. Folders().OrderByDescending(folder => Path.GetFileName(folder.Path), StringComparer.Ordinal)
                .ThenBy(folder => folder.Path, StringComparer.Ordinal).Select(folder => (IdOf(folder), folder)),
        ];
        foreach (var gone in _known.Keys.Except(all.Select(run => run.Id)))
            _known.TryRemove(gone, out _);
        ListedRun[] runs = [.. all.Where((run, place) => place < count || others.Contains(run.Id)).Select(run => View(run.Id, run.Folder))];
        return Task.FromResult(new RunList(Accepts: false, all.Length, runs));
    }

    public Task<RunCurves?> Curves(string id, int from) => Task.FromResult(Find(id) is { } folder ? Curves(folder).From(from) : null);

    // Only what the page may read is read.
    public Task<StudyRun?> Studied(string id)
    {
        if (Find(id) is not { } folder || !File.Exists(folder.Metrics))
            return Task.FromResult<StudyRun?>(null);
        Checked(folder.Manifest, MaxText);
        Checked(folder.Experiment, MaxText);
        Checked(folder.Metrics, MaxMetrics);
        return Task.FromResult<StudyRun?>(StudyRun.Read(folder.Path));
    }

    public Task<PageDetails> Details(string id)
    {
        var folder = Find(id) ?? throw new ApiProblem(ProblemKind.NotFound, "This run is no longer in the directory.");
        var manifest = Manifest.Read(Checked(folder.Manifest, MaxText));

        var views = File.Exists(folder.Views)
            ? RunViews.Parse(SharedFile.ReadAllBytes(Checked(folder.Views, MaxText)), folder.Views)
            : null;
        var experiment = SharedFile.ReadAllText(Checked(folder.Experiment, MaxText));
        return Task.FromResult(new PageDetails(manifest.Observations, views, RunConfiguration.From(experiment)));
    }

    public void Dispose() => _curves.Dispose();

    private RunFolder? Find(string id) => Folders().FirstOrDefault(folder => IdOf(folder) == id);

    private IEnumerable<RunFolder> Folders() => Directory.EnumerateDirectories(root, "*", _folders).Prepend(root)
        .Select(path => new RunFolder(path))
        .Where(folder => IsPlain(folder.Manifest) && IsPlain(folder.Experiment));

    private ListedRun View(string id, RunFolder folder)
    {
        var stamp = Stamp.From(folder);
        if (_known.TryGetValue(id, out var known) && known.Stamp == stamp)
            return known.View;
        var view = Read(folder, id, stamp.Changed);
        _known[id] = (stamp, view);
        return view;
    }

    private ListedRun Read(RunFolder folder, string id, DateTime changed)
    {
        var place = Path.GetRelativePath(root, folder.Path);
        try
        {
            var manifest = Manifest.Read(Checked(folder.Manifest, MaxText));
            var experiment = SharedFile.ReadAllText(Checked(folder.Experiment, MaxText));
            return ListedRun.From(id, place, manifest.Status, experiment, Curves(folder)) with
            {
                Name = manifest.Name,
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
            Reports.Configuration.IsDecentralised(SharedFile.ReadAllText(Checked(folder.Experiment, MaxText)))));
    }

    private static string Checked(string path, long limit) => !IsPlain(path)
        ? throw new InputException($"{path}: this is not a regular file; the dashboard does not follow symbolic links.")
        : new FileInfo(path).Length > limit
        ? throw new InputException($"{path}: this file is larger than the dashboard's limit of {limit >> 20} MiB.")
        : path;

    // Pipes and devices have no length; to open one could wait for ever.
    private static bool IsPlain(string path) =>
        new FileInfo(path) is { Exists: true, Length: > 0 } file && !file.Attributes.HasFlag(FileAttributes.ReparsePoint);

    private string IdOf(RunFolder folder) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Path.GetRelativePath(root, folder.Path))).AsSpan(0, 8));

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
