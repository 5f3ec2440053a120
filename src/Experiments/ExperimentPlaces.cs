namespace Starling.Experiments;

/// <summary>Says in which experiment file, and on which line, a fault stands that only the data or the model could tell.</summary>
public static partial class ExperimentPlaces
{
    /// <summary>The same faults, each with the file before it, and with the line where it begins with a key.</summary>
    /// <param name="failure">What came of the experiment after its file was read.</param>
    /// <param name="path">The experiment file, as messages shall name it.</param>
    /// <param name="overrides">Assignments <c>key=value</c>, as the experiment was read with.</param>
    public static InputException Name(InputException failure, string path, IReadOnlyList<string> overrides) =>
        new([.. failure.Faults.Select(fault => $"{PlaceOf(path, overrides, fault)}: {fault}")]);

    private static Place PlaceOf(string path, IReadOnlyList<string> overrides, string fault)
    {
        var place = new Place(path, 0);
        if (!LeadingKey().IsMatch(fault) || !File.Exists(path))
            return place;
        var faults = new FaultList();
        Node? node = YamlReader.Read(File.ReadAllText(path), line => new Place(path, (int)line), faults) as MapNode;
        node = node is MapNode map ? overrides.Aggregate(map, (read, set) => Overrides.Apply(read, set, faults)) : null;
        foreach (var key in LeadingKey().Match(fault).Groups[1].Value.Split('.'))
        {
            if ((node as MapNode)?.Entries.FirstOrDefault(entry => entry.Key == key) is not { } found)
                break;
            (place, node) = (found.Place, found.Value);
        }

        return place;
    }

    [GeneratedRegex("^([a-z0-9_]+(?:\\.[a-z0-9_]+)*)(?:: | is | have )")]
    private static partial Regex LeadingKey();
}
