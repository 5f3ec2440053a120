namespace Starling.Experiments.RunDirectory;

/// <summary>
/// The files that the runs of one output directory read, once each: DIRECTORY/.data/SHA-256, read-only. A run's folder <c>inputs</c> has
/// hard links to them. It has copies if the file system has no links, or if that directory belongs to another account.
/// </summary>
/// <param name="output">The output directory; null: nothing is shared, every run has copies of its own.</param>
internal sealed class SharedInputs(string? output)
{
    private const string Name = ".data";

    private readonly string? _folder = output is null ? null : Path.Combine(output, Name);

    /// <summary>Gives a run its file, and returns the hash of the content.</summary>
    /// <param name="write">Writes the content, and may be called several times.</param>
    /// <param name="target">The path of the run's file, whose directory exists.</param>
    public FileHash Put(Action<Stream> write, string target)
    {
        File.Delete(target);
        if (_folder is null)
        {
            using var copy = File.Create(target);
            return ComputeHash(write, copy);
        }

        var hash = ComputeHash(write, copy: null);
        if (PrivateFiles.CreateFolder(_folder) && TryLink(Share(write, hash, _folder), target))
            return hash;
        Copy(write, target);
        Protect(target);
        return hash;
    }

    /// <summary>Gives a run its file without reading the content, if another run has put it. Returns whether it has.</summary>
    public bool TryPutShared(FileHash hash, string target)
    {
        if (_folder is null)
            return false;
        var shared = Path.Combine(_folder, hash.Sha256);
        File.Delete(target);
        return IsWhole(shared, hash.Length) && TryLink(shared, target);
    }

    /// <summary>Returns the hash of a run's file without reading it, or null unless it is a link to a shared file.</summary>
    public static string? FindHash(RunFolder run, FileInfo copy)
    {
        var folder = new DirectoryInfo(Path.Combine(run.Path, "..", "..", Name));
        FileInfo[] shared = folder.Exists ? folder.GetFiles("*", new EnumerationOptions { IgnoreInaccessible = true }) : [];
        var same = Array.FindAll(shared, file => file.Length == copy.Length && file.LastWriteTimeUtc == copy.LastWriteTimeUtc);
        return same is [var only] && PlugInCode.IsHash(only.Name) ? only.Name : null;
    }

    public static FileHash ComputeHash(Action<Stream> write, Stream? copy)
    {
        using var content = new HashSink(copy);
        write(content);
        return new(content.FinishHash(), content.Length);
    }

    private static string Share(Action<Stream> write, FileHash content, string folder)
    {
        var shared = Path.Combine(folder, content.Sha256);
        if (IsWhole(shared, content.Length))
            return shared;

        // Written aside, then linked, which unlike a move fails where another run was first: all of them then share that one's file.
        var aside = $"{shared}.{Environment.MachineName}-{Environment.ProcessId}-{Environment.CurrentManagedThreadId}.tmp";
        try
        {
            Copy(write, aside);
            if (!TryLink(aside, shared))
            {
                // Only the first run protects the file. On Windows, it could not delete its other link afterwards.
                if (IsWhole(shared, content.Length))
                    return shared;
                File.Move(aside, shared, overwrite: true);
            }
        }
        finally
        {
            File.Delete(aside);
        }

        Protect(shared);
        return shared;
    }

    private static bool IsWhole(string file, long length) => File.Exists(file) && new FileInfo(file).Length == length;

    // Not File.Copy: it would copy the permissions of others too.
    private static void Copy(Action<Stream> write, string target)
    {
        using var to = File.Create(target);
        write(to);
    }

    private static void Protect(string file) => File.SetAttributes(file, File.GetAttributes(file) | FileAttributes.ReadOnly);

    private static bool TryLink(string source, string target)
    {
        try
        {
            File.CreateHardLink(target, source);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
