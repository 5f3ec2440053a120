namespace Starling.Runs.Studies.Execution;

/// <summary>The tuning runs of a study. Their results can widen a grid, which adds runs.</summary>
internal sealed class TuningRuns
{
    private readonly PlannedArm[] _arms;
    private readonly List<PlannedRun>[] _trials;
    private readonly Dictionary<PlannedRun, ScoredRun> _ended = new(ReferenceEqualityComparer.Instance);
    private readonly ulong _seed;
    private readonly Measure? _measure;

    /// <param name="arms">One arm for each set of runs.</param>
    /// <param name="seed">The first reported seed.</param>
    /// <param name="measure">The selected measure, or null.</param>
    public TuningRuns(PlannedArm[] arms, ulong seed, Measure? measure)
    {
        _arms = [.. arms];
        _seed = seed;
        _measure = measure;
        _trials = Array.ConvertAll(arms, arm => arm.Trials > 0 ? PlanTrials(arm, arm.Distinct) : []);
        All = [.. _trials.SelectMany(trials => trials)];
    }

    /// <summary>The arms, with the candidates that have been added so far.</summary>
    public IReadOnlyList<PlannedArm> Arms => _arms;

    /// <summary>The runs so far, arm by arm.</summary>
    public PlannedRun[] All { get; private set; }

    /// <summary>Takes the results of some runs, and returns the runs that they add.</summary>
    /// <param name="folders">The directory of each run, or null if it has not ended.</param>
    /// <exception cref="InputException">No candidate of an arm has a result.</exception>
    public PlannedRun[] AddResults(PlannedRun[] runs, IEnumerable<string?> folders)
    {
        foreach (var (run, folder) in runs.Zip(folders))
        {
            if (folder is not null)
                _ended[run] = ScoredRun.Read(folder);
        }

        List<PlannedRun> added = [];
        for (var i = 0; i < _arms.Length; i++)
        {
            if (_trials[i].Count == 0 || !_trials[i].TrueForAll(_ended.ContainsKey))
                continue;
            var results = ListResults(i);
            var candidates = GridEdges.Widen(_arms[i], Search.Choose(_arms[i], results, _measure).Tuning, results[0].Keys);
            var trials = PlanTrials(_arms[i], candidates);
            _arms[i] = _arms[i].AddCandidates(candidates);
            _trials[i].AddRange(trials);
            added.AddRange(trials);
        }

        All = [.. _trials.SelectMany(trials => trials)];
        return [.. added];
    }

    /// <summary>Returns the best candidate of each arm, once all runs have ended.</summary>
    public (Candidate Best, TuningResult? Tuning)[] Choose() => [.. _arms.Select((arm, i) => ChooseCandidate(arm, ListResults(i)))];

    private ScoredRun[] ListResults(int arm) => [.. _trials[arm].Select(trial => _ended[trial])];

    private (Candidate Best, TuningResult? Tuning) ChooseCandidate(PlannedArm arm, ScoredRun[] results)
    {
        if (results.Length == 0)
            return (arm.Candidates[0], null);
        var (best, tuning) = Search.Choose(arm, results, _measure);
        var trial = Search.Trial(best.Experiment, _seed, _measure);
        return (best, tuning with
        {
            TieMargin = FindTieMargin(trial, ScoredMeasure.Choose(results, _measure), arm.TuningSeeds),
            Edge = GridEdges.ListRatesAtEdge(tuning, results[0].Keys).FirstOrDefault(),
        });
    }

    // Returns what two validation samples add to an accuracy. For other measures it is 0, so only equal results tie.
    private static double FindTieMargin(Experiment trial, Measure? measure, int seeds)
    {
        if (measure is not { IsShare: true, IsOnTrainingData: false } || !measure.Column.EndsWith("accuracy", StringComparison.Ordinal))
            return 0;
        return ExperimentSetup.LoadData(trial).Test is { IsText: false, Count: > 0 and var count } ? 2.0 / count / seeds : 0;
    }

    private List<PlannedRun> PlanTrials(PlannedArm arm, IEnumerable<Candidate> candidates) =>
    [
        .. from one in candidates
           from index in Enumerable.Range(0, arm.TuningSeeds)
           let trial = Search.Trial(arm.TrialColumns?.ApplyTo(one.Experiment) ?? one.Experiment, _seed + (ulong)index, _measure)
           select new PlannedRun(arm.Name, trial) { Setting = arm.OwnSetting, Tried = new(one.Values) },
    ];
}
