using System.Runtime.InteropServices;

namespace Starling.Experiments.Reading;

/// <summary>Reads the value of one key that is not a section, or adds a fault that says what is allowed.</summary>
/// <param name="folder">Relative paths are relative to it.</param>
internal sealed partial class ValueReader(string folder, ErrorList faults)
{
    private const string Travels =
        "a submitted experiment can refer only to attached files, as inputs/NAME; use `starling submit`, which attaches them";

    /// <summary>Whether files must be inputs/NAME below the folder: others are refused before anything is asked about them.</summary>
    public bool TakesInputsOnly { get; init; }

    /// <summary>The value, or null after a fault or for the key's null word.</summary>
    public object? Read(Option key, Node node, string path) => (key.Kind, node) switch
    {
        (OptionKind.Integer, ScalarNode word) when word.Text == key.Keyword => (long)int.MaxValue,
        (_, ScalarNode word) when word.Text == key.Keyword => word.Text,
        (OptionKind.Mapping, ScalarNode word) when key.Words.Contains(word.Text) => word.Text,
        (OptionKind.Mapping, MapNode map) => ReadEntries(key.Entry ?? new(key.Name, OptionKind.Text, ""), map, path),
        (OptionKind.WordOrFile, MapNode map) => FileOfMapping(key, map, path),
        (OptionKind.Numbers or OptionKind.Integers or OptionKind.Words or OptionKind.Tensors, ListNode list) => Items(key, list, path),
        (OptionKind.Integer, ListNode list) when key.TakesList =>
            Items(key with { Kind = OptionKind.Integers, TakesList = false }, list, path),
        (OptionKind.Numbers or OptionKind.Integers or OptionKind.Words, _) => WrongType(key, node, path),
        (_, ScalarNode scalar) => Scalar(key, scalar, path),
        _ => WrongType(key, node, path),
    };

    private object? Scalar(Option key, ScalarNode scalar, string path)
    {
        if (key.NullWord is { } word && scalar.Text == word)
            return null;
        if (ScalarReader.Read(key.Kind, scalar.Text, scalar.Plain) is not { } value)
            return WrongType(key, scalar, path);
        if (!key.AllowsValue(value))
            return Fault(scalar, path, $"{scalar.Text} is out of range; allowed: {Allowed.Values(key)}");
        return key.Kind switch
        {
            OptionKind.Word => Word(key, scalar, path),
            OptionKind.WordOrFile => Word(key, scalar, path) is { } chosen ? new WordOrFile(chosen, null) : null,
            OptionKind.Text when key.Pattern is { } pattern && !Regex.IsMatch(scalar.Text, pattern) =>
                Fault(scalar, path, $"'{Clip(scalar.Text)}' is not allowed; allowed: {Allowed.Values(key)}"),
            OptionKind.File or OptionKind.NewFolder => FullPath(key, scalar, path),
            _ => value,
        };
    }

    private string? Word(Option key, ScalarNode scalar, string path)
    {
        if (key.Words.Count == 0 || key.Words.Contains(scalar.Text))
            return scalar.Text;
        var suggestion = Spelling.Suggest(scalar.Text, key.Words);
        var hint = Hint(suggestion, scalar.Text, path);
        faults.HasUnknownName = true;

        // Clients of every version look for "'NAME' is unknown" in a server's answer, so these words are part of the protocol.
        return (string?)Fault(scalar, path, $"'{Clip(scalar.Text)}' is unknown{suggestion}; allowed: {Allowed.Values(key)}{hint}");
    }

    private string Hint(string suggestion, string word, string path) => suggestion switch
    {
        // FedBuff is published as an algorithm, but here it is a schedule.
        _ when path == "algorithm.name" && word.Equals("fedbuff", StringComparison.OrdinalIgnoreCase) =>
            "; FedBuff is a schedule: use algorithm: { name: fedavg, weighting: uniform } with schedule: { kind: buffered, size: 5 } "
                + "and a devices section, as in examples/asynchrony/fedbuff.yaml",
        "" when !TakesInputsOnly && path is "algorithm.name" or "model.kind" or "data.source" =>
            "; if a plug-in defines it, pass that file first",
        "" when path.StartsWith("evaluation.metrics", StringComparison.Ordinal) =>
            "; for a metric of your own, define metrics(self, model, batch) in a starling.Task",
        _ => "",
    };

    private object? FullPath(Option key, ScalarNode scalar, string path)
    {
        if (key.Words.Contains(scalar.Text) && (TakesInputsOnly || !Path.Exists(Path.Combine(folder, scalar.Text))))
            return scalar.Text;
        if (key.Kind == OptionKind.File && TakesInputsOnly && !Input().IsMatch(scalar.Text))
            return Fault(scalar, path, $"{Travels}, or attach the file and write inputs/{ResolvedFile.SimplifyName(scalar.Text)}");
        var full = ProjectPath.Resolve(scalar.Text, folder);
        return key.Kind != OptionKind.File || faults.Origin.IsOnlyShown || File.Exists(full) || (key.TakesFolder && Directory.Exists(full))
            ? full
            : Fault(scalar, path, TakesInputsOnly
                ? $"there is no attachment {Path.GetFileName(full)}; send it with the experiment"
                : $"there is no file {(key.TakesFolder ? "or directory " : "")}{full}; paths are relative to the experiment file"
                    + SuggestWorkingDirectory(scalar));
    }

