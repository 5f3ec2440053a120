namespace Starling.Runs.Studies.Comparisons;

/// <summary>Finds the sizes of varied values such as 5ms and 1Mbit, so that an axis can place them.</summary>
internal static class ValuesWithUnits
{
    /// <summary>Returns a number, or a duration or bit rate in its smallest unit. Returns null for other text.</summary>
    public static double? ParseSize(string text) => Configuration.ParseNumber(text) ?? ParseWithUnit(text);

    /// <summary>
    /// Returns the value that stands for each label of a mapping, such as 1Mbit for "constant (up 1Mbit, down 1Mbit)". Returns null unless
    /// the mappings differ only in values with a unit, which are equal within each mapping.
    /// </summary>
    public static Dictionary<string, string>? ReduceMappings(IEnumerable<string> labels)
    {
        var entries = labels.Distinct().ToDictionary(label => label, label => label.Split([',', '(', ')'], StringSplitOptions.TrimEntries));
        var shared = entries.Values.Aggregate((some, others) => [.. some.Intersect(others)]);
        var values = new Dictionary<string, string>();
        HashSet<string>? keys = null;
        foreach (var (label, own) in entries)
        {
            string[][] pairs = [.. own.Except(shared).Select(entry => entry.Split(' ', 2))];
            keys ??= [.. pairs.Select(pair => pair[0])];
            var sizes = pairs.Select(pair => ParseWithUnit(pair[^1])).Distinct().ToArray();
            if (sizes is not [not null] || !keys.SetEquals(pairs.Select(pair => pair[0])))
                return null;
            values[label] = pairs[0][^1];
        }

        return values;
    }

    private static double? ParseWithUnit(string text) => Duration.Parse(text)?.Nanoseconds ?? BitRate.Parse(text)?.BitsPerSecond;
}
