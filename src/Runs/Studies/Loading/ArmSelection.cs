namespace Starling.Runs.Studies.Loading;

/// <summary>The arms that a path of the form STUDY/ARM selects.</summary>
/// <param name="Folder">Full path of the study directory.</param>
/// <param name="Names">The arm of that name, or else the arms whose runs are in that directory.</param>
internal sealed record ArmSelection(string Folder, StudyFile Study, string[] Names)
{
    /// <summary>Returns null if the path names no arm that is in the study's table.</summary>
    /// <exception cref="InputException">The study cannot be read.</exception>
    public static ArmSelection? Find(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(full) is not { } folder || File.Exists(Path.Combine(full, StudyFile.Name)))
            return null;
        if (StudyFile.Read(folder) is not { } study)
            return null;
        var name = Path.GetFileName(full);
        var reported = study.Arms.Where(arm => arm.Runs.Count > 0);
        var inside = reported.Where(arm => arm.Runs[0].Folder.StartsWith($"{name}/", StringComparison.Ordinal));
        string[] names = reported.Any(arm => arm.Name == name) ? [name] : [.. inside.Select(arm => arm.Name).Distinct()];
        return names.Length == 0 ? null : new(folder, study, names);
    }
}
