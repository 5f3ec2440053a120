using System.Text.RegularExpressions;
using Starling.Experiments.Writing;
using Starling.Experiments.Yaml;

namespace Starling.Runs.Studies.Supplement;

/// <summary>
/// A study's experiment files and options for the supplement, without comments and absolute paths. Create it before the first run, because
/// the files may be edited during the study.
/// </summary>
internal sealed partial class PortableExperiments
{
    private readonly ProjectLayout _layout;
    private readonly string _optionPrefix;
    private readonly HashSet<(string Key, string Path)> _named;

    public PortableExperiments(StudyInvocation invocation, IEnumerable<Experiment> experiments, ProjectLayout layout)
    {
        _layout = layout;

        // A C# plug-in receives its options as they are.
        _optionPrefix = experiments.First().Catalogue.Program is { Workers: null } ? "" : ProjectPath.Prefix;
        _named = [.. experiments.SelectMany(ExperimentFiles.Of)];
        Modules = [.. experiments.Select(StoredCode.FindModule).OfType<string>().Distinct().Select(layout.Locate)];
        foreach (var path in _named.Select(file => file.Path))
            AddInput(layout.Locate(path), path);
        Origin[] origins = [.. invocation.Files.Select(AddFile)];
        AddOptions("--set", invocation.Sets.Select(set => set.Split('=', 2)).Select(set => new SearchedKey(set[0], [set[1]])), origins);
        AddOptions("--tune", invocation.Tune.Select(text => SearchedKey.Parse(text, "--tune")), origins);
        AddOptions("--vary", invocation.Vary.Select(text => SearchedKey.Parse(text, "--vary")), origins);
    }

    /// <summary>The experiment files by their paths in the supplement, the baseline first.</summary>
    public OrderedDictionary<string, string> Files { get; } = [];

    /// <summary>The arguments of <c>starling run</c> that follow the files.</summary>
    public List<string> Options { get; } = [];

    /// <summary>The files and directories that Starling's own keys name, by their paths in the supplement.</summary>
    public Dictionary<string, NeededFile> Inputs { get; } = [];

    /// <summary>The paths of the TorchScript modules in the supplement.</summary>
    public IReadOnlyList<string> Modules { get; }

    /// <summary>The full paths that options of the plug-in name.</summary>
    public HashSet<string> OptionPaths { get; } = [];

    /// <summary>Whether the stored runs have one of them as an absolute path, or as one that leaves the project.</summary>
    public bool HasAbsoluteOptions { get; private set; }

    private void AddInput(string target, string path) =>
        Inputs[target] = new(target, FileHashes.Compute(path).Sha256) { IsDirectory = Directory.Exists(path) };

    private Origin AddFile(InvokedFile file)
    {
        var target = file.Arm is null ? _layout.Locate(file.Path) : $"arms/{file.Arm}.yaml";
        var origin = new Origin(Path.GetDirectoryName(file.Path)!, Path.GetDirectoryName(target)!);
        var root = ParseValue(File.ReadAllText(file.Path)) as MapNode ?? new(new(file.Path, 0), []);
        foreach (var key in file.IgnoredKeys)
            root = Overrides.Remove(root, key.Split('.'));
        foreach (var set in file.Sets)
            root = Overrides.Apply(root, set, new());
        foreach (var key in file.Tune.Select(text => SearchedKey.Parse(text, SearchedKey.Section)))
            root = Overrides.Put(root, [SearchedKey.Section, key.Key], new ListNode(root.Place, [.. key.Values.Select(ParseValue)]));
        Files[target] = string.Concat(root.Entries.Select(entry => $"{WriteEntry(entry, origin)}\n"));
        return origin;
    }

    private string WriteEntry(MapEntry entry, Origin origin)
    {
        if (entry is not { Key: FileArms.Key, Value: MapNode arms })
            return $"{entry.Key}: {WriteNode(entry.Value, entry.Key == SearchedKey.Section ? "" : entry.Key, [origin])}";
        var lines = from arm in arms.Entries
                    let keys = ((arm.Value as MapNode)?.Entries ?? []).Select(own => WriteEntry(own, origin))
                    select $"\n  {YamlText.Quote(arm.Key)}: {{ {string.Join(", ", keys)} }}";
        return $"{entry.Key}:{string.Concat(lines)}";
    }

