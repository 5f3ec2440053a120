using Microsoft.Win32.SafeHandles;

namespace Starling.Files.Storage;

/// <summary>Makes files that are already written survive a power failure.</summary>
internal static partial class DiskFlush
{
    private const int ReadOnly = 0;

    // The values of errno on Linux. The last three mean that the file system cannot flush.
    private const int Interrupted = 4, InvalidArgument = 22, ReadOnlyFileSystem = 30, NotSupported = 95;

    /// <summary>Flushes the files that exist, and the folders up to a root that hold their names.</summary>
    public static void FlushFiles(IEnumerable<string> paths, string root)
    {
        var folders = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var path in paths.Where(File.Exists))
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            FlushHandle(file, path);
            for (var folder = Path.GetDirectoryName(path); folder?.Length >= root.Length; folder = Path.GetDirectoryName(folder))
                folders.Add(folder);
        }

        // Windows cannot flush a folder, and NTFS journals the names of files.
        if (OperatingSystem.IsWindows())
            return;
        foreach (var folder in folders.Reverse())
            FlushFolder(folder);
    }

    /// <summary>Flushes an open file and its buffer.</summary>
    /// <exception cref="IOException">The data may not be on the disk.</exception>
    public static void FlushStream(FileStream file)
    {
        file.Flush();
        FlushHandle(file.SafeFileHandle, file.Name);
    }

    // On Linux, .NET's own flush ignores the errors of fsync.
    private static void FlushHandle(SafeFileHandle file, string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        int error;
        do
            error = Sync(file) == 0 ? 0 : Marshal.GetLastPInvokeError();
        while (error == Interrupted);
        if (error is not (0 or InvalidArgument or ReadOnlyFileSystem or NotSupported))
            throw new IOException($"{path}: cannot be flushed to disk: {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    // .NET refuses to open a folder.
    private static void FlushFolder(string path)
    {
        var descriptor = Open(path, ReadOnly);
        if (descriptor < 0)
            throw new IOException($"{path}: the folder cannot be flushed to disk: {Marshal.GetLastPInvokeErrorMessage()}");
        using var folder = new SafeFileHandle(descriptor, ownsHandle: true);
        FlushHandle(folder, path);
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Open(string path, int flags);
}
