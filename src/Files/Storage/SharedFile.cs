namespace Starling.Files.Storage;

/// <summary>
/// Reads and replaces files that another thread or process may have open. On Unix that always works. Windows allows it only if both sides
/// agree when they open the file, and does not rename over an open file at all.
/// </summary>
internal static class SharedFile
{
    private const int PauseMilliseconds = 20;
    private const int ReadAttempts = 10, RenameAttempts = 50, ReplaceAttempts = 500;
    private const int LockAttempts = 500;

    // EWOULDBLOCK.
    private const int WouldBlockOnLinux = 11, WouldBlockOnMacOS = 35;

    // ERROR_SHARING_VIOLATION and ERROR_UNABLE_TO_REMOVE_REPLACED.
    private const int SharingViolation = unchecked((int)0x80070020), NotRemoved = unchecked((int)0x80070497);

    /// <summary>Opens a file for reading, and lets others write, replace and delete it meanwhile.</summary>
    /// <exception cref="IOException">The file is missing or cannot be read.</exception>
    public static FileStream OpenRead(string path) =>
        Open(path, new() { Share = FileShare.ReadWrite | FileShare.Delete }, ReadAttempts, e => IsInUse(e, path));

    /// <summary>Reads a whole file; see <see cref="OpenRead"/>.</summary>
    public static byte[] ReadAllBytes(string path)
    {
        using var file = OpenRead(path);
        var content = new byte[file.Length];
        file.ReadExactly(content);
        return content;
    }

    /// <summary>Reads a whole text file; see <see cref="OpenRead"/>.</summary>
    public static string ReadAllText(string path)
    {
        using var text = new StreamReader(OpenRead(path));
        return text.ReadToEnd();
    }

    /// <summary>Opens or creates a file that only its owner can read, and locks it. It waits ten seconds for another holder.</summary>
    /// <exception cref="IOException">The file is still locked, or cannot be opened.</exception>
    public static FileStream OpenLocked(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return Open(path, options, LockAttempts, e => e is IOException && File.Exists(path));
    }

    /// <summary>Whether a file could not be opened because another holder has locked it.</summary>
    public static bool IsLockHeld(IOException error) => error.HResult is WouldBlockOnLinux or WouldBlockOnMacOS or SharingViolation;

    /// <summary>Renames a file over another. On Windows, waits up to ten seconds for programs that have the target open.</summary>
    /// <exception cref="IOException">The target is still in use, or cannot be written.</exception>
    public static void Replace(string source, string target)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                // File.Replace works beside a reader that allows deletion, but it takes two steps, so it is the last resort.
                if (attempt <= RenameAttempts || !File.Exists(target))
                    File.Move(source, target, overwrite: true);
                else
                    File.Replace(source, target, destinationBackupFileName: null, ignoreMetadataErrors: true);
                return;
            }
            catch (Exception e) when (IsInUse(e, target))
            {
                if (attempt == ReplaceAttempts)
                    throw new IOException($"{target} is read-only, or open in another program. Close that program and try again.", e);
                Pause();
            }
        }
    }

    private static FileStream Open(string path, FileStreamOptions options, int attempts, Predicate<Exception> isTransient)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return new(path, options);
            }
            catch (Exception e) when (attempt < attempts && isTransient(e))
            {
                Pause();
            }
        }
    }

    private static bool IsInUse(Exception e, string path) => OperatingSystem.IsWindows()
        && (e is UnauthorizedAccessException || e.HResult is SharingViolation or NotRemoved) && !Directory.Exists(path);

#pragma warning disable RS0030 // The callers are synchronous, and wait for the operating system, whose clock no test can replace.
    private static void Pause() => Thread.Sleep(PauseMilliseconds);
#pragma warning restore RS0030
}
