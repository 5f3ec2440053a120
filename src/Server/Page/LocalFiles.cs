namespace Starling.Server.Page;

/// <summary>Which files the dashboard of a directory may read, and how it identifies runs.</summary>
internal static class LocalFiles
{
    public const long MaxText = 16L << 20;
    public const long MaxMetrics = 256L << 20;

    /// <summary>Returns the path of a regular file within a size limit.</summary>
    /// <exception cref="InputException">It is not such a file.</exception>
    public static string Checked(string path, long limit)
    {
        if (!IsPlain(path))
            throw new InputException($"{path}: this is not a regular file; the dashboard does not follow symbolic links.");
        if (new FileInfo(path).Length > limit)
            throw new InputException($"{path}: this file is larger than the dashboard's limit of {limit >> 20} MiB.");
        return path;
    }

    /// <summary>Checks the files that a comparison reads.</summary>
    public static void CheckRun(RunFolder folder)
    {
        Checked(folder.Manifest, MaxText);
        Checked(folder.Experiment, MaxText);
        Checked(folder.Metrics, MaxMetrics);
        if (File.Exists(folder.In(RunColumns.PersonalFile)))
            Checked(folder.In(RunColumns.PersonalFile), MaxMetrics);
    }

    // Pipes and devices have no length; to open one could wait for ever.
    public static bool IsPlain(string path) =>
        new FileInfo(path) is { Exists: true, Length: > 0 } file && !file.Attributes.HasFlag(FileAttributes.ReparsePoint);

    /// <summary>Whether a directory is the root, or is reached from it without a symbolic link.</summary>
    public static bool IsInside(string root, string directory)
    {
        var top = Path.TrimEndingDirectorySeparator(root);
        for (var step = new DirectoryInfo(Path.TrimEndingDirectorySeparator(directory)); step is not null; step = step.Parent)
        {
            if (step.FullName == top)
                return true;
            if (step.LinkTarget is not null)
                return false;
        }

        return false;
    }

    public static string IdentifyRun(string root, string directory) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Path.GetRelativePath(root, directory))).AsSpan(0, 8));
}
