namespace Starling.Runs.Studies.Tables;

/// <summary>The columns for derived defaults that differ between the arms or settings of a table.</summary>
internal static class DerivedColumns
{
    /// <summary>Returns their dotted keys. Varied and tuned keys have their own columns.</summary>
    public static string[] ListKeys(IReadOnlyList<ArmResult> results)
    {
        Arm[] arms = [.. results.Select(result => result.Arm)];
        var shown = arms.SelectMany(arm => arm.Setting.Values.Keys.Concat(arm.Origin?.TunedKeys ?? []));
        var differing = Configuration.Differing([.. arms.Select(arm => arm.Keys)]);
        return [.. arms.SelectMany(arm => DerivedValues.ListForSteps(arm.Keys)).Intersect(differing).Except(shown)];
    }

    /// <summary>Returns the key without its top-level section.</summary>
    public static string GetTitle(string key) => key[(key.IndexOf('.', StringComparison.Ordinal) + 1)..];

    /// <summary>Returns an arm's value, or null if it lacks the key.</summary>
    public static string? FormatCell(Arm arm, string key) => arm.Keys.TryGetValue(key, out var value) ? DerivedValues.Shorten(value) : null;
}