    // The spelling of a value is its label in the tables, so it changes only if a path must.
    private void AddOptions(string option, IEnumerable<SearchedKey> keys, Origin[] origins)
    {
        foreach (var key in keys)
        {
            var values = from text in key.Values
                         let portable = WriteNode(ParseValue(text), key.Key.Trim(), origins)
                         select portable == WriteNode(ParseValue(text), key.Key, origins: []) ? text : portable;
            Options.AddRange(option, $"{key.Key}={string.Join(',', values)}");
        }
    }

    private static Node ParseValue(string text) =>
        YamlReader.Read(text, _ => new("", 0), new()) ?? new ScalarNode(new("", 0), "", Plain: true);

    /// <param name="origins">The files to which the value applies. Without any, paths stay as they are.</param>
    private string WriteNode(Node node, string key, Origin[] origins)
    {
        // These are the names of tokens.
        if (key == "federation.sites" && origins.Length > 0)
            return "null";
        if (node is ListNode list)
            return $"[{string.Join(", ", list.Items.Select(item => WriteNode(item, key, origins)))}]";
        if (node is MapNode map)
        {
            var entries = map.Entries.Select(entry =>
                $"{YamlText.Quote(entry.Key)}: {WriteNode(entry.Value, SectionReader.Join(key, entry.Key), origins)}");
            return $"{{ {string.Join(", ", entries)} }}";
        }

        var scalar = (ScalarNode)node;
        if (scalar.IsNull)
            return "null";
        var moved = origins.Select(origin => RelocatePath(key, scalar.Text, origin)).FirstOrDefault(text => text != scalar.Text);
        var value = moved ?? scalar.Text;
        return scalar.Plain && PlainValue().IsMatch(value) ? value : YamlText.QuoteAlways(value);
    }

    // Returns any other text, and a path that still leads to its file, unchanged.
    private string RelocatePath(string key, string text, Origin origin)
    {
        if (key == "output.directory")
            return "runs";
        if (ScalarReader.Read(OptionKind.File, text, plain: false) is null)
            return text;
        var full = ProjectPath.Resolve(text, origin.Folder);
        var isAnchored = ProjectPath.HasPrefix(text) || Path.IsPathRooted(text);
        if (_named.Contains((key, full)) || TryAddRun(key, full))
        {
            var isValid = !isAnchored && ProjectPath.Resolve(text, origin.Target) == Path.GetFullPath(_layout.Locate(full));
            return isValid ? text : ProjectPath.Prefix + _layout.Locate(full);
        }

        // Neither a separator such as "/" nor a key such as "/train/images" is a path.
        if (!isAnchored || !text.Any(char.IsLetter) || !HasExistingDirectory(full))
            return text;
        OptionPaths.Add(full);
        HasAbsoluteOptions |= !ProjectPath.HasPrefix(text) || _layout.FindInProject(full) is null;
        return _optionPrefix + _layout.Locate(full);
    }

    private static bool HasExistingDirectory(string path) =>
        Path.GetDirectoryName(path) is { } parent && (Path.Exists(path) || HasExistingDirectory(parent));

    // model.init.run needs two files of that run.
    private bool TryAddRun(string key, string path)
    {
        var run = new RunFolder(path);
        if (!key.EndsWith(".run", StringComparison.Ordinal) || !_named.Any(file => file.Path == run.Model))
            return false;
        Inputs.Remove(_layout.Locate(run.Model));
        foreach (var file in new[] { run.Model, run.Manifest })
            AddInput(ProjectLayout.JoinPath(_layout.Locate(path), Path.GetFileName(file)), file);
        return true;
    }

    [GeneratedRegex(@"^[-+]?[\w./][\w./+ -]*\z")]
    private static partial Regex PlainValue();

    /// <param name="Folder">The directory of the author's experiment file.</param>
    /// <param name="Target">That of its copy in the supplement.</param>
    private sealed record Origin(string Folder, string Target);
}
