using System.Text.RegularExpressions;

namespace Starling.Runs.Studies.Comparisons;

/// <summary>Arranges existing experiments as a sweep, for <c>compare --vary</c> and the dashboard.</summary>
internal static partial class SweepGrouping
{
    private const string Name = "name";

    // The section that determines each recorded value.
    private static readonly Dictionary<string, string> _sections = new()
    {
        [Setting.LabelDistance] = "data.partition",
        [Setting.SpectralGap] = "topology",
        [Setting.NeighbourhoodDistance] = "topology",
    };

    /// <summary>The keys, sections and recorded values that experiments can be plotted against.</summary>
    public static IEnumerable<string> AxesOf(IReadOnlyList<Arm> experiments)
    {
        var keys = ReadKeys(experiments);
        var differing = ArmDifferences.Find(experiments).Select(difference => difference.Name).Union(Configuration.Contrasting(keys))
            .Select(ExperimentLabels.WithoutSelector).Where(key => SweepRules.ReasonAgainst(key) is null);
        var recorded = _sections.Keys.Where(name => FindUnrecorded(experiments, name) is null);
        return differing.Except(TunedKeys(experiments)).Concat(recorded)
            .Where(axis => keys.Any(other => Configuration.Differ(FindSection(axis, keys) ?? axis, keys[0], other)));
    }

    /// <summary>Compares experiments. Those that differ only in the varied keys, their name and tuned keys form one arm.</summary>
    /// <param name="experiments">The result of <see cref="Arm.GroupRuns"/>. The arm of the first is the default baseline.</param>
    /// <param name="axes">One or two keys, sections or recorded values.</param>
    /// <param name="options">How to compare them.</param>
    /// <exception cref="InputException">The experiments do not differ in an axis, or cannot be compared.</exception>
    public static ArmComparison Compare(IReadOnlyList<Arm> experiments, IReadOnlyList<string> axes, ComparisonOptions options)
    {
        var keys = ReadKeys(experiments);
        string[] varied = [.. axes.Select(axis => KeyOf(axis, keys))];
        string[] errors =
            [.. SweepRules.ErrorsOf(varied).Concat(axes.Zip(varied, (axis, key) => ErrorOf(axis, key, experiments)).OfType<string>())];
        if (errors.Length > 0)
            throw new InputException(errors[0]);
        var values = Array.ConvertAll(varied, key => ArmDifferences.ValuesOf(key, keys));
        Setting[] settings = [.. experiments.Select((_, i) => new Setting(varied.Zip(values, (key, all) => (key, all[i])).ToDictionary()))];
        string[] ignored = [.. varied, .. TunedKeys(experiments), Configuration.Corrections];
        var names = NamesOf(keys, settings, ignored, byName: false) ?? NamesOf(keys, settings, ignored, byName: true)
            ?? throw new InputException(
                "--vary: several experiments have the same arm and setting, and differ only in their code, input files, tuned keys or "
                + "the version of Starling. Pass a study's directory to get only its current runs. To compare two versions of your code, "
                + "give each its own experiment file and `name`.");
        var arms = experiments.Select((experiment, i) => experiment with { Name = names[i], Setting = settings[i] });
        arms = varied.Aggregate(arms, (all, key) => RepeatWhereUnused([.. all], key));
        string[] order = [.. names.Distinct()];
        Arm[] sorted =
        [
            .. arms.GroupBy(arm => arm.Setting).OrderBy(same => Configuration.ParseNumber(same.Key.Labels[0]) ?? FindGap(same))
                .ThenBy(same => Configuration.ParseNumber(same.Key.Labels[^1]))
                .SelectMany(same => same.OrderBy(arm => Array.IndexOf(order, arm.Name))),
        ];
        return new(sorted, options with { Baseline = options.Baseline ?? (order.Length > 1 ? order[0] : null) })
        {
            Against = _sections.ContainsKey(axes[0]) ? axes[0] : null,
            SelectorKeys = [.. axes.Where(axis => ExperimentLabels.WithoutSelector(axis) != axis)],
        };
    }

    private static double? FindGap(IEnumerable<Arm> arms) => arms.Where(arm => arm.UnusedKeys.Count == 0).Min(arm => arm.SpectralGap);

    // An arm without the key is paired with all its values, unless another arm has null as one of several values.
    private static IEnumerable<Arm> RepeatWhereUnused(Arm[] arms, string key)
    {
        var users = arms.Where(arm => arm.Setting.Values[key] != Configuration.Unset).Select(arm => arm.Name).ToHashSet();
        var byUse = arms.ToLookup(arm => users.Contains(arm.Name));
        string[] values = [.. byUse[true].Select(arm => arm.Setting.Values[key]).Distinct()];
        if (values.Length < 2 || values.Contains(Configuration.Unset))
            return arms;
        return byUse[true].Concat(byUse[false].SelectMany(_ => values, (arm, value) => arm with
        {
            Setting = new(new Dictionary<string, string>(arm.Setting.Values) { [key] = value }),
            UnusedKeys = [.. arm.UnusedKeys, key],
        }));
    }

