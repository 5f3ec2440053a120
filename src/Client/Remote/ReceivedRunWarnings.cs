namespace Starling.Client.Remote;

/// <summary>Collects what a study must say about the runs that it has from a server. Thread-safe.</summary>
internal sealed partial class ReceivedRunWarnings
{
    private readonly Lock _lock = new();
    private readonly SortedSet<string> _warnings = new(StringComparer.Ordinal);
    private readonly SortedSet<DateOnly> _datesWithSites = [];

    /// <summary>Compares a run with the experiment as this machine has loaded it.</summary>
    /// <param name="submitted">The inputs with which it was submitted, or null if they are not known.</param>
    /// <param name="isKept">Whether an earlier command has fetched it.</param>
    public void Add(StoredRun run, Experiment experiment, ResolvedFile file, RunInputs? submitted, bool isKept)
    {
        var hasSites = experiment.Data.ExternalClients > 0;

        // The sites' statistics complete the keys of their experiments, and the server may have only the model's parameters.
        string[] differing = hasSites || submitted is null ? [] : [.. ListDifferences(run, file, submitted)];
        lock (_lock)
        {
            if (differing.Length > 0)
            {
                _warnings.Add(
                    $"{experiment.Name}: the server has other versions of {RunInput.JoinLabels(differing)} than this machine, so "
                    + "its results may differ from those of a local study. If that is not intended, give the server the same files, "
                    + "and use a new --out.");
            }

            if (isKept && hasSites)
                _datesWithSites.Add(FindDate(run.Folder));
        }
    }

    /// <summary>Returns one sentence for each finding.</summary>
    public IReadOnlyList<string> List()
    {
        lock (_lock)
        {
            if (_datesWithSites.Count == 0)
                return [.. _warnings];
            var dates = _datesWithSites.Count == 1 ? $"{_datesWithSites.Min:O}" : $"{_datesWithSites.Min:O} to {_datesWithSites.Max:O}";
            var sites = $"Runs with external clients from {dates} were kept. Starling cannot see whether the sites' data has changed "
                + "since then; if it has, run the study with a new --out.";
            return [.. _warnings, sites];
        }
    }

    // The server's own warnings are printed too, and also name the silo.
    private static IEnumerable<string> ListDifferences(StoredRun run, ResolvedFile file, RunInputs submitted)
    {
        // The server's program may be another one that shares only a library with the submitter's.
        var files = submitted.ListChanges(run.Inputs)
            .Where(change => change is { Kind: InputKind.OpenedFile } or { Kind: InputKind.Assembly, Hash: not OpenedFiles.Missing })
            .Where(change => change.Kind != InputKind.Assembly || !BuildCheck.HasFinding(run))
            .Select(change => change.Label);
        var reported = string.Join('\n', run.Manifest.Inputs?.Warnings ?? []);
        return SetupKeys.ListDiffering(file.Text, run.Text).Concat(files)
            .Where(name => !reported.Contains(name, StringComparison.Ordinal));
    }

    private static DateOnly FindDate(RunFolder folder)
    {
        var digits = StartTime().Match(Path.GetFileName(folder.Path)).Groups[1].Value;
        return DateOnly.TryParseExact(digits, "yyyyMMdd", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
            ? date
            : DateOnly.FromDateTime(File.GetLastWriteTimeUtc(folder.Manifest));
    }

    [GeneratedRegex("([0-9]{8})-[0-9]{6}-", RegexOptions.RightToLeft)]
    private static partial Regex StartTime();
}
