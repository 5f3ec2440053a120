using Starling.Training.Data;

namespace Starling.Runs.Studies.Loading;

/// <summary>Reads and validates every experiment that a study may run, so that no error appears hours after its start.</summary>
/// <param name="former">The study that is continued, or null.</param>
internal sealed class ArmLoader(StudyRequest request, Catalogue catalogue, StudyFile? former, RunValidator validator)
{
    private readonly RecentSource _recent = new();
    private readonly Dictionary<(ArmSource Source, Setting Own), PlannedArm> _loaded = [];
    private readonly List<string> _notes = [];
    private readonly RecordedSettings _recorded = new(former);
    private readonly HashSet<(string Arm, string Key)> _shared = [];
    private SharedWeights? _weights;
    private bool _needsPersonalResults;
    private SharedTables _tables = new([]);

    /// <summary>The earlier defaults of the study that is continued, or null.</summary>
    public StudyDefaults? Defaults { get; init; }

    /// <summary>After <see cref="Load"/>, the notes on kept defaults, and on keys that an arm ignores or does not tune.</summary>
    public IEnumerable<string> Notes => _notes.Distinct().Prepend(_recorded.Note).Prepend(Defaults?.Note).OfType<string>();

    private ArmFiles Files => field ??= new(request, catalogue, _recorded);

