using Starling.Experiments.Yaml;

namespace Starling.Runs.Page;

/// <summary>The configuration of a run as a person reads it.</summary>
/// <param name="Written">What its author chose: keys without a default, and values that differ from theirs.</param>
/// <param name="Defaults">All other keys, and those that say what the machine chose.</param>
internal sealed record RunConfiguration(IReadOnlyList<ConfiguredKey> Written, IReadOnlyList<ConfiguredKey> Defaults)
{
    /// <summary>Divides the keys of an experiment file.</summary>
    /// <param name="text">The file, as resolved.</param>
    public static RunConfiguration From(string text)
    {
        var values = Configuration.ReadKeys(text);
        var keys = values.Select(key => new ConfiguredKey(key.Key, key.Value));
        var parts = keys.ToLookup(key => IsOfTheMachine(key.Name) || Configuration.HasDefault(key.Name, values));
        return new([.. parts[false]], [.. parts[true]]);
    }

    /// <summary>Returns a submitted file without the defaults that the command line spells out. Other files stay as they are.</summary>
    public static string RemoveDefaults(string text)
    {
        var keys = ResolvedKeys.List(text).DistinctBy(key => key.Name).Select(key => new ConfiguredKey(key.Name, key.Value)).ToArray();
        if (FormatYaml(keys) != text)
            return text;
        var values = keys.ToDictionary(key => key.Name, key => key.Value);

        // Each section keeps its first key, because a section with only defaults can turn a feature on.
        var firsts = keys.DistinctBy(key => key.Name[..(key.Name.LastIndexOf('.') + 1)]).ToHashSet();
        var chosen = keys.Where(key => firsts.Contains(key) || !Configuration.HasDefault(key.Name, values));
        return FormatYaml(chosen.Where(key => key.Name != "output.directory"));
    }

    /// <summary>Describes a run in one line, for the heading of its report and of the dashboard.</summary>
    public string DescribeRun(RunViews views)
    {
        string?[] parts =
        [
            FindKey("algorithm.name")?.Value,
            NumberFormat.FormatClients(views.Clients, views.Member),
            DescribeSection("topology"),
            FindKey("data.external_clients")?.Value == $"{views.Clients}" ? null : DescribeSection("data.partition"),
            $"{NumberFormat.Count(views.Parameters)} parameters",
            NumberFormat.FormatRounds(views.Participation.Taken.Columns),
            FindKey("seed") is { } seed ? $"seed {seed.Value}" : null,
        ];
        return string.Join(" · ", parts.OfType<string>());
    }

    /// <summary>Describes a section by its type and chosen options, as in "partition dirichlet (alpha 0.1)", or returns null.</summary>
    public string? DescribeSection(string section)
    {
        var kind = FindKey($"{section}.kind");
        if (kind is null)
            return null;
        var chosen = Written.Where(key => key != kind && Configuration.IsIn(key.Name, section));
        var options = string.Join(", ", chosen.Select(key => $"{ExperimentLabels.ShortenKey(key.Name)} {key.Value}"));
        var type = $"{ExperimentLabels.ShortenKey(section)} {kind.Value}";
        return options == "" ? type : $"{type} ({options})";
    }

    private ConfiguredKey? FindKey(string name) => Written.Concat(Defaults).FirstOrDefault(key => key.Name == name);

    private static string FormatYaml(IEnumerable<ConfiguredKey> keys)
    {
        var text = new StringBuilder();
        string[] open = [];
        foreach (var (name, value) in keys)
        {
            var path = name.Split('.');
            var sections = path[..^1];
            for (var depth = sections.CommonPrefixLength(open); depth < sections.Length; depth++)
                text.Append(' ', 2 * depth).Append(sections[depth]).Append(":\n");
            text.Append(' ', 2 * sections.Length).Append(path[^1]).Append(": ").Append(value).Append('\n');
            open = sections;
        }

        return text.ToString();
    }

    // Where nobody writes them, they say what was found.
    private static bool IsOfTheMachine(string key) =>
        key == "device" || (key != "seed" && Configuration.IsIdle(key) && !Configuration.ColumnKeys.Contains(key));
}

/// <summary>A key of an experiment file.</summary>
/// <param name="Name">Its name with the sections around it, such as <c>data.partition.kind</c>.</param>
/// <param name="Value">Its value, as the file has it.</param>
internal sealed record ConfiguredKey(string Name, string Value);

/// <summary>What the experiments of several runs have in common, and what each of them has of its own.</summary>
/// <param name="Common">Keys that all have with the same value.</param>
/// <param name="Own">Of each group of runs that differ by their seed alone, its other keys.</param>
internal sealed record ComparedKeys(IReadOnlyDictionary<string, string> Common, IReadOnlyDictionary<string, Dictionary<string, string>> Own)
{
    /// <summary>Compares the experiments of runs.</summary>
    public static ComparedKeys From(IEnumerable<ListedRun> runs)
    {
        ListedRun[] readable = [.. runs.Where(run => run.Experiment.Length > 0)];
        var own = readable.DistinctBy(run => run.Group).ToDictionary(run => run.Group, KeysOf);
        if (own.Count == 0)
            return new(new Dictionary<string, string>(), own);
        foreach (var versions in readable.DistinctBy(run => run.Group).GroupBy(run => run.Group.Split('.')[0]))
            AddVersions([.. versions.Where(run => run.Inputs is not null)], own);
        var common = own.Values.First().Where(key => own.Values.All(keys => keys.GetValueOrDefault(key.Key) == key.Value)).ToDictionary();
        foreach (var keys in own.Values)
        {
            foreach (var key in common.Keys)
                keys.Remove(key);
        }

        return new(common, own);
    }

    /// <summary>Returns all keys of a group.</summary>
    public IReadOnlyDictionary<string, string> ListKeys(string group) => Common.Concat(Own[group]).ToDictionary();

    // Experiments with equal keys differ in an input. The hashes of samples and parameters follow from the first one.
    private static void AddVersions(ListedRun[] versions, Dictionary<string, Dictionary<string, string>> own)
    {
        if (versions.Length < 2 || RunVersions.ListDifferences([.. versions.Select(run => run.Inputs!)]) is not [var input, ..])
            return;
        foreach (var run in versions)
            own[run.Group][$"version of {input.Label}"] = run.Inputs!.FindVersion(input) ?? "unknown";
    }

    // Where files go to makes no other experiment.
    private static Dictionary<string, string> KeysOf(ListedRun run) =>
        Configuration.ReadKeys(run.Experiment).Where(key => !Configuration.IsIdle(key.Key)).ToDictionary();
}
