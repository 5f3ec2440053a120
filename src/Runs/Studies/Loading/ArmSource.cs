using Starling.Experiments.Yaml;

namespace Starling.Runs.Studies.Loading;

/// <summary>What an arm of a study is read from.</summary>
/// <param name="Path">Its experiment file, which several arms may share.</param>
/// <param name="Name">Its name in the table.</param>
/// <param name="Sets">Its overrides, without the values of a setting or of a tuning candidate.</param>
internal sealed record ArmSource(string Path, string Name, string[] Sets)
{
    /// <summary>The override with which <c>--vary</c> selects its algorithm, or null. It is one of <see cref="Sets"/>.</summary>
    public string? AlgorithmOverride { get; init; }

    /// <summary>Its entry of the file's <c>arms</c>, or null if it is a whole file.</summary>
    public MapNode? Entry { get; init; }

    public bool IsEntry => Entry is not null;

    /// <summary>For the assignment of a varied kind, the overrides that remove the options which only other kinds have.</summary>
    public ILookup<string, string>? Removals { get; init; }

    /// <summary>Whether it is an entry or a varied algorithm, so that its file may have keys for other arms.</summary>
    public bool SharesFile => IsEntry || AlgorithmOverride is not null;

    /// <summary>Whether it is the only entry of its file, like a dict arm of Python. The place of an error then names it.</summary>
    public bool IsOnlyEntry { get; init; }

    public SearchedKey[] Tuned { get; init; } = [];

    /// <summary>Why its tuned keys could not be read, or null. It is reported together with the errors of the other arms.</summary>
    public InputException? Failure { get; init; }

    /// <summary>Distinguishes it from the other arms in messages.</summary>
    public string Label => SharesFile ? Name : Path;

    public string[] ListSets(Setting setting) =>
    [
        .. Sets, SearchedKey.Ignored, .. ListAssignments(setting), .. ListAssignments(setting).SelectMany(set => Removals?[set] ?? []),
    ];

    /// <summary>Returns the values that its entry gives to a key, or to the keys inside a section, by their dotted names.</summary>
    public (string Key, string Value)[] ListWritten(string key) =>
        [.. Flatten(Entry, prefix: "").Where(written => Configuration.IsIn(written.Key, key)).Order()];

    public static IEnumerable<string> ListAssignments(Setting setting) => setting.Values.Select(value => $"{value.Key}={value.Value}");

    private static IEnumerable<(string Key, string Value)> Flatten(MapNode? map, string prefix) =>
        from entry in map?.Entries ?? []
        let key = prefix + entry.Key.Trim()
        from written in entry.Value is MapNode { Entries.Count: > 0 } inner ? Flatten(inner, $"{key}.") : [(key, Normalise(entry.Value))]
        select written;

    private static string Normalise(Node value)
    {
        var text = (value as ScalarNode)?.Text ?? SearchedKey.TextOf(value);
        return Configuration.ParseNumber(text)?.ToString(CultureInfo.InvariantCulture) ?? text;
    }
}
