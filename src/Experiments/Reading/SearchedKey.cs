using System.Text.Json;

namespace Starling.Experiments.Reading;

/// <summary>A key of the experiment file with the values that a search tries, or that a sweep varies.</summary>
/// <param name="Key">Its dotted name, such as <c>algorithm.mu</c>.</param>
/// <param name="Values">The values, as YAML.</param>
internal sealed record SearchedKey(string Key, IReadOnlyList<string> Values)
{
    /// <summary>The section of an experiment file that holds them.</summary>
    public const string Section = "tune";

    /// <summary>The assignment with which a file that has the section is read as if it had none.</summary>
    public const string Ignored = $"{Section}=null";

    private const int MostCombinations = 10_000;

    /// <summary>If its only value is a list, the key with the items of that list as its values; otherwise null.</summary>
    public SearchedKey? Unwrapped => Values is [['[', .. var items, ']']] && Split(items) is var values && !values.Contains("")
        ? new(Key, values)
        : null;

    /// <summary>Reads <c>KEY=A,B,…</c> of the command line. A value may be a list or a mapping.</summary>
    /// <param name="text">The value of the option.</param>
    /// <param name="option">Its name, <c>--tune</c> or <c>--vary</c>.</param>
    /// <exception cref="InputException">It is something else.</exception>
    public static SearchedKey Parse(string text, string option)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        var values = equals < 1 ? [] : Split(text[(equals + 1)..]);
        var example = option == "--vary" ? "data.partition.alpha=0.1,1,10" : "local.learning_rate=0.02,0.05,0.1";
        return values.Length > 0 && !values.Contains("") ? new(text[..equals].Trim(), values) : throw new InputException(
            $"{option} {text}: give a key and the values to try, such as {example}.");
    }

    /// <summary>A value without its YAML syntax: <c>{ kind: random-regular, degree: 4 }</c> is "random-regular (degree 4)".</summary>
    public static string LabelOf(string value) =>
        value is ['{' or '"' or '\'', ..] && YamlReader.Read(value, _ => new Place(value, 0), new()) is { } node ? LabelOf(node) : value;

    /// <summary>Returns the parts of a section's label. Any other value has its whole label in place of the kind.</summary>
    public static (string Kind, string[] Options) SplitLabel(string value) =>
        YamlReader.Read(value, _ => new Place(value, 0), new()) is MapNode map && SplitSection(map) is ({ } kind, var options)
            ? (kind, options)
            : (LabelOf(value), []);

    /// <summary>Reads the section of a file; none where it has no such section.</summary>
    /// <exception cref="InputException">The section holds something else; all faults.</exception>
    public static IReadOnlyList<SearchedKey> Read(MapNode root)
    {
        var faults = new ErrorList();
        var section = root.Entries.FirstOrDefault(entry => entry.Key == Section);
        if (section is null or { Value: ScalarNode { IsNull: true } })
            return [];
        if (section.Value is not MapNode map)
        {
            throw new InputException(
                $"{section.Place}: {Section}: this must be a mapping of keys to lists, such as {{ algorithm.mu: [0.01, 0.1] }}");
        }

        var keys = new List<SearchedKey>();
        foreach (var entry in map.Entries)
        {
            if (entry.Value is ListNode { Items.Count: > 0 } list)
                keys.Add(new(entry.Key, [.. list.Items.Select(TextOf)]));
            else
                faults.Add(entry.Place, $"{Section}.{entry.Key}", "give a list of the values to try, such as [0.01, 0.1]");
        }

        return faults.IsEmpty ? keys : throw faults.ToException();
    }

    private static string LabelOf(Node node)
    {
        if (node is not MapNode map)
            return (node as ScalarNode)?.Text ?? TextOf(node);
        var (kind, options) = SplitSection(map);
        var list = $"({string.Join(", ", options)})";
        if (kind is null)
            return list;
        return options.Length == 0 ? kind : $"{kind} {list}";
    }

    private static (string? Kind, string[] Options) SplitSection(MapNode map)
    {
        var type = map.Entries.FirstOrDefault(entry => entry.Key is "kind" or "name" or "source");
        var options = map.Entries.Where(entry => entry != type).Select(entry => $"{entry.Key} {LabelOf(entry.Value)}");
        return (type is null ? null : LabelOf(type.Value), [.. options]);
    }

    /// <summary>Writes a value as YAML on one line.</summary>
    public static string TextOf(Node node) => node switch
    {
        ListNode list => $"[{string.Join(", ", list.Items.Select(TextOf))}]",
        MapNode map => $"{{ {string.Join(", ", map.Entries.Select(entry => $"{entry.Key}: {TextOf(entry.Value)}"))} }}",
        ScalarNode { IsNull: true } => "null",
        ScalarNode { Plain: true } value => value.Text,
        _ => JsonSerializer.Serialize(((ScalarNode)node).Text),
    };

    // At the commas outside brackets and double quotes.
    private static string[] Split(string text)
    {
        var (values, start, depth, isQuoted) = (new List<string>(), 0, 0, false);
        foreach (var (i, letter) in text.Index())
        {
            isQuoted ^= letter == '"';
            depth += isQuoted ? 0 : letter is '[' or '{' ? 1 : letter is ']' or '}' ? -1 : 0;
            if (letter == ',' && depth == 0 && !isQuoted)
            {
                values.Add(text[start..i].Trim());
                start = i + 1;
            }
        }

        return [.. values, text[start..].Trim()];
    }

    /// <summary>All combinations of values, the last key changing first; one without values where nothing is searched.</summary>
    /// <exception cref="InputException">There are more than 10,000.</exception>
    public static IReadOnlyList<IReadOnlyDictionary<string, string>> Combinations(IReadOnlyList<SearchedKey> keys)
    {
        if (keys.GroupBy(key => key.Key).FirstOrDefault(same => same.Count() > 1) is { Key: var twice })
            throw new InputException($"{Section}: {twice} is given twice; put all its values into one list.");
        return CountOf(keys) <= MostCombinations ? Product(keys)
            : throw new InputException($"{Section}: the grid has more than {MostCombinations} combinations; try fewer values.");
    }

    /// <summary>The number of combinations.</summary>
    public static double CountOf(IEnumerable<SearchedKey> keys) => keys.Aggregate(1.0, (product, key) => product * key.Values.Count);

    /// <summary>The <see cref="Combinations"/> of distinct keys, without a limit.</summary>
    public static IReadOnlyList<IReadOnlyDictionary<string, string>> Product(IReadOnlyList<SearchedKey> keys)
    {
        IEnumerable<IReadOnlyList<(string Key, string Value)>> all = [[]];
        foreach (var key in keys)
            all = [.. from some in all from value in key.Values select (IReadOnlyList<(string, string)>)[.. some, (key.Key, value)]];
        return [.. all.Select(values => values.ToDictionary(value => value.Key, value => value.Value))];
    }

    /// <summary>Takes the section out of a document, which is not for a study.</summary>
    internal static MapNode Without(MapNode root, ErrorList faults)
    {
        if (root.Entries.FirstOrDefault(entry => entry.Key == Section) is not { } section)
            return root;
        if (section.Value is not ScalarNode { IsNull: true })
        {
            faults.Add(
                section.Place, Section,
                "hyperparameter search runs only in a study; use `starling run FILE --seeds 5`, or remove this section");
        }

        return root with { Entries = [.. root.Entries.Where(entry => entry != section)] };
    }
}
