namespace Starling.Reports;

/// <summary>The resolved experiment file as names and values.</summary>
public static class Configuration
{
    private const int Indent = 2;

    /// <summary>Whether there is no server, so that what one client sends is what another one receives.</summary>
    /// <param name="text">The file as resolved.</param>
    internal static bool IsDecentralised(string text)
    {
        var keys = Of(text).ToArray();
        return keys.Any(key => key.Name == "network.all_reduce")
            || (keys.Any(key => key.Name == "topology.kind") && !keys.Contains(("participation.kind", "walk")));
    }

    /// <summary>Each key of the file with the sections around it, such as <c>data.partition.kind</c>.</summary>
    /// <param name="text">The file as resolved: one key per line, sections indented by two.</param>
    public static IEnumerable<(string Name, string Value)> Of(string text)
    {
        var sections = new Stack<string>();
        foreach (var line in text.Split('\n').Where(line => line.Contains(':')))
        {
            var key = line.TrimStart();
            while (sections.Count > (line.Length - key.Length) / Indent)
                sections.Pop();
            var colon = key.IndexOf(':', StringComparison.Ordinal);
            if (colon == key.Length - 1)
                sections.Push(key[..colon]);
            else
                yield return (string.Join('.', [.. sections.Reverse(), key[..colon]]), key[(colon + 1)..].Trim());
        }
    }

    /// <summary>
    /// The same for experiments that differ at most by their seed, by what they write, and by what changes no bit of a result.
    /// </summary>
    /// <param name="keys">The keys of an experiment, in the order of its file.</param>
    internal static string GroupOf(IEnumerable<(string Name, string Value)> keys)
    {
        var others = new StringBuilder();
        foreach (var (name, value) in keys)
        {
            if (!IsIdle(name))
                others.Append(name).Append('=').Append(value).Append('\n');
        }

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(others.ToString())).AsSpan(0, 8));
    }

    /// <summary>The keys that several experiments have with different values, in their order.</summary>
    /// <param name="experiments">Of each, its keys with their values.</param>
    internal static IEnumerable<string> Differing(IReadOnlyList<IReadOnlyDictionary<string, string>> experiments) =>
        from key in experiments.SelectMany(experiment => experiment.Keys).Distinct()
        where experiments.Select(experiment => experiment.GetValueOrDefault(key)).OfType<string>().Distinct().Count() > 1
        select key;

    /// <summary>Whether a key makes no other experiment, but a repetition of the same one.</summary>
    internal static bool IsIdle(string key) =>
        key is "seed" or "data.sha256" or "parallelism" or "max_memory" || key.StartsWith("output.", StringComparison.Ordinal);
}
