namespace Starling.Experiments.Reading;

/// <summary>Removes the keys of a file that an override rules out: the options of other kinds, and other alternatives.</summary>
internal sealed class RuledOutKeys(ErrorList faults)
{
    private readonly List<OverrideEffect> _effects = [];

    public OverrideEffects Effects => new(_effects);

    /// <summary>Returns a section's mapping without those keys. Keys of overrides stay, so that their conflicts are reported.</summary>
    /// <param name="section">The section, whose selector has been read.</param>
    public MapNode RemoveFrom(MapNode map, SectionValues section, string path)
    {
        if (!map.Entries.Any(entry => entry.Place.IsOverride))
            return map;
        map = RemoveAlternatives(map, section.Spec.ExactlyOne, path);
        if (section.Kind is not { } kind)
            return map;
        map = RemoveAlternatives(map, kind.ExactlyOne, path);
        return RemoveOtherOptions(map, section.Spec, kind, path);
    }

    private MapNode RemoveAlternatives(MapNode map, IReadOnlyList<string[]> groups, string path)
    {
        var given = map.Entries.Where(entry => entry.Value is not ScalarNode { IsNull: true })
            .Where(entry => groups.Any(group => group.Contains(entry.Key))).ToArray();
        var chosen = Array.FindAll(given, entry => entry.Place.IsOverride);
        var kept = groups.Where(group => chosen.Any(entry => group.Contains(entry.Key))).SelectMany(group => group);
        var ignored = Array.FindAll(given, entry => !kept.Contains(entry.Key) && !HasOverride(entry));
        if (chosen.Length == 0 || ignored.Length == 0)
            return map;
        var alternatives = ListKeys(chosen, path);
        var note = $"{alternatives[0]} replaces the file's {JoinNames(ignored)}.";
        _effects.Add(new(ListKeys(ignored, path), note) { Alternatives = alternatives });
        return map with { Entries = [.. map.Entries.Except(ignored)] };
    }

    private MapNode RemoveOtherOptions(MapNode map, SectionSpec spec, Kind kind, string path)
    {
        if (map.Entries.FirstOrDefault(entry => entry.Key == spec.Selector) is not { Place.IsOverride: true } selector)
            return map;
        var options = spec.Kinds.SelectMany(other => other.Options).ToLookup(option => option.Name);
        var allowed = kind.Options.Concat(spec.Keys).Select(option => option.Name).ToHashSet();
        var removed = map.Entries.Where(entry => entry is { Place.IsOverride: true, Value: ScalarNode { IsNull: true } })
            .Where(entry => options.Contains(entry.Key) && !allowed.Contains(entry.Key) && entry != selector);
        map = map with { Entries = [.. map.Entries.Except(removed)] };
        var ofFile = map.Entries.Where(entry => options.Contains(entry.Key) && !HasOverride(entry)).ToArray();
        var ignored = Array.FindAll(ofFile, entry => !allowed.Contains(entry.Key));
        foreach (var entry in ignored)
            ReportMisspeltKeys(entry, options[entry.Key], path);

        var formerName = (selector.ValueInFile as ScalarNode)?.Text ?? spec.DefaultKind ?? kind.Name;
        var former = spec.Kinds.FirstOrDefault(other => other.Name == formerName);
        MapEntry[] kept = [.. ofFile.Except(ignored).Where(entry => ChangesMeaning(entry.Key, former, kind))];
        if (ignored.Length == 0 && kept.Length == 0)
            return map;
        var note = $"{SectionReader.Join(path, selector.Key)}={kind.Name} {DescribeOptions(ignored, kept, formerName)}.";
        var losesPrivacy = former is AlgorithmEntry { HidesClients: true } && kind is AlgorithmEntry { HidesClients: false };
        if (losesPrivacy)
            note += $" Unlike {formerName}, {kind.Name} provides no differential privacy.";
        _effects.Add(new(ListKeys(ignored, path), note) { IsExpected = kept.Length == 0 && !losesPrivacy });
        return map with { Entries = [.. map.Entries.Except(ignored)] };
    }

    // For example, p is the probability of rewiring in one graph, and that of each edge in another.
    private static bool ChangesMeaning(string option, Kind? former, Kind kind)
    {
        var before = former?.Options.FirstOrDefault(one => one.Name == option);
        var after = kind.Options.FirstOrDefault(one => one.Name == option);
        return before is not null && before.Summary != after?.Summary;
    }

    // An ignored section is not read, because the files that it names need not exist.
    private void ReportMisspeltKeys(MapEntry entry, IEnumerable<Option> meanings, string parent)
    {
        SectionSpec[] specs = [.. meanings.Select(option => option.Section).OfType<SectionSpec>()];
        if (specs.Length == 0)
            return;
        var path = SectionReader.Join(parent, entry.Key);
        var options = specs.SelectMany(ListOptions).ToLookup(option => option.Name);
        string[] names = [.. options.Select(same => same.Key)];
        var sections = (entry.Value as ListNode)?.Items ?? [entry.Value];
        foreach (var inner in sections.OfType<MapNode>().SelectMany(map => map.Entries))
        {
            if (options.Contains(inner.Key))
                ReportMisspeltKeys(inner, options[inner.Key], path);
            else
                faults.Add(inner.Place, $"{path}.{inner.Key}", $"unknown key{Spelling.Suggest(inner.Key, names)}; correct or remove it");
        }
    }

    private static IEnumerable<Option> ListOptions(SectionSpec spec) =>
        spec.Kinds.SelectMany(kind => kind.Options).Concat(spec.Keys).Append(spec.SelectorKey).OfType<Option>();

    private static string DescribeOptions(MapEntry[] ignored, MapEntry[] kept, string formerName)
    {
        List<string> parts = [];
        if (ignored.Length > 0)
            parts.Add($"ignores the file's {JoinNames(ignored)}");
        if (kept.Length > 0)
            parts.Add($"keeps the {JoinNames(kept)} that the file sets for {formerName}");
        return string.Join(", but ", parts);
    }

    private static bool HasOverride(MapEntry entry) =>
        entry.Place.IsOverride || (entry.Value is MapNode map && map.Entries.Any(HasOverride));

    private static string[] ListKeys(MapEntry[] entries, string path) => [.. entries.Select(entry => SectionReader.Join(path, entry.Key))];

    private static string JoinNames(MapEntry[] entries) =>
        entries.Length == 1 ? entries[0].Key : $"{string.Join(", ", entries[..^1].Select(entry => entry.Key))} and {entries[^1].Key}";
}