    // An override may apply to files in several directories, so it needs the full path.
    private string SuggestWorkingDirectory(ScalarNode scalar)
    {
        if (Path.IsPathRooted(scalar.Text) || !Path.Exists(scalar.Text))
            return "";
        var full = Path.GetFullPath(scalar.Text);
        return $", so for the one in the working directory, write {(scalar.Place.IsOverride ? full : Path.GetRelativePath(folder, full))}";
    }

    private object? FileOfMapping(Option key, MapNode map, string path)
    {
        if (key.TakesRun && map.Entries is [{ Key: "run", Value: ScalarNode { IsNull: false } run }])
            return FinalModel(run, $"{path}.run");
        if (map.Entries is not [{ Key: "path", Value: ScalarNode file }])
            return WrongType(key, map, path);
        var asFile = new Option("path", OptionKind.File, key.Summary);
        return Scalar(asFile, file, $"{path}.path") is string full ? new WordOrFile(null, full) : null;
    }

    // The run's own file; the resolved experiment gets a copy, as of any other.
    private object? FinalModel(ScalarNode run, string path)
    {
        if (TakesInputsOnly)
            return Fault(run, path, Travels);
        if (Scalar(new Option("run", OptionKind.NewFolder, ""), run, path) is not string directory)
            return null;
        try
        {
            var place = new RunFolder(directory);
            var manifest = Manifest.ReadComplete(place);
            using var npz = NpzReader.Open(place.Model);
            var hash = Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes<float>(npz.Read<float>("params").Data)));
            return hash == manifest.Hashes.Final
                ? new WordOrFile(null, place.Model)
                : Fault(run, path, $"{place.Model} is not the final model of that run; regenerate it with `starling resume {place.Path}`");
        }
        catch (InputException e)
        {
            return Fault(run, path, e.Message);
        }
    }

    private OptionValues? ReadEntries(Option type, MapNode map, string path)
    {
        var entries = new OptionValues(map.Entries.Select(entry => (entry.Key, entry.Value is ScalarNode { IsNull: true }
            ? Fault(entry.Value, $"{path}.{entry.Key}", $"missing; allowed: {Allowed.Values(type)}")
            : Read(type, entry.Value, $"{path}.{entry.Key}"))));
        return entries.Any(entry => entry.Value is null) ? null : entries;
    }

    private object? Items(Option key, ListNode list, string path)
    {
        var kind = key.Kind switch
        {
            OptionKind.Integers => OptionKind.Integer,
            OptionKind.Words or OptionKind.Tensors => OptionKind.Word,
            _ => OptionKind.Number,
        };
        var item = key with { Kind = kind };
        var values = list.Items.Select((node, i) => Read(item, node, $"{path}[{i}]")).ToArray();
        if (values.Length == 0)
            return Fault(list, path, $"an empty list is not allowed; allowed: {Allowed.Values(key)}");
        if (values.Contains(null))
            return null;
        return kind switch
        {
            OptionKind.Integer => new ValueList<int>(values.Select(Convert.ToInt32)),
            OptionKind.Word => new ValueList<string>(values.Cast<string>()),
            _ => new ValueList<double>(values.Cast<double>()),
        };
    }

    private object? WrongType(Option key, Node node, string path) => Fault(node, path, node switch
    {
        ScalarNode { Plain: false } scalar when ScalarReader.Read(key.Kind, scalar.Text, plain: true) is not null =>
            $"\"{Clip(scalar.Text)}\" is quoted, so it is read as a string; remove the quotes; allowed: {Allowed.Values(key)}",
        ScalarNode scalar when path == "local.epochs" && ScalarReader.Read(OptionKind.Number, scalar.Text, scalar.Plain) is > 0.0 =>
            $"'{Clip(scalar.Text)}' is not allowed; allowed: {Allowed.Values(key)}; for a part of an epoch, set local.steps instead",
        ScalarNode scalar => $"'{Clip(scalar.Text)}' is not allowed; allowed: {Allowed.Values(key)}",
        ListNode => $"a list is not allowed; allowed: {Allowed.Values(key)}",
        _ => $"this mapping is not allowed; allowed: {Allowed.Values(key)}",
    });

    private object? Fault(Node node, string path, string problem)
    {
        faults.Add(node.Place, path, problem);
        return null;
    }

    private static string Clip(string text) => text.Length <= 60 ? text : text[..57] + "...";

    [GeneratedRegex("^inputs/[A-Za-z0-9][A-Za-z0-9_-]*(?:\\.[A-Za-z0-9_-]+)*$", RegexOptions.CultureInvariant)]
    private static partial Regex Input();
}
