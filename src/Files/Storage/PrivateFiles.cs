using Microsoft.Win32.SafeHandles;

namespace Starling.Files.Storage;

/// <summary>Keeps other accounts out of copies of data, and out of secrets. On Windows, these inherit the rights of their parent.</summary>
internal static partial class PrivateFiles
{
    private const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode FolderMode = FileMode | UnixFileMode.UserExecute;

    /// <summary>Creates a directory with the mode 700, or gives an existing one that mode. Its parents follow the umask.</summary>
    /// <returns>False if the mode cannot be set, because another account owns it or the file system has no modes.</returns>
    public static bool CreateFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            return Directory.CreateDirectory(path).Exists;
        Directory.CreateDirectory(path, FolderMode);
        try
        {
            // The set-group-ID bit of a shared directory stays.
            File.SetUnixFileMode(path, FolderMode | (File.GetUnixFileMode(path) & UnixFileMode.SetGroup));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }

        return IsPrivateFolder(path);
    }

    /// <summary>Whether a directory exists, and no other account can read or change its files.</summary>
    public static bool IsPrivateFolder(string path)
    {
        if (!Directory.Exists(path))
            return false;
        if (OperatingSystem.IsWindows())
            return true;

        // Only root can enter such a directory of another account.
        var mustAsk = Environment.IsPrivilegedProcess && OperatingSystem.IsLinux();
        return (File.GetUnixFileMode(path) & ~UnixFileMode.SetGroup) == FolderMode && (!mustAsk || IsOwnedByRoot(path));
    }

    /// <summary>Creates a file with the mode 600. It must not exist.</summary>
    public static FileStream CreateFile(string path, FileOptions use = FileOptions.None)
    {
        var options = new FileStreamOptions
        {
            Mode = System.IO.FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.None,
            BufferSize = 1 << 16,
            Options = use,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = FileMode;
        return new(path, options);
    }

    /// <summary>Gives an open file the mode 600.</summary>
    public static void Protect(SafeFileHandle file)
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, FileMode);
    }

    // .NET cannot tell a file's owner. The layout of struct statx is the same on all processors.
    private static bool IsOwnedByRoot(string path)
    {
        const int CurrentDirectory = -100, WantsOwner = 8, OwnerIndex = 5;
        Span<uint> status = stackalloc uint[64];
        return ReadStatus(CurrentDirectory, path, flags: 0, WantsOwner, status) == 0 && status[OwnerIndex] == 0;
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadStatus(int directory, string path, int flags, int mask, Span<uint> status);
}
