using System.Text.Json.Serialization;

namespace Starling.Runs.Page;

/// <summary>A run as the page lists it. A value is null where it was not measured, or not yet.</summary>
/// <param name="Id">Names the run in requests.</param>
/// <param name="Folder">Its directory, relative to the folder of the page; on a server its id.</param>
/// <param name="Name">Name of the experiment.</param>
/// <param name="Seed">The experiment's seed; a text, since numbers of JavaScript are exact up to 2⁵³ alone.</param>
/// <param name="Algorithm">Name of the algorithm.</param>
/// <param name="State">running, complete, interrupted, diverged or unreadable; on a server also queued, cancelled or failed.</param>
/// <param name="RoundsDone">Rounds finished.</param>
/// <param name="Rounds">Rounds in all.</param>
internal sealed record ListedRun(
    string Id, string Folder, string Name, string Seed, string Algorithm, string State, int RoundsDone, int Rounds)
{
    /// <summary>The same for runs that differ by their seed alone. Later versions of the inputs add a dot and a suffix.</summary>
    public string Group { get; init; } = "";

    /// <summary>Its result, as <c>starling compare</c> scores it.</summary>
    public double? Result { get; init; }

    /// <summary>Its best evaluation.</summary>
    public double? Best { get; init; }

    /// <summary>Its last evaluation.</summary>
    public double? Final { get; init; }

    /// <summary>The name of <see cref="Metric"/>; empty where nothing was measured.</summary>
    public string Measure => Metric?.OutputName ?? "";

    /// <summary>The measure of its study, or else the default of <c>starling compare</c>.</summary>
    [JsonIgnore]
    public Measure? Metric { get; init; }

    /// <summary>The accuracies other than <see cref="Measure"/>, by column, each scored like <see cref="Result"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? OtherResults { get; init; }

    /// <summary>The columns that are exact only in the last round, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Estimated { get; init; }

    /// <summary>The SHA-256 of its final parameters; null until it is complete.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FinalHash { get; init; }

    /// <summary>Its arm and setting in a study or a table, or null.</summary>
    [JsonIgnore]
    public string? Arm { get; init; }

    [JsonIgnore]
    public bool HasEnded => State is "complete" or "diverged";

    /// <summary>The id of the study in whose directory it is, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Study { get; init; }

    /// <summary>Whether the table of its study is newer than the run, and does not use it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsReplaced { get; init; }

    /// <summary>The last test accuracy, 0 to 1.</summary>
    public double? TestAccuracy { get; init; }

    /// <summary>The last training loss.</summary>
    public double? TrainLoss { get; init; }

    /// <summary>Encoded bytes of all messages.</summary>
    public long Bytes { get; init; }

    /// <summary>Wall time of all rounds, with evaluations.</summary>
    public double WallSeconds { get; init; }

    /// <summary>When the run began, or was submitted, as ISO 8601 has it; null where nobody knows.</summary>
    public string? StartedAt { get; init; }

    /// <summary>When the last round was written, as ISO 8601 has it; null where the state alone says whether the run goes on.</summary>
    public string? ChangedAt { get; init; }

    /// <summary>Why the run cannot be read, has failed or waits; else empty.</summary>
    public string Message { get; init; } = "";

    /// <summary>The name of the token that submitted the run to a server, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Submitter { get; init; }

    /// <summary>The silos of a cluster on which it is running, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Silos { get; init; }

    /// <summary>Its experiment.yaml, as resolved; empty where it cannot be read.</summary>
    [JsonIgnore]
    public string Experiment { get; init; } = "";

    /// <summary>What it depends on, or null if it cannot be read. A server knows only the files of a run that is not complete.</summary>
    [JsonIgnore]
    public RunInputs? Inputs { get; init; }

    /// <summary>The name of its directory, by which runs sort from the oldest to the newest.</summary>
    [JsonIgnore]
    public string SortKey => Path.GetFileName(Folder);

    /// <summary>Gives the versions of an experiment their own groups.</summary>
    public static ListedRun[] SeparateVersions(IReadOnlyList<ListedRun> runs)
    {
        var groups = new Dictionary<string, string>();
        foreach (var same in runs.Where(run => run.Inputs is not null).GroupBy(run => run.Group))
        {
            // The oldest version keeps its group, so that a new one does not change what the user has selected.
            foreach (var version in SplitVersions(same).Skip(1))
                version.ForEach(run => groups[run.Id] = $"{same.Key}.{FindOldest(version).Id}");
        }

        return [.. runs.Select(run => groups.TryGetValue(run.Id, out var group) ? run with { Group = group } : run)];
    }

    /// <summary>What the files of a run say of it.</summary>
    /// <param name="id">Names it in requests.</param>
    /// <param name="folder">Its directory.</param>
    /// <param name="state">Its state.</param>
    /// <param name="experiment">Its experiment.yaml, as resolved.</param>
    /// <param name="curves">All its rounds.</param>
    /// <param name="manifest">Its manifest, if it has one.</param>
    /// <param name="selected">The measure of its study, or null.</param>
    /// <param name="whole">The run, if it has been read with more than its curves.</param>
    public static ListedRun From(
        string id, string folder, string state, string experiment, RunCurves curves, Manifest? manifest = null, Measure? selected = null,
        ScoredRun? whole = null)
    {
        var done = (int)(Last(curves.Round) ?? 0);
        var run = whole ?? curves.ToScoredRun(manifest ?? ScoredRun.CreateManifest(id, state, experiment, done), experiment);
        var keys = run.Keys;
        var measure = ScoredMeasure.Choose([run.Metrics], selected ?? ScoredMeasure.CountRounds([run]));
        return new(
            id, folder, keys.GetValueOrDefault("name", ""), keys.GetValueOrDefault("seed", "0"),
            keys.GetValueOrDefault("algorithm.name", "unknown"), state, done,
            int.TryParse(keys.GetValueOrDefault("rounds"), CultureInfo.InvariantCulture, out var rounds) ? rounds : done)
        {
            Group = Studies.Records.Arm.GroupOf(run),
            Experiment = experiment,
            Metric = measure,
            Result = Score(run, measure, RunResultKind.Quarter),
            Best = Score(run, measure?.Metric, RunResultKind.Best),
            Final = Score(run, measure?.Metric, RunResultKind.Last),
            OtherResults = ScoreOtherAccuracies(run, measure),
            Estimated = Estimates.ListColumns(experiment) is [_, ..] estimated ? estimated : null,
            FinalHash = manifest?.Hashes.Final,
            WallSeconds = Last(curves.WallSeconds) ?? 0,
            TestAccuracy = Last(curves.TestAccuracy),
            TrainLoss = Last(curves.TrainLoss),
            Bytes = (long)(Last(curves.Bytes) ?? 0),
        };
    }

    /// <summary>Returns its result in a measure, or null.</summary>
    public double? FindResult(Measure measure) =>
        measure == Metric ? Result : OtherResults?.TryGetValue(measure.OutputName, out var other) == true ? other : null;

    private static double? Score(ScoredRun run, Measure? measure, RunResultKind kind) => measure is null || run.DivergesIn(measure)
        ? null
        : new Scoring(measure, kind, Budget.Rounds, run.Rounds).Score(run)?.Value;

    private static Dictionary<string, double>? ScoreOtherAccuracies(ScoredRun run, Measure? shown)
    {
        var results = new Dictionary<string, double>();
        foreach (var measure in Scores.Measure.Accuracies.Where(measure => measure != shown && run.Has(measure)))
        {
            if (Score(run, measure, RunResultKind.Quarter) is { } result)
                results[measure.Column] = result;
        }

        return results.Count > 0 ? results : null;
    }

    // Returns the oldest version first. A run whose samples are unknown joins the newest version that has its files.
    private static List<List<ListedRun>> SplitVersions(IEnumerable<ListedRun> runs)
    {
        var hasSamples = runs.ToLookup(run => run.Inputs!.Entries.Any(entry => entry.Kind == InputKind.Samples));
        var versions = SortByAge(RunVersions.Split([.. hasSamples[true]], run => run.Inputs!, run => run.SortKey));
        foreach (var run in hasSamples[false].OrderBy(run => run.SortKey, StringComparer.Ordinal))
        {
            if (versions.FindLast(version => version.Exists(other => !RunVersions.Compare(run.Inputs!, other.Inputs!).Any())) is { } found)
                found.Add(run);
            else
                versions.Add([run]);
        }

        return SortByAge(versions);

        static List<List<ListedRun>> SortByAge(IEnumerable<IReadOnlyList<ListedRun>> versions) =>
        [
            .. versions.Where(version => version.Count > 0).OrderBy(version => FindOldest(version).SortKey, StringComparer.Ordinal)
                .Select(version => version.ToList()),
        ];
    }

    private static ListedRun FindOldest(IEnumerable<ListedRun> runs) => runs.MinBy(run => run.SortKey, StringComparer.Ordinal)!;

    private static double? Last(double?[] values) => Array.FindLast(values, value => value is not null);
}
