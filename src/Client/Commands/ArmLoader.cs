namespace Starling.Client.Commands;

/// <summary>Reads and validates every experiment that a study may run, so that no error appears hours after its start.</summary>
/// <param name="former">The study that is continued, or null.</param>
internal sealed class ArmLoader(StudyRequest request, Catalogue catalogue, StudyFile? former, RunValidator validator)
{
    private readonly RecentSource _recent = new();

    /// <summary>Returns an arm for every file in every setting, setting by setting.</summary>
    /// <exception cref="InputException">An option or experiment is invalid; all errors of all files and settings.</exception>
    public PlannedArm[] Load(CancellationToken cancellation)
    {
        var (search, varied) = (Parse(request.Tune, "--tune"), Parse(request.Vary, "--vary"));
        if (varied.Length > 0)
        {
            string[] errors =
                [.. SweepRules.ErrorsOf(varied, [.. request.Paths.Select(path => TunedIn(path, search))], request.Sets, request.Seeds)];
            if (errors.Length > 0)
                throw new InputException(errors);
        }

        Setting[] settings = [.. SearchedKey.Product(varied).Select(values => new Setting(values))];
        var unused = new UnusedKeys(settings, (path, setting) => ReadFirstCandidate(path, setting, search)).Find(request.Paths);
        var loaded = new Dictionary<(string Path, Setting Own), PlannedArm>();
        var (arms, faults) = (new List<PlannedArm>(), new List<(string Text, string Path, Setting Setting)>());
        foreach (var (setting, path) in settings.SelectMany(_ => request.Paths, (setting, path) => (setting, path)))
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                var own = setting.Without(unused[path]);
                if (!loaded.TryGetValue((path, own), out var arm))
                    loaded[(path, own)] = arm = LoadArm(path, own, search);
                arms.Add(arm with { Setting = setting, UnusedKeys = unused[path] });
            }
            catch (InputException e)
            {
                faults.AddRange(e.Faults.Select(fault => (SearchedKey.Named(fault, search), path, setting)));
            }
        }

        return faults.Count == 0 ? [.. arms] : throw new InputException(
        [
            .. from same in faults.GroupBy(fault => fault.Text)
               let paths = same.Select(fault => fault.Path).Distinct()
               select Located(same.Key, [.. paths], [.. same.Select(fault => fault.Setting).Distinct()], settings.Length),
        ]);
    }

    /// <summary>Returns the arguments that the study's supplement needs.</summary>
    public StudyInvocation DescribeInvocation()
    {
        var files = from path in request.Paths
                    let name = request.Launcher is null ? null : NameOf(path)
                    let arm = FindLauncherArm(path)
                    select new InvokedFile(Path.GetFullPath(path), name, arm?.Sets ?? [], arm?.Tune ?? []);
        return new([.. files], request.Sets, request.Tune, request.Vary);
    }

    // An error in a varied value also names the files that reject it. An error in a file also names the first setting that causes it.
    private string Located(string fault, string[] paths, Setting[] settings, int allSettings)
    {
        if (settings[0].Values.Any(value => fault.StartsWith($"--set {value.Key}={value.Value}: ", StringComparison.Ordinal)))
            return $"--vary{fault["--set".Length..]}{(paths.Length < request.Paths.Length ? $" (in {string.Join(", ", paths)})" : "")}";
        return settings.Length < allSettings ? $"{fault} (with {settings[0]})" : fault;
    }

    private SearchedKey[] Parse(string[] texts, string option) => [.. texts.Select(text => AsMeant(SearchedKey.Parse(text, option)))];

    // KEY=[A,B] is one value if the key takes that list, and otherwise two.
    private SearchedKey AsMeant(SearchedKey key)
    {
        if (key.Unwrapped is not { } unwrapped)
            return key;
        return request.Paths.Any(path => AcceptsValue(path, key)) ? key : unwrapped;
    }

    private bool AcceptsValue(string path, SearchedKey key)
    {
        try
        {
            _ = ExperimentFile.Load(path, [.. ListSets(path, Setting.None), $"{key.Key}={key.Values[0]}"], catalogue);
            return true;
        }
        catch (InputException e)
        {
            return !e.Faults.Any(fault => fault.StartsWith($"--set {key.Key}=", StringComparison.Ordinal));
        }
    }

    private string[] ListSets(string path, Setting setting) =>
    [
        .. FindLauncherArm(path)?.Sets ?? [],
        .. request.Sets,
        SearchedKey.Ignored,
        .. setting.Values.Select(value => $"{value.Key}={value.Value}"),
    ];

    private LauncherArm? FindLauncherArm(string path) => request.Launcher?.Files.GetValueOrDefault(path);

    private Experiment? ReadFirstCandidate(string path, Setting setting, SearchedKey[] search) =>
        ReadIfValid(path, [.. ListSets(path, setting), .. TunedIn(path, search).Select(key => $"{key.Key}={key.Values[0]}")]);

    private SearchedKey[] TunedIn(string path, SearchedKey[] search) =>
        [.. ExperimentFile.LoadSearch(path), .. Parse(FindLauncherArm(path)?.Tune ?? [], "tune"), .. search];

    private PlannedArm LoadArm(string path, Setting setting, SearchedKey[] search)
    {
        var sets = ListSets(path, setting);
        var values = SearchedKey.Combinations(TunedIn(path, search));
        var triesSeeds = values.DistinctBy(one => one.GetValueOrDefault("seed")).Count() > 1;
        CheckedFile[] files = [.. values.Select(one => LoadCandidate(path, sets, one, triesSeeds))];
        var candidates = values.Zip(files, (one, file) => new Candidate(one, file.Experiment));
        var arm = new PlannedArm(NameOf(path), Path.GetFileName(path), [.. candidates])
        {
            Setting = setting,
            Untuned = values[0].Count > 0 ? ReadIfValid(path, sets) : null,
        };
        ValidateRuns(arm, files);
        return arm;
    }

    private void ValidateRuns(PlannedArm arm, CheckedFile[] files)
    {
        var label = arm.Setting.Qualify(arm.File);
        var before = former?.Arms.FirstOrDefault(
            one => one.Name == arm.Name && former.SettingOf(one).Without(one.UnusedKeys ?? []) == arm.Setting);
        var finished = before?.Runs.Count ?? 0;

        // Any candidate may be chosen, but most share their partitions and graphs.
        foreach (var file in files.DistinctBy(file => (file.Experiment.Data, file.Experiment.Topology, file.Experiment.Model.Kind)))
            validator.ValidateSeeds(file, label, finished);
        foreach (var (candidate, file) in arm.Candidates.Zip(files))
        {
            if (arm.Distinct.Count > 1 && before?.Search?.Tried.Any(candidate.HasValuesOf) != true)
                validator.ValidateTrial(file, label);
        }
    }

    private Experiment ReadFile(string path, string[] sets, Catalogue kinds) => former is { IsUncorrected: true }
        ? ExperimentFile.LoadForEarlierStudy(path, sets, kinds)
        : ExperimentFile.Load(path, sets, kinds);

    private CheckedFile LoadCandidate(string path, string[] sets, IReadOnlyDictionary<string, string> values, bool triesSeeds)
    {
        // A tuned seed would move the seeds that the study reports.
        var tuned = values.Where(value => value.Key != "seed" || !triesSeeds).Select(value => $"{value.Key}={value.Value}");
        var file = CheckedFile.Load("run", [path], [.. sets, .. tuned], catalogue, read: ReadFile).Single();
        if (!validator.IsRemote)
            file = file.ToSimulation();
        var origin = RunOrigins.ForStudy(
            file.Experiment.Origin, former?.TranslatesModules, former?.TranslatesAllModules, former?.CorrectsMetrics);
        return file with { Experiment = file.Experiment with { Recent = _recent, Origin = origin } };
    }

    private Experiment? ReadIfValid(string path, string[] sets)
    {
        try
        {
            return ReadFile(path, sets, catalogue);
        }
        catch (InputException)
        {
            return null;
        }
    }

    private string NameOf(string path)
    {
        if (request.Launcher is not null)
            return FindLauncherArm(path)?.Name ?? Path.GetFileNameWithoutExtension(path);
        return StudyInvocation.NameArm(path, request.Paths);
    }
}
