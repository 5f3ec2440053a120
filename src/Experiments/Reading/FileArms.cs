namespace Starling.Experiments.Reading;

/// <summary>The key <c>arms</c>, which maps the name of each arm to its overrides. The override <c>arms=NAME</c> selects one.</summary>
internal static partial class FileArms
{
    public const string Key = "arms";

    public static string CreateOverride(string arm) => $"{Key}=\"{arm}\"";

    public static bool IsSelection(string assignment) => assignment.Split('=')[0].Trim() == Key;

    /// <summary>Returns the names of a document's arms, the baseline first. There are none if it is a single experiment.</summary>
    /// <exception cref="InputException">The section is invalid.</exception>
    public static string[] ListNames(MapNode root)
    {
        if (root.Find(Key) is not MapNode arms)
            return [];
        var faults = new ErrorList();
        foreach (var arm in arms.Entries)
        {
            if (!ValidName().IsMatch(arm.Key))
                faults.Add(arm.Place, Key, $"'{arm.Key}' cannot name an arm; use letters, digits, '.', '-' and '_'");
            else if (arm.Value is not (MapNode or ScalarNode { IsNull: true }))
                faults.Add(arm.Place, $"{Key}.{arm.Key}", "give the keys of this arm, such as { algorithm.name: fedau }");
        }

        return faults.IsEmpty ? [.. arms.Entries.Select(arm => arm.Key)] : throw faults.ToException();
    }

    /// <summary>Returns the document of one arm. It is unchanged after a fault.</summary>
    /// <param name="selection">The arm's name, with the place of the override.</param>
    public static MapNode Select(MapNode root, ScalarNode selection, ErrorList faults)
    {
        var arms = (root.Find(Key) as MapNode)?.Entries ?? [];
        if (arms.FirstOrDefault(entry => entry.Key == selection.Text) is not { } arm)
        {
            var known = arms.Count == 0 ? "the file has no arms" : $"allowed: {string.Join(", ", arms.Select(entry => entry.Key))}";
            faults.Add(selection.Place, Key, $"there is no arm {selection.Text}; {known}");
            return root;
        }

        // Each arm gets its own directory of runs.
        root = Overrides.Put(Overrides.Remove(root, [Key]), ["name"], new ScalarNode(arm.Place, ExperimentFile.MakeName(arm.Key), false));
        foreach (var entry in (arm.Value as MapNode)?.Entries ?? [])
        {
            var place = entry.Place with { Override = selection.Place.Override };
            if (entry is { Key: SearchedKey.Section, Value: MapNode grid })
                root = MergeGrid(root, grid, place);
            else if (Overrides.SplitKey(entry.Key) is { } keys and not [Key, ..])
                root = Overrides.Put(root, keys, MoveTo(entry.Value, place));
            else
                faults.Add(place, entry.Key, "expected a key of the experiment, such as local.learning_rate");
        }

        return root;
    }

    /// <summary>Returns the keys that an arm writes itself.</summary>
    public static MapNode ReadEntry(MapNode root, string arm) => root.Find(Key, arm) as MapNode ?? new(root.Place, []);

    /// <summary>Takes the key out of a document that must be a single experiment.</summary>
    /// <exception cref="InputException">It has arms, and need not be complete without them.</exception>
    public static MapNode Remove(MapNode root, ErrorList faults)
    {
        if (root.Entries.FirstOrDefault(entry => entry.Key == Key) is not { Value: not ScalarNode { IsNull: true } } section)
            return Overrides.Remove(root, [Key]);
        faults.Add(section.Place, Key, section.Value is MapNode { Entries: [var first, ..] }
            ? $"only one experiment is possible here; select an arm, as in --set {Key}={first.Key}"
            : "give each arm's name with its keys, such as { fedavg: { algorithm.name: fedavg }, fedau: { algorithm.name: fedau } }");
        throw faults.ToException();
    }

    // An arm's list replaces only the shared list of the same key.
    private static MapNode MergeGrid(MapNode root, MapNode grid, Place place) => grid.Entries.Aggregate(
        root, (merged, list) => Overrides.Put(merged, [SearchedKey.Section, list.Key], MoveTo(list.Value, place)));

    private static Node MoveTo(Node node, Place place) => node switch
    {
        MapNode map => new MapNode(place, [.. map.Entries.Select(entry => MoveTo(entry, place))]),
        ListNode list => new ListNode(place, [.. list.Items.Select(item => MoveTo(item, place))]),
        _ => node with { Place = place },
    };

    private static MapEntry MoveTo(MapEntry entry, Place outer)
    {
        var place = entry.Place with { Override = outer.Override };
        return new(entry.Key, place, MoveTo(entry.Value, place));
    }

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9_.-]*\z")]
    private static partial Regex ValidName();
}
