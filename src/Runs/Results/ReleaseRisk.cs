namespace Starling.Runs.Results;

/// <summary>Tells the commands that report stored results whether a later release may have corrected them.</summary>
internal static class ReleaseRisk
{
    /// <summary>Returns at most one sentence for all runs. A directory without a manifest is skipped.</summary>
    /// <exception cref="InputException">A manifest is damaged.</exception>
    public static string[] Describe(IEnumerable<string> directories)
    {
        var manifests = directories.Select(directory => new RunFolder(directory).Manifest).Where(path => !RunFolder.Lacks(path));
        return Releases.FindRisk(manifests.Select(path => Manifest.Read(path).Version)) is { } risk ? [risk.Text] : [];
    }
}
