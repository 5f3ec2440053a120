namespace Starling.Runs.Studies.Supplement;

/// <summary>The entries that make study.zip a paper's supplement: the current code, the experiment files and a README.</summary>
internal sealed class StudySupplement
{
    public const string CodeFolder = "code";

    /// <summary>The directory in which the README's command repeats the study.</summary>
    public const string RepeatedFolder = "repeated";

    private readonly ProjectLayout _layout = new(Environment.CurrentDirectory, PersonalTraces.Home);
    private readonly ProgramSource? _program;
    private readonly PortableExperiments? _experiments;
    private readonly bool _namesBaseline;

    /// <summary>Reads the experiment files, so create it before the first run.</summary>
    public StudySupplement(StudyInvocation invocation, IReadOnlyList<PlannedArm> arms)
    {
        Experiment[] experiments = [.. arms.SelectMany(arm => arm.Candidates).Select(candidate => candidate.Experiment)];
        _namesBaseline = invocation.NamesBaseline;
        _program = experiments.Select(PlugInUse.FindProgram).FirstOrDefault(program => program is not null);

        // Nobody else can repeat a study of external clients, and its files may name their tokens.
        if (Array.TrueForAll(experiments, experiment => experiment.Data.ExternalClients == 0))
            _experiments = new(invocation, experiments, _layout);
    }

    /// <summary>Returns the entries by their names in the package.</summary>
    /// <param name="runs">The manifests of the reported runs.</param>
    /// <param name="packed">The path of each input that the package contains, by its hash. No other data is added.</param>
    public SortedDictionary<string, byte[]> CreateEntries(
        StudyFile study, IReadOnlyList<Manifest> runs, IReadOnlyDictionary<string, string> packed)
    {
        var code = _program is null ? null : new ProjectCode(_program, _layout);
        var entries = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var file in (code?.ListModules(runs) ?? []).Concat(ListExperimentFiles(packed)))
            entries.TryAdd($"{CodeFolder}/{file.Name}", file.Content);
        var missing = ListNeededFiles(code, runs, packed).DistinctBy(file => file.Path).Where(file => !IsIncluded(file));
        var index = new SupplementIndex(code?.PlugIn, [.. missing.OrderBy(file => file.Path, StringComparer.Ordinal)]);
        entries[SupplementIndex.Name] = index.ToJson();
        entries[SupplementReadme.Name] = Encoding.UTF8.GetBytes(SupplementReadme.Write(study, index, _experiments, runs, _program));
        if (_experiments is not null)
            entries[$"{RepeatedFolder}/{StudyFile.Name}"] = Encoding.UTF8.GetBytes(PlanRepetition(study, _experiments).ToJson());
        return entries;

        bool IsIncluded(NeededFile file) => entries.TryGetValue($"{CodeFolder}/{file.Path}", out var content)
            && Convert.ToHexStringLower(SHA256.HashData(content)) == file.Sha256;
    }

    // A new study would lack the format of this one, and the stricter level after added seeds. Its intervals would differ.
    private StudyFile PlanRepetition(StudyFile study, PortableExperiments experiments)
    {
        var file = experiments.Files.Keys.First();
        var baseline = _namesBaseline ? study.Baseline : StudyInvocation.NameArm(file, experiments.Files.Keys);
        var arm = new StudyArm(baseline, Path.GetFileName(file), []) { Setting = study.Varied?.ToDictionary(key => key, _ => "") };
        return study with { Baseline = baseline, Arms = [arm] };
    }

    private IEnumerable<PlugInFile> ListExperimentFiles(IReadOnlyDictionary<string, string> packed)
    {
        if (_experiments is null)
            yield break;
        foreach (var (name, text) in _experiments.Files)
            yield return new(name, Encoding.UTF8.GetBytes(text));
        foreach (var input in _experiments.Inputs.Values.Where(input => packed.ContainsKey(input.Sha256!)))
        {
            if (!input.IsDirectory)
            {
                yield return new(input.Path, File.ReadAllBytes(packed[input.Sha256!]));
                continue;
            }

            using var folder = InputFolder.Open(packed[input.Sha256!], asStored: true);
            foreach (var name in folder.Files)
                yield return new(ProjectLayout.JoinPath(input.Path, name), folder.ReadBytes(name));
        }
    }

    private IEnumerable<NeededFile> ListNeededFiles(
        ProjectCode? code, IReadOnlyList<Manifest> runs, IReadOnlyDictionary<string, string> packed)
    {
        var options = _experiments?.OptionPaths ?? [];
        return
        [
            .. _experiments?.Inputs.Values.Where(input => !packed.ContainsKey(input.Sha256!)) ?? [],
            .. code is { IsNotebook: true } ? [new NeededFile(code.PlugIn, Sha256: null)] : (NeededFile[])[],
            .. code?.ListOpened(runs, options) ?? [],
            .. from path in options
               where Path.Exists(path)
               select new NeededFile(_layout.Locate(path), Sha256: null) { IsDirectory = Directory.Exists(path) },
        ];
    }
}
