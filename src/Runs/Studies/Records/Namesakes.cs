namespace Starling.Runs.Studies.Records;

/// <summary>Says what each experiment changed, compared with the others of its name. <c>compare</c> and the dashboard show it.</summary>
internal static class Namesakes
{
    private const int MaxKeys = 3;
    private const int MaxValueLength = 40;

    /// <summary>
    /// Returns a text for each experiment, such as "local.steps 5, rounds 60". It is null if the experiment has no namesake that differs.
    /// </summary>
    /// <param name="experiments">The keys and values of each.</param>
    public static string?[] DescribeChanges(IReadOnlyList<IReadOnlyDictionary<string, string>> experiments)
    {
        var texts = new string?[experiments.Count];
        foreach (var same in Enumerable.Range(0, experiments.Count).GroupBy(i => Configuration.ValueOf("name", experiments[i])))
        {
            var changes = ListChanges([.. same.Select(i => experiments[i])]);
            if (changes.All(own => own.Count == 0))
                continue;
            foreach (var (position, own) in same.Zip(changes))
                texts[position] = JoinChanges(own);
        }

        return texts;
    }

    private static List<(string Key, string Value)>[] ListChanges(IReadOnlyDictionary<string, string>[] namesakes)
    {
        List<(string Key, string Value)>[] changes = [.. namesakes.Select(_ => new List<(string, string)>())];
        string[] keys = [.. Configuration.Differing(namesakes).Where(key => !Configuration.IsIdle(key))];
        string[] selectors = [.. keys.Where(key => ExperimentLabels.WithoutSelector(key) != key)];
        foreach (var key in keys)
        {
            // An option is compared only among sections of one type, so a changed type is reported without its options.
            var types = Array.FindAll(selectors, one => one != key && Configuration.IsIn(key, ExperimentLabels.WithoutSelector(one)));
            var peerGroups = Enumerable.Range(0, namesakes.Length)
                .GroupBy(i => string.Join('\n', types.Select(type => Configuration.ValueOf(type, namesakes[i]))));
            foreach (var peers in peerGroups)
            {
                string[] values = [.. peers.Select(i => Configuration.ValueOf(key, namesakes[i]))];
                var usual = FindUsualValue(values);
                foreach (var (peer, value) in peers.Zip(values).Where(pair => pair.Second != usual))
                    changes[peer].Add((ExperimentLabels.WithoutSelector(key), value));
            }
        }

        return changes;
    }

    // If several values are equally common, all of them are shown.
    private static string FindUsualValue(string[] values)
    {
        var counts = values.CountBy(value => value).ToArray();
        var most = counts.Max(count => count.Value);
        return Array.FindAll(counts, count => count.Value == most) is [var only] ? only.Key : Configuration.Unset;
    }

    private static string JoinChanges(List<(string Key, string Value)> changes)
    {
        if (changes.Count == 0)
            return "the most common settings";
        var shown = changes.OrderBy(change => change.Value == Configuration.Unset).Take(MaxKeys);
        var text = string.Join(", ", shown.Select(change => $"{change.Key} {Shorten(Escapes.OneLine(change.Value))}"));
        return changes.Count > MaxKeys ? $"{text} and {changes.Count - MaxKeys} more" : text;
    }

    // A path differs at its end.
    private static string Shorten(string value) => value.Length > MaxValueLength ? $"…{value[^MaxValueLength..]}" : value;
}
