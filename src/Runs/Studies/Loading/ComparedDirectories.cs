namespace Starling.Runs.Studies.Loading;

/// <summary>The arguments of <c>compare</c>, each a run, a directory of runs, a study or one of its arms. Every run is read once.</summary>
internal sealed class ComparedDirectories
{
    private readonly List<(StudyFile File, IReadOnlyList<Arm> Arms)> _studies = [];
    private readonly List<string> _faults = [];
    private readonly int _count;

    /// <exception cref="InputException">A study or a run cannot be read; all faults.</exception>
    public ComparedDirectories(string[] paths)
    {
        // `runs/*/*` names the experiments of MLflow's store, too.
        var named = Array.FindAll(paths, path => !File.Exists(Path.Combine(path, "meta.yaml")));
        paths = named.Length > 0 ? named : paths;
        var arguments = paths.Select(path => (Path: path, Selection: ArmSelection.Find(path))).Index()
            .GroupBy(one => (object?)one.Item.Selection?.Folder ?? one.Index, one => one.Item).ToArray();
        _count = arguments.Length;
        foreach (var same in arguments)
        {
            var (path, selection) = same.First();
            SelectsArms |= selection is not null;
            if (selection is not null)
                AddStudy(selection.Study.Select([.. same.SelectMany(one => one.Selection!.Names).Distinct()]), selection.Folder);
            else if (StudyFile.Read(path) is { } study)
                AddStudy(study, Path.GetFullPath(path));
            else
                Array.ForEach(RunFolder.ExpandDirectory(path), AddRun);
        }

        _faults.AddRange(Runs.GroupBy(run => run.Folder).Where(same => same.Count() > 1)
            .Select(same => $"{same.Key}: this run is listed twice; list each run once."));
        if (_faults.Count > 0)
            throw new InputException(_faults);
        Warnings.InsertRange(0, ReleaseRisk.Describe(Runs.Select(run => run.Folder)));
    }

    /// <summary>The runs. A study stands for the runs of its table.</summary>
    public List<ScoredRun> Runs { get; } = [];

    /// <summary>What the tables do not say about the inputs and the age of their runs.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Whether an argument is an arm of a study.</summary>
    public bool SelectsArms { get; }

    public bool AreStudies => _studies.Count == _count;

    /// <summary>The study, if it is the only argument.</summary>
    public StudyFile? OnlyStudy => _count == 1 && AreStudies ? _studies[0].File : null;

    /// <summary>Whether the runs can be compared without <c>--measure</c>.</summary>
    public bool HaveCommonMeasure => ScoredMeasure.Choose(Runs.Where(run => run.HasEnded)) is not null;

    /// <summary>The keys that several studies all vary, or none if they vary different ones.</summary>
    public string[] SharedKeys
    {
        get
        {
            if (!AreStudies || _count == 1 || _studies[0].File.Varied is not { } keys)
                return [];
            if (!_studies.TrueForAll(study => keys.ToHashSet().SetEquals(study.File.Varied ?? [])))
                return [];

            // `compare --vary` rejects a key that has only one value.
            var arms = _studies.SelectMany(study => study.File.Arms);
            return [.. keys.Where(key => arms.DistinctBy(arm => arm.Setting![key]).Count() > 1)];
        }
    }

    /// <exception cref="InputException">No run has a round.</exception>
    public void RequireRound()
    {
        if (!Runs.Exists(run => run.Rounds > 0) && Runs is [{ Folder: var folder }, ..])
            throw new InputException($"{folder}: this run has no completed round; resume it with `starling resume {folder}`.");
    }

    /// <summary>Groups the runs into arms, and compares these. Returns null if no run has ended.</summary>
    /// <param name="axes">The keys over which they form a sweep, or none.</param>
    /// <exception cref="InputException">They cannot be compared in this way.</exception>
    public StudyTable? Compare(ComparisonOptions options, string[] axes)
    {
        if (OnlyStudy is { } study && axes.Length == 0)
            return study.Compare(_studies[0].Arms, options);
        options = OnlyStudy?.WithMeasure(options) ?? options with { Measure = options.Measure ?? FindSharedMeasure() };
        if (axes.Length == 0)
            return StudyTable.FromRuns(Runs, options);
        return Arm.GroupRuns(Runs, out var notes) is { Count: > 0 } arms
            ? new(SweepGrouping.Compare(arms, axes, options), notes)
            : throw new InputException("None of these runs has ended; finish them with `starling resume`.");
    }

    private Measure? FindSharedMeasure() =>
        AreStudies && _studies.Select(study => study.File.Measure).Distinct().ToArray() is [{ } shared] ? Measure.Parse(shared) : null;

    private void AddRun(string directory)
    {
        try
        {
            Runs.Add(ScoredRun.Read(directory));
        }
        catch (InputException e)
        {
            _faults.AddRange(e.Faults);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _faults.Add($"{directory}: this run cannot be read: {e.Message}");
        }
    }

    private void AddStudy(StudyFile study, string folder)
    {
        if (study.FindFinishedPart() is { } finished)
        {
            Warnings.Add($"{folder}: these results lack the seeds or arms that were added last; repeat the study's command.");
            study = finished;
        }

        var arms = study.ReadArms(folder);
        _studies.Add((study, arms));
        Runs.AddRange(arms.SelectMany(arm => arm.Runs).DistinctBy(run => run.Folder));
        Warnings.AddRange(InputWarnings.Collect(arms));
    }
}
