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

    /// <summary>
    /// What stands for the whole run: the mean of the evaluations in the last quarter of its rounds, as <c>starling compare</c> has it.
    /// </summary>
    public double? Result { get; init; }

    /// <summary>Its best evaluation.</summary>
    public double? Best { get; init; }

    /// <summary>The column of metrics.csv that both are of; empty where nothing was measured.</summary>
    public string Measure { get; init; } = "";

    /// <summary>The accuracies other than <see cref="Measure"/>, by column, each averaged like <see cref="Result"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? OtherResults { get; init; }

    /// <summary>The id of the study in whose directory it is, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Study { get; init; }

    /// <summary>Whether the table of its study is newer than the run, and does not use it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsReplaced { get; init; }

    /// <summary>The metric that its study selected, averaged like <see cref="Result"/>, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? StudyResult { get; init; }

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

    /// <summary>What it depends on, or null if that is not known yet.</summary>
    [JsonIgnore]
    public RunInputs? Inputs { get; init; }

    /// <summary>Gives the versions of an experiment their own groups. A run with unknown inputs joins the newest version.</summary>
    public static ListedRun[] SeparateVersions(IReadOnlyList<ListedRun> runs)
    {
        var groups = new Dictionary<string, string>();
        foreach (var same in runs.GroupBy(run => run.Group))
        {
            var known = same.Where(run => run.Inputs is not null).ToArray();
            var versions = RunVersions.Split(known, run => run.Inputs!, run => Path.GetFileName(run.Folder));
            if (versions.Count == 1)
                continue;

            // The oldest version keeps its group, so that a new one does not change what the user has selected.
            var byAge = versions.OrderBy(version => FindOldest(version).Name, StringComparer.Ordinal).ToArray();
            foreach (var version in byAge.Skip(1))
            {
                var members = version == byAge[^1] ? version.Concat(same.Where(run => run.Inputs is null)) : version;
                var group = $"{same.Key}.{FindOldest(version).Id}";
                foreach (var run in members)
                    groups[run.Id] = group;
            }
        }

        return [.. runs.Select(run => groups.TryGetValue(run.Id, out var group) ? run with { Group = group } : run)];

        static (string Name, string Id) FindOldest(ListedRun[] version) =>
            version.Select(run => (Name: Path.GetFileName(run.Folder), run.Id)).MinBy(run => run.Name, StringComparer.Ordinal);
    }

    /// <summary>What the files of a run say of it.</summary>
    /// <param name="id">Names it in requests.</param>
    /// <param name="folder">Its directory.</param>
    /// <param name="state">Its state.</param>
    /// <param name="experiment">Its experiment.yaml, as resolved.</param>
    /// <param name="curves">Its rounds.</param>
    public static ListedRun From(string id, string folder, string state, string experiment, RunCurves curves)
    {
        var all = Configuration.Of(experiment).ToArray();
        var keys = all.ToLookup(key => key.Name, key => key.Value);
        var measure = Studies.Records.Measure.All.FirstOrDefault(measure => measure.Judges(keys["data.source"].FirstOrDefault())
            && curves.HasValues(measure.Column));
        var scored = state == "diverged" ? null : measure;
        var measured = scored is null ? [] : SiteCoverage.SelectComplete(scored, curves.Metrics.Select(one => one.Name), curves.ValuesOf);
        var done = (int)(Last(curves.Round) ?? 0);
        return new(
            id, folder, keys["name"].FirstOrDefault(""), keys["seed"].FirstOrDefault("0"),
            keys["algorithm.name"].FirstOrDefault("unknown"), state, done,
            int.TryParse(keys["rounds"].FirstOrDefault(), CultureInfo.InvariantCulture, out var rounds) ? rounds : done)
        {
            Group = Configuration.GroupOf(all),
            Experiment = experiment,
            Measure = measure?.Column ?? "",
            Result = scored is null ? null : AverageLastQuarter(curves, scored),
            OtherResults = scored is { IsShare: true } ? AverageOtherAccuracies(curves, scored) : null,
            Best = measured.Length > 0 ? measure!.Best(measured) : null,
            WallSeconds = Last(curves.WallSeconds) ?? 0,
            TestAccuracy = Last(curves.TestAccuracy),
            TrainLoss = Last(curves.TrainLoss),
            Bytes = (long)(Last(curves.Bytes) ?? 0),
        };
    }

    /// <summary>Averages a metric over the last quarter of the rounds; null if it has no value there.</summary>
    public static double? AverageLastQuarter(RunCurves curves, Measure measure)
    {
        var start = (1 - StudyRun.Late) * (Last(curves.Round) ?? 0);
        var column = measure.ChooseColumn(curves.HasValues);
        double[] values = [.. curves.ValuesOf(column).Where((_, i) => curves.Round[i] > start).OfType<double>()];
        return values.Length > 0 ? measure.Average(values) : null;
    }

    private static Dictionary<string, double>? AverageOtherAccuracies(RunCurves curves, Measure shown)
    {
        var results = new Dictionary<string, double>();
        Measure[] accuracies = [Studies.Records.Measure.Accuracy, Studies.Records.Measure.NodeAccuracy, SiteScores.PersonalAccuracy];
        foreach (var measure in accuracies)
        {
            if (measure != shown && curves.HasValues(measure.Column) && AverageLastQuarter(curves, measure) is { } result)
                results[measure.Column] = result;
        }

        return results.Count > 0 ? results : null;
    }

    private static double? Last(double?[] values) => Array.FindLast(values, value => value is not null);
}