    /// <summary>Returns an arm for every file or varied algorithm in every setting, setting by setting.</summary>
    /// <exception cref="InputException">An option or experiment is invalid; all errors of all files and settings.</exception>
    public PlannedArm[] Load(CancellationToken cancellation)
    {
        var search = Files.Parse(request.Tune, "--tune");
        var varied = Files.Parse(request.Vary, "--vary");
        var algorithms = Array.FindAll(varied, key => SweepRules.SelectsAlgorithm(key.Key));
        var files = Files.ListArms(search);
        var sources = new SharedKeys(catalogue, _notes).RemoveForeign(VariedAlgorithms.Expand(files, algorithms, request.Sets));
        varied = [.. varied.Except(algorithms)];
        var settings = ListSettings(varied, sources);
        sources = Array.ConvertAll(sources, new VariedKinds(varied, catalogue).RemoveForeignOptions);
        var unused = FindUnusedKeys(sources, settings);
        ChooseSharedValues(sources.SelectMany(source => settings.Select(setting => (source, setting.Without(unused[source])))).Distinct());
        var faults = new ArmFaults(search, sources.Length, settings.Length);
        List<PlannedArm> arms = [];
        foreach (var (setting, source) in settings.SelectMany(_ => sources, (setting, source) => (setting, source)))
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                var own = setting.Without(unused[source]);
                if (!_loaded.TryGetValue((source, own), out var arm))
                    _loaded[(source, own)] = arm = LoadArm(source, own);
                arms.Add(arm with { Setting = setting, UnusedKeys = unused[source] });
            }
            catch (InputException e)
            {
                faults.Add(e, source, setting);
            }
        }

        faults.ThrowIfAny();
        SharedTables.CheckNormalisation([.. arms.SelectMany(arm => arm.Candidates, (_, candidate) => candidate.Experiment)]);
        return [.. arms.Select(arm => arm.Select(experiment => ShareEvaluation(arm.Name, experiment))).Select(AddSharedKeys)];
    }

    /// <summary>After <see cref="Load"/>, returns the arguments that the study's supplement needs.</summary>
    public StudyInvocation DescribeInvocation()
    {
        var files = from path in request.Paths
                    let name = request.Launcher is null ? null : Files.NameOf(path)
                    let arm = Files.FindLauncherArm(path)
                    select new InvokedFile(Path.GetFullPath(path), name, arm?.Sets ?? [], arm?.Tune ?? [], ListIgnoredKeys(path))
                    {
                        HasArms = _loaded.Keys.Any(loaded => loaded.Source.Path == path && loaded.Source.IsEntry),
                    };
        return new([.. files], request.Sets, request.Tune, request.Vary);
    }

    // An arm that keeps its kind may have no use for a second varied key.
    private Dictionary<ArmSource, string[]> FindUnusedKeys(ArmSource[] sources, Setting[] settings)
    {
        var unused = new UnusedKeys(settings, ReadFirstCandidate).Find(sources);
        var kept = new KeptKeys(_recorded).Find(settings[0].Values.Keys, unused);
        if (kept.Count == 0)
            return unused;
        unused = new UnusedKeys(settings, (arm, setting) => ReadFirstCandidate(arm, setting.Without([.. kept[arm]]))).Find(sources);
        return unused.ToDictionary(arm => arm.Key, arm => arm.Value.Union(kept[arm.Key]).ToArray());
    }

    private void ChooseSharedValues(IEnumerable<(ArmSource Source, Setting Setting)> cells)
    {
        (string Arm, Experiment Experiment, bool SetsWeighting)[] readable =
        [
            .. from cell in cells
               from experiment in ReadWithEachRule(cell.Source, cell.Setting)
               let sets = ListFirstCandidate(cell.Source, cell.Setting)
               select (cell.Source.Name, experiment, ExperimentFile.HasKey(cell.Source.Path, sets, DerivedDefaults.Weighting)),
        ];
        _weights = new(readable, _recorded, _recent);
        _needsPersonalResults = _recorded.Shares(PersonalDefaults.Key) || readable.Any(one => one.Experiment.Evaluation.Personalised);
        _tables = new([.. readable.Select(one => one.Experiment)]);
    }

    private PlannedArm AddSharedKeys(PlannedArm arm) =>
        arm with { SharedKeys = [.. _shared.Where(one => one.Arm == arm.Name).Select(one => one.Key).Order(StringComparer.Ordinal)] };

    // Arms are scored in the same rounds, and never on estimates.
    private Experiment ShareEvaluation(string arm, Experiment experiment)
    {
        if (experiment.Evaluation.HasDefaultEvery)
        {
            var every = request.Measure?.Goal is null ? validator.SmallestEvery : 1;
            experiment = experiment.With(EvaluationDefaults.Every, Defaults?.FindEvery(arm, experiment) ?? every);
        }

        if (request.Measure?.Column == Measure.TrainLoss.Column && EvaluationDefaults.MayEstimateLoss(experiment))
            experiment = experiment.With(EvaluationDefaults.LossSamples, EvaluationDefaults.All);
        return EvaluationDefaults.MayEstimateNodes(experiment) ? experiment.With(NodeSampling.Key, EvaluationDefaults.All) : experiment;
    }

    // The untuned experiment counts too, because it breaks ties between candidates.
    private string[] ListIgnoredKeys(string path)
    {
        var arms = _loaded.Where(arm => arm.Key.Source.Path == path).Select(arm => arm.Value);
        var experiments = arms.SelectMany(arm => arm.Candidates.Select(one => one.Experiment).Append(arm.Untuned ?? arm.Experiment));
        var ignored = experiments.Select(experiment => experiment.OverrideEffects.IgnoredKeys).ToArray();
        return [.. ignored[0].Where(key => ignored.All(keys => keys.Contains(key)))];
    }

    private Setting[] ListSettings(SearchedKey[] varied, ArmSource[] sources)
    {
        if (varied.Length > 0)
        {
            var tuned = Array.ConvertAll(sources, source => source.Tuned);
            string[] errors = [.. SweepRules.ErrorsOf(varied, tuned, request.Sets, request.Seeds, request.TuningSeeds)];
            if (errors.Length > 0)
                throw new InputException(errors);
        }

        return [.. SearchedKey.Product(varied).Select(values => new Setting(values))];
    }

    private Experiment? ReadFirstCandidate(ArmSource source, Setting setting) => ReadWithEachRule(source, setting).FirstOrDefault();

    // The first candidate, with each tuned value of the section aggregation. Invalid ones are reported later.
    private IEnumerable<Experiment> ReadWithEachRule(ArmSource source, Setting setting)
    {
        var rules = SearchedKey.Combinations(Array.FindAll(source.Tuned, key => Configuration.IsIn(key.Key, "aggregation")));
        var first = ListFirstCandidate(source, setting);
        return rules.Select(rule => ReadIfValid(source.Path, [.. first, .. ArmSource.ListAssignments(new(rule))])).OfType<Experiment>();
    }

    private static string[] ListFirstCandidate(ArmSource source, Setting setting) =>
        [.. source.ListSets(setting), .. source.Tuned.Select(key => $"{key.Key}={key.Values[0]}")];

    private PlannedArm LoadArm(ArmSource source, Setting setting)
    {
        if (source.Failure is { } failure)
            throw failure;
        var path = source.Path;
        var sets = source.ListSets(setting);
        var values = SearchedKey.Combinations(source.Tuned);
        CheckedFile[] files = [.. values.Select(one => LoadCandidate(source, [.. sets, .. ArmSource.ListAssignments(new(one))]))];
        var candidates = values.Zip(files, (one, file) => new Candidate(one, file.Experiment));
        var arm = new PlannedArm(source.Name, Path.GetFileName(path), [.. candidates])
        {
            Setting = setting,
            TuningSeeds = request.TuningSeeds,
            HasEarlierTuning = _recorded.Find(source.Name)?.HasEarlierTuning == true,
            Untuned = values[0].Count > 0 && ReadIfValid(path, sets) is { } untuned
                ? ApplyStudyDefaults(source.Name, new(path, sets, untuned)).Experiment
                : null,
        };
        if (Search.ListFaults(arm) is [_, ..] faults)
            throw new InputException(faults);
        ValidateRuns(arm, files, setting.Qualify(source.SharesFile ? arm.Name : arm.File));
        var label = source.IsEntry ? arm.Name : arm.File;
        _notes.AddRange(files.SelectMany(file => file.Experiment.OverrideEffects.Surprises).Select(note => $"{label}: {note}"));
        return arm;
    }

    private void ValidateRuns(PlannedArm arm, CheckedFile[] files, string label)
    {
        var before = former?.AllArms.FirstOrDefault(
            one => one.Name == arm.Name && former.SettingOf(one).Without(one.UnusedKeys ?? []) == arm.Setting);
        var finished = before?.Runs.Count ?? 0;

        // Any candidate may be chosen, but most share their partitions and graphs.
        foreach (var file in files.DistinctBy(file => (file.Experiment.Data, file.Experiment.Topology, file.Experiment.Model.Kind)))
            validator.ValidateSeeds(file, label, finished);
        foreach (var (candidate, file) in arm.Candidates.Zip(files))
        {
            var wasTried = before?.Search?.Tried.Any(candidate.HasValuesOf) == true && arm.TuningSeeds <= (former?.TuningSeeds ?? 1);
            if (arm.Trials > 0 && !wasTried)
                validator.ValidateTrial(file, label, arm.TuningSeeds);
        }
    }

    private CheckedFile LoadCandidate(ArmSource source, string[] sets)
    {
        var file = ApplyStudyDefaults(source.Name, CheckedFile.Load("run", source.Path, sets, catalogue));
        if (catalogue.GpuPlace is not null)
            GpuPlaces.CheckArm(file.Experiment);
        if (!validator.IsRemote)
            file = file.ToSimulation();
        return file with { Experiment = file.Experiment with { Recent = _recent } };
    }

    private CheckedFile ApplyStudyDefaults(string arm, CheckedFile file)
    {
        var experiment = file.Experiment;
        var sharesWeights = !IsSet(DerivedDefaults.Weighting) && _weights!.ApplyTo(arm, experiment);
        var sharesTests = _needsPersonalResults && PersonalDefaults.CanEvaluate(experiment) && !IsSet(PersonalDefaults.Key);
        (string Key, string Value, bool Applies)[] values =
        [
            (DerivedDefaults.Weighting, GlobalObjectives.Uniform, sharesWeights), (PersonalDefaults.Key, "true", sharesTests),
        ];
        var shared = Array.FindAll(values, value => value.Applies);
        var columns = _tables.IgnoreClientColumns(experiment);
        string[] sets = [.. shared.Select(one => $"{one.Key}={one.Value}").Append(columns).OfType<string>()];
        if (Defaults?.PredatesDerivedDefaults(arm, experiment) == true)
        {
            experiment = experiment with { Origin = experiment.Origin.AsContinued() };
        }
        else if (sets.Length > 0)
        {
            experiment = ExperimentFile.Load(file.Path, [.. file.Sets, .. sets], catalogue);
            _shared.UnionWith(shared.Select(one => (arm, one.Key)));
        }

        return file with { Experiment = DefaultChange.Keep(experiment, Defaults?.Find(arm, experiment, IsSet) ?? []) };

        bool IsSet(string key) => ExperimentFile.HasKey(file.Path, file.Sets, key);
    }

    private Experiment? ReadIfValid(string path, string[] sets)
    {
        try
        {
            return ExperimentFile.Load(path, sets, catalogue);
        }
        catch (InputException)
        {
            return null;
        }
    }
}
