using Starling.Experiments.Yaml;

namespace Starling.Runs.Studies.Execution;

/// <summary>Finds the earlier defaults that the arms of a continued study keep, so that their new runs match the stored ones.</summary>
/// <param name="folder">Full path of the study directory.</param>
/// <param name="former">The study in it.</param>
internal sealed class StudyDefaults(string folder, StudyFile former, IReadOnlyList<DefaultChange> changes)
{
    private readonly HashSet<DefaultChange> _kept = [];
    private readonly Dictionary<(string Name, DefaultChange Change), bool> _isEarlier = [];

    /// <summary>After <see cref="Find"/>, the note on what is kept, or null.</summary>
    public string? Note
    {
        get
        {
            var kept = changes.Where(_kept.Contains).Select(change => $"{change.Key}: {change.EarlierValue}");
            return _kept.Count == 0 ? null : $"Defaults have changed since this study started, and it keeps {RunInput.JoinLabels(kept)}. "
                + "To use the current ones, choose another directory with --out.";
        }
    }

    private StoredRun[] Runs => field ??= [.. new KnownRuns(folder).All, .. new KnownRuns(Path.Combine(folder, Study.TrialFolder)).All];

    /// <summary>Returns the changes whose earlier values an experiment of an arm gets.</summary>
    /// <param name="isSet">Whether the user has set a dotted key.</param>
    public DefaultChange[] Find(string arm, Experiment experiment, Func<string, bool> isSet)
    {
        // An added arm must have the same samples and scores as the others, but it trains with today's defaults.
        var isAdded = former.Arms.All(stored => stored.Name != arm);
        DefaultChange[] found =
        [
            .. from change in changes
               where !isAdded || Configuration.IsIn(change.Key, "data") || Configuration.IsIn(change.Key, "evaluation")
               where change.Matters(experiment) && !isSet(change.Key) && IsEarlier(experiment.Name, change)
               select change,
        ];
        _kept.UnionWith(found);
        return found;
    }

    private bool IsEarlier(string name, DefaultChange change)
    {
        if (_isEarlier.TryGetValue((name, change), out var isEarlier))
            return isEarlier;

        // An arm that has not started follows the rest of its study.
        var own = Array.FindAll(Runs, run => run.Manifest.Name == name);
        var runs = own.Length > 0 ? own : Runs;
        return _isEarlier[(name, change)] = runs.Any(run => Releases.IsBefore(run.Manifest.Version, change.Release))
            && !runs.Any(run => UsesCurrentDefault(ExperimentFile.ParseUnchecked(run.Text), change));
    }

    // A server records the earlier value itself for the runs that such a study submits.
    private static bool UsesCurrentDefault(MapNode file, DefaultChange change) =>
        change.IsRecordedIn(file) && (file.Find(change.Key.Split('.')) as ScalarNode)?.Text != change.EarlierValue;
}
