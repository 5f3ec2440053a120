using Starling.Experiments.Yaml;

namespace Starling.Runs.Studies.Execution;

/// <summary>Finds the earlier defaults that the arms of a continued study keep, so that their new runs match the stored ones.</summary>
/// <param name="folder">Full path of the study directory.</param>
/// <param name="former">The study in it.</param>
internal sealed class StudyDefaults(string folder, StudyFile former, IReadOnlyList<DefaultChange> changes)
{
    private const int FirstDerivingFormat = 12;

    private readonly HashSet<DefaultChange> _kept = [];
    private readonly Dictionary<StoredRun, MapNode> _files = [];

    /// <summary>After <see cref="Find"/>, the note on what is kept, or null.</summary>
    public string? Note
    {
        get
        {
            var kept = changes.Where(_kept.Contains).Select(change => $"{change.Key}: {change.EarlierValue}").Distinct();
            return _kept.Count == 0 ? null : $"Defaults have changed since this study started, and it keeps {RunInput.JoinLabels(kept)}. "
                + "To use the current ones, choose another directory with --out.";
        }
    }

    private StoredRun[] Runs => field ??= [.. new KnownRuns(folder).All, .. new KnownRuns(Path.Combine(folder, Study.TrialFolder)).All];

    // Until a run on a server is fetched, the directory has at most its manifest.
    private Manifest[] Submitted => field ??= new PendingRuns(folder).ListManifests();

    /// <summary>Whether an arm started before defaults were derived, and before misleading experiments were rejected.</summary>
    public bool PredatesDerivedDefaults(string arm, Experiment experiment) =>
        ListRuns(arm, experiment).Any(run => Releases.IsBefore(run.Manifest.Version, DefaultChange.Derived))
        || (IsStored(arm) && HasEarlierRemoteRuns());

    /// <summary>Returns the changes whose earlier values an experiment of an arm gets.</summary>
    /// <param name="isSet">Whether the user has set a dotted key.</param>
    public DefaultChange[] Find(string arm, Experiment experiment, Func<string, bool> isSet)
    {
        var own = ListRuns(arm, experiment);
        DefaultChange[] found =
        [
            .. from change in changes
               where change.Matters(experiment) && (change.AppliesIfSet || !isSet(change.Key))
               where change == DefaultChange.Placement ? ShufflesNodes(experiment, own, isSet) : IsEarlier(change, arm, own)
               select change,
        ];
        _kept.UnionWith(found.Where(change => !change.IsSilent));
        return found;
    }

    /// <summary>Returns the recorded <c>evaluation.every</c> that the further runs of an arm keep, or null.</summary>
    public int? FindEvery(string arm, Experiment experiment)
    {
        var runs = ListRuns(arm, experiment) is [_, ..] own ? own : Runs;
        var intervals = runs.Select(run => Configuration.ParseNumber(ReadValue(run, EvaluationDefaults.Every) ?? ""));
        return (int?)intervals.Where(every => every > 0).Min();
    }

    // An arm that has not started follows the rest of its study. An added one has no runs to follow.
    private StoredRun[] ListRuns(string arm, Experiment experiment)
    {
        if (!IsStored(arm))
            return [];
        var own = Array.FindAll(Runs, run => run.Manifest.Name == experiment.Name);
        return own.Length > 0 ? own : Runs;
    }

    private bool IsStored(string arm) => former.Arms.Any(stored => stored.Name == arm);

    private bool HasEarlierRemoteRuns() => (Runs.Length == 0 && former.Format < FirstDerivingFormat)
        || Submitted.Any(manifest => Releases.IsBefore(manifest.Version, DefaultChange.Derived));

    // An added arm must have the same samples and scores as the others, but it trains with today's defaults.
    private bool IsEarlier(DefaultChange change, string arm, StoredRun[] own)
    {
        var isShared = change.Key.Split('.')[0] is "data" or "evaluation" or "attack";
        if (change.Release == DefaultChange.Derived && (isShared || IsStored(arm)) && HasEarlierRemoteRuns())
            return true;
        return (isShared ? Runs : own).Any(run => Releases.IsBefore(run.Manifest.Version, change.Release) && !HasOtherValue(run, change));
    }

    // The data stays in the order of the clients, so a graph without stored runs is shuffled too.
    private bool ShufflesNodes(Experiment experiment, StoredRun[] own, Func<string, bool> isSet)
    {
        var earlier = Array.FindAll(own, run => ReadValue(run, "topology.kind") == experiment.Topology!.Kind);
        if (earlier.Length > 0)
            return earlier.Any(run => DefaultChange.Placement.IsEarlierIn(ReadFile(run)));
        var isEarlier = Runs.Any(run => Releases.IsBefore(run.Manifest.Version, DefaultChange.Placement.Release)) || HasEarlierRemoteRuns();
        return isEarlier && !isSet(DerivedDefaults.Order);
    }

    // Before a release, some builds already recorded its default.
    private bool HasOtherValue(StoredRun run, DefaultChange change) =>
        change == DefaultChange.Backend && ReadValue(run, change.Key) is { } value && value != change.EarlierValue;

    private string? ReadValue(StoredRun run, string key) => (ReadFile(run).Find(key.Split('.')) as ScalarNode)?.Text;

    private MapNode ReadFile(StoredRun run) =>
        _files.TryGetValue(run, out var file) ? file : _files[run] = ExperimentFile.ParseUnchecked(run.Text);
}
