namespace Starling.Runs.Studies.Tables;

/// <summary>The columns for tuned keys, and for derived defaults that differ between arms or settings.</summary>
internal static class DerivedColumns
{
    /// <summary>Returns their dotted keys. Varied and tuned keys have their own columns.</summary>
    public static string[] ListKeys(IReadOnlyList<ArmResult> results)
    {
        Arm[] arms = [.. results.Select(result => result.Arm)];
        var shown = arms.SelectMany(arm => arm.Setting.Values.Keys.Concat(arm.Origin?.TunedKeys ?? []));
        IReadOnlyDictionary<string, string>[] keys = [.. arms.Select(arm => arm.Keys)];
        var differing = Configuration.Differing(keys).Where(key => key != DerivedValues.Eta).Union(Configuration.Contrasting(keys));
        return [.. arms.SelectMany(arm => DerivedValues.ListForSteps(arm.Keys)).Intersect(differing).Except(shown)];
    }

    /// <summary>Returns the keys that were tuned in some arm.</summary>
    public static IEnumerable<string> ListTunedKeys(IEnumerable<ArmResult> results) =>
        results.SelectMany(result => result.Arm.Origin?.TunedKeys ?? []).Distinct();

    /// <summary>Returns the value that tuning chose for an arm, or null.</summary>
    public static string? FormatChoice(Arm arm, string key) =>
        arm.Origin?.Tuning?.Chosen.GetValueOrDefault(key) is { } value ? Escapes.OneLine(value) : null;

    /// <summary>Returns the key without its top-level section.</summary>
    public static string GetTitle(string key) => key[(key.IndexOf('.', StringComparison.Ordinal) + 1)..];

    /// <summary>Returns an arm's value, or null if it lacks the key.</summary>
    public static string? FormatCell(Arm arm, string key) => arm.Keys.TryGetValue(key, out var value) ? DerivedValues.Shorten(value) : null;
}
