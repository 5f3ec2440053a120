namespace Starling.Experiments.RunDirectory;

/// <summary>Compares the versions of Starling that runs and servers report.</summary>
internal static class Releases
{
    /// <summary>Stands for a version that was not recorded. It is older than all others.</summary>
    public const string Unknown = "unknown";

    /// <summary>The newest release that has "Results to repeat" in CHANGELOG.md.</summary>
    public const string NewestWithCorrections = "0.6.0";

    public static bool IsBefore(string version, string release) =>
        !Version.TryParse(version, out var parsed) || parsed < Version.Parse(release);

    /// <summary>Returns one warning if runs of these versions may have a result that was corrected since; otherwise null.</summary>
    public static RunFinding? FindRisk(params IEnumerable<string> versions)
    {
        string[] older = [.. versions.Where(version => IsBefore(version, NewestWithCorrections)).Distinct().Order(StringComparer.Ordinal)];
        if (older.Length == 0)
            return null;
        var source = older.Contains(Unknown) ? "An earlier version of Starling" : $"Starling {string.Join(" and ", older)}";
        var text = $"{source} computed results that may have been corrected since; see 'Results to repeat' in CHANGELOG.md.";
        return new(Severities.Warning, Topics.EarlierRelease, text);
    }
}
