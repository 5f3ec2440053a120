namespace Starling.Experiments.Reading;

/// <summary>Reads mappings by their table of keys: unknown, missing, wrong and surplus keys become faults.</summary>
internal sealed class SectionReader(ValueReader values, ErrorList faults)
{
    private readonly RuledOutKeys _ruledOut = new(faults);

    /// <summary>What overrides did to the mappings that were read.</summary>
    public OverrideEffects OverrideEffects => _ruledOut.Effects;

    /// <summary>Reads a mapping at a dotted path ("" for the root).</summary>
    public SectionValues Read(SectionSpec spec, MapNode map, string path)
    {
        var section = new SectionValues(spec, map.Place);
        var isKindKnown = ReadSelector(section, map, path);
        map = _ruledOut.RemoveFrom(map, section, path);
        var allowed = (IReadOnlyList<Option>)[.. section.Kind?.Options ?? [], .. spec.Keys];
        foreach (var key in allowed)
            section.Keys[key.Name] = ReadKey(key, map, Join(path, key.Name));
        if (isKindKnown)
            ReportUnknown(section, allowed, map, path);
        RequireExactlyOne(section, spec.ExactlyOne, path);
        RequireExactlyOne(section, section.Kind?.ExactlyOne ?? [], path);
        return section;
    }

    private bool ReadSelector(SectionValues section, MapNode map, string path)
    {
        if (section.Spec.SelectorKey is not { } key)
            return true;
        var reading = ReadKey(key, map, Join(path, key.Name));
        section.Keys[key.Name] = reading;
        section.Kind = section.Spec.Kinds.FirstOrDefault(kind => kind.Name == reading.Value as string);
        if (section.Kind?.Fault is { } fault)
        {
            faults.Add(reading.Place, Join(path, key.Name), fault);
            (section.Kind, section.Keys[key.Name]) = (null, reading with { Value = null });
        }

        return section.Kind is not null;
    }

    private KeyReading ReadKey(Option key, MapNode map, string path)
    {
        var entry = map.Entries.LastOrDefault(e => e.Key == key.Name);
        var isNull = entry?.Value is ScalarNode { IsNull: true };
        var given = entry is not null && (key.Nullable || !isNull);
        var place = entry?.Place ?? map.Place;
        if (!given && key.Required)
            faults.Add(place, path, $"missing; allowed: {Allowed.Values(key)}");
        if (key.Kind == OptionKind.Sections)
            return new KeyReading(key, given ? ReadSections(key, entry!, path) : null, place, given);
        if (key.Kind == OptionKind.Section)
            return new KeyReading(key, ReadSection(key, given ? entry : null, map, path), place, given && !isNull);
        if (!given)
            return new KeyReading(key, DefaultOf(key), place, false);
        return new KeyReading(key, isNull ? null : values.Read(key, entry!.Value, path), place, true);
    }

    private SectionValues? ReadSection(Option key, MapEntry? entry, MapNode map, string path)
    {
        if (entry?.Value is MapNode inner)
            return Read(key.Section!, inner, path);
        if (entry?.Value is ScalarNode { IsNull: true })
            return null;
        if (key.TakesTrue && entry?.Value is ScalarNode word && ScalarReader.Read(OptionKind.Boolean, word.Text, word.Plain) is bool isOn)
            return isOn ? Read(key.Section!, new MapNode(entry.Place, []), path) : null;
        if (entry is not null)
            faults.Add(entry.Place, path, $"this must be {Allowed.Values(key)}");
        return entry is not null || key.Required || key.Nullable ? null : Read(key.Section!, new MapNode(map.Place, []), path);
    }

    private ValueList<SectionValues>? ReadSections(Option key, MapEntry entry, string path)
    {
        if (entry.Value is ListNode { Items.Count: > 0 } list && list.Items.All(item => item is MapNode))
            return new(list.Items.Select((item, i) => Read(key.Section!, (MapNode)item, $"{path}[{i}]")));
        faults.Add(entry.Place, path, $"this must be {Allowed.Values(key)}");
        return null;
    }

    private void ReportUnknown(SectionValues section, IReadOnlyList<Option> allowed, MapNode map, string path)
    {
        string[] names = [.. new[] { section.Spec.Selector }.OfType<string>(), .. allowed.Select(key => key.Name)];
        foreach (var entry in map.Entries.Where(e => !names.Contains(e.Key)))
        {
            var owners = section.Spec.Kinds.Where(kind => kind.Options.Any(option => option.Name == entry.Key));
            var others = string.Join(", ", owners.Select(kind => kind.Name));
            var keys = $"{(section.Kind is null ? "allowed keys" : $"keys of {section.Kind.Name}")}: {string.Join(", ", names)}";
            faults.Add(entry.Place, Join(path, entry.Key), others != ""
                ? $"not a key of {section.Kind!.Name} (it belongs to {others}); {keys}"
                : $"unknown key{Spelling.Suggest(entry.Key, names)}; {keys}");
        }
    }

    private void RequireExactlyOne(SectionValues section, IReadOnlyList<string[]> groups, string path)
    {
        if (groups.Count == 0)
            return;
        var choice = string.Join(", ", groups.Select(g => string.Join(" with ", g)));
        var given = groups.Where(g => g.Any(section.Has)).ToList();
        if (given.Count == 0)
            faults.Add(section.Place, path, $"give exactly one of {choice}");
        foreach (var surplus in given.Skip(1))
        {
            var (key, first) = (surplus.First(section.Has), given[0].First(section.Has));
            faults.Add(section.PlaceOf(key), Join(path, key), $"given together with {first}; give exactly one of {choice}");
        }

        if (given is [var group] && group.FirstOrDefault(k => !section.Has(k)) is { } absent)
        {
            faults.Add(
                section.Place, Join(path, absent), $"missing, but required with {group.First(section.Has)}; give exactly one of {choice}");
        }
    }

    private static object? DefaultOf(Option key) => (key.Kind, key.Default) switch
    {
        (OptionKind.NewFolder, string folder) => Path.GetFullPath(folder),
        (OptionKind.WordOrFile, string word) => new WordOrFile(word, null),
        _ => key.Default,
    };

    public static string Join(string path, string key) => path == "" ? key : $"{path}.{key}";
}