    // A baseline with a server needs no value of a graph if there are several graphs to pair it with.
    private static Arm? FindUnrecorded(IReadOnlyList<Arm> experiments, string name)
    {
        var allowsServer = name != Setting.LabelDistance
            && experiments.Select(arm => RecordedBy(arm, name)).OfType<double>().Distinct().Count() > 1;
        return experiments.FirstOrDefault(arm => RecordedBy(arm, name) is null && (!allowsServer || arm.Keys.ContainsKey("topology.kind")));
    }

    // A resolved file has only the name of an input, so different files of one name get their version, as in inputs/edges.csv@1a2b3c4d.
    private static IReadOnlyDictionary<string, string>[] ReadKeys(IReadOnlyList<Arm> experiments)
    {
        // A file may belong to a seed, so only runs of the same seed show that experiments have different files.
        var ambiguous = experiments.SelectMany(experiment => experiment.Runs).GroupBy(run => run.Seed, run => run.Inputs)
            .SelectMany(inputs => RunVersions.ListDifferences([.. inputs])).Where(input => input.Kind == InputKind.NamedFile)
            .DistinctBy(input => input.Name).ToDictionary(input => input.Name);
        return [.. experiments.Select(arm => arm.Keys.ToDictionary(key => key.Key, key => AddVersion(key.Value, arm)))];

        string AddVersion(string value, Arm experiment) => InputPath().Replace(value, path =>
        {
            var version = ambiguous.TryGetValue(path.Groups[1].Value, out var file) ? experiment.Runs[0].Inputs.FindVersion(file) : null;
            return version is null ? path.Value : $"{path}@{version}";
        });
    }

    [GeneratedRegex("inputs/([A-Za-z0-9._-]+)")]
    private static partial Regex InputPath();

    private static double? RecordedBy(Arm arm, string name) => name switch
    {
        Setting.LabelDistance => arm.LabelDistance,
        Setting.NeighbourhoodDistance => arm.NeighbourhoodDistance,
        _ => arm.SpectralGap,
    };

    // On one graph, the neighbourhood distance follows from the partition.
    private static string? FindSection(string axis, IReadOnlyList<IReadOnlyDictionary<string, string>> experiments)
    {
        var graphs = experiments.Where(keys => keys.ContainsKey("topology.kind")).ToArray();
        var hasOneGraph = !graphs.Any(other => Configuration.Differ("topology", graphs[0], other));
        return _sections.GetValueOrDefault(axis == Setting.NeighbourhoodDistance && hasOneGraph ? Setting.LabelDistance : axis);
    }

    private static IEnumerable<string> TunedKeys(IReadOnlyList<Arm> arms) => arms.SelectMany(arm => arm.Origin?.TunedKeys ?? []).Distinct();

    // A recorded value stands for the one key of its section that differs, or else for the section.
    private static string KeyOf(string axis, IReadOnlyList<IReadOnlyDictionary<string, string>> experiments)
    {
        if (FindSection(axis, experiments) is not { } section)
            return ExperimentLabels.WithoutSelector(axis);
        var users = experiments.Where(keys => axis == Setting.LabelDistance || keys.ContainsKey("topology.kind"));
        string[] differing = [.. Configuration.Differing([.. users]).Where(key => Configuration.IsIn(key, section))];
        return differing is [var only] ? ExperimentLabels.WithoutSelector(only) : section;
    }

    private static string? ErrorOf(string axis, string key, IReadOnlyList<Arm> experiments)
    {
        if (_sections.ContainsKey(axis) && FindUnrecorded(experiments, axis) is { } lacking)
            return $"--vary {axis}: the manifest.json of {lacking.Name} does not record this value; use --vary {key}.";
        var keys = ReadKeys(experiments);
        return keys.Any(other => Configuration.Differ(key, keys[0], other)) ? null
            : $"--vary {axis}: these runs do not differ in {key}; " + (string.Join(", ", AxesOf(experiments)) is { Length: > 0 } axes
                ? $"use one of {axes}."
                : "add runs with other values, or remove the option.");
    }

    // Null if two experiments would have the same arm and setting.
    private static string[]? NamesOf(IReadOnlyDictionary<string, string>[] experiments, Setting[] settings, string[] ignored, bool byName)
    {
        var rest = Array.ConvertAll(experiments, keys => keys.Where(key => !ignored.Any(section => Configuration.IsIn(key.Key, section))));
        var groups = Array.ConvertAll(rest, keys => Configuration.GroupOf(keys.Where(key => byName || key.Key != Name)));
        if (groups.Zip(settings).Distinct().Count() < experiments.Length)
            return null;

        // An arm has the keys that all its experiments share, so a name such as "ring" does not label it.
        var arms = groups.Zip(rest).GroupBy(one => one.First, one => one.Second).ToArray();
        var shared = arms.Select(arm => arm.Aggregate((some, others) => some.Intersect(others)).ToDictionary());
        var labelOf = arms.Select(arm => arm.Key).Zip(ExperimentLabels.ForArms([.. shared])).ToDictionary();
        return Array.ConvertAll(groups, group => labelOf[group]);
    }
}
