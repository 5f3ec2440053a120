namespace Starling.Experiments.Reading;

/// <summary>Puts the <c>--set key=value</c> of the command line into a document; values are YAML.</summary>
internal static class Overrides
{
    /// <summary>The document with one key replaced or added; unchanged after a fault.</summary>
    public static MapNode Apply(MapNode root, string assignment, ErrorList faults)
    {
        var place = new Place($"--set {assignment}", 0) { Override = assignment };
        var equals = assignment.IndexOf('=', StringComparison.Ordinal);
        if (equals < 0 || SplitKey(assignment[..equals]) is not { } keys)
        {
            faults.Add(place, "", "expected key=value, such as local.learning_rate=0.1");
            return root;
        }

        var value = YamlReader.Read(assignment[(equals + 1)..], _ => place, faults) ?? new ScalarNode(place, "", Plain: true);
        return keys is [FileArms.Key] && value is ScalarNode { IsNull: false } arm
            ? FileArms.Select(root, arm, faults)
            : Put(root, keys, value);
    }

    /// <summary>Returns the parts of a dotted key, or null if it is malformed.</summary>
    public static string[]? SplitKey(string key) => key.Trim().Split('.') is { Length: <= 8 } keys && !keys.Contains("") ? keys : null;

    /// <summary>The mapping with the value at a path of keys.</summary>
    public static MapNode Put(MapNode map, ReadOnlySpan<string> keys, Node value)
    {
        var name = keys[0];
        var old = map.Entries.FirstOrDefault(e => e.Key == name);
        var inner = keys.Length == 1 ? value : Put(old?.Value as MapNode ?? new MapNode(value.Place, []), keys[1..], value);
        var entry = new MapEntry(name, keys.Length == 1 || old is null ? value.Place : old.Place, inner)
        {
            ValueInFile = old is { Place.IsOverride: false } ? old.Value : old?.ValueInFile,
        };
        return map with { Entries = old is null ? [.. map.Entries, entry] : [.. map.Entries.Select(e => e == old ? entry : e)] };
    }

    /// <summary>The mapping without the value at a path of keys.</summary>
    public static MapNode Remove(MapNode map, ReadOnlySpan<string> keys)
    {
        var name = keys[0];
        if (keys.Length == 1)
            return map with { Entries = [.. map.Entries.Where(entry => entry.Key != name)] };
        return map.Find(name) is MapNode inner ? Put(map, [name], Remove(inner, keys[1..])) : map;
    }
}
