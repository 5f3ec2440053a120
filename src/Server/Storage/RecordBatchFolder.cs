namespace Starling.Server.Storage;

/// <summary>
/// Adds several files to a folder atomically. They are written to a temporary folder, whose renaming to FOLDER.batch commits them, and are
/// then moved into place. After a crash in between, the next reader finishes the moves.
/// </summary>
internal static class RecordBatchFolder
{
    private const string Ending = ".batch";

    /// <summary>Commits the files of a temporary folder. The caller excludes other writers.</summary>
    /// <returns>False if the target already has one of the files. Nothing is changed then.</returns>
    public static bool Commit(string staged, string folder)
    {
        Finish(folder);
        if (Directory.EnumerateFiles(staged).Any(path => File.Exists(Path.Combine(folder, Path.GetFileName(path)))))
            return false;
        Directory.Move(staged, folder + Ending);
        Finish(folder);
        return true;
    }

    /// <summary>Moves committed files into place, in the order of their names. The caller excludes other writers.</summary>
    public static void Finish(string folder)
    {
        if (!Directory.Exists(folder + Ending))
            return;
        Directory.CreateDirectory(folder);
        foreach (var path in Directory.GetFiles(folder + Ending).Order(StringComparer.Ordinal))
            File.Move(path, Path.Combine(folder, Path.GetFileName(path)), overwrite: true);
        Directory.Delete(folder + Ending);
    }
}
