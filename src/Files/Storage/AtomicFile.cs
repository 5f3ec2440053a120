namespace Starling.Files.Storage;

/// <summary>
/// A file that appears complete or not at all: written under a temporary name beside its place, then renamed. Without <see cref="Commit"/>
/// nothing remains.
/// </summary>
internal sealed class AtomicFile : IDisposable
{
    private static readonly AsyncLocal<string?> _scratchFolder = new();

    private readonly string _path;
    private readonly string _temporary;
    private bool _committed;

    /// <summary>Begins the file; its directory must exist.</summary>
    /// <param name="path">The file's place; <see cref="Commit"/> replaces a file that is there.</param>
    /// <param name="temporary">
    /// The temporary name; null: PATH.tmp, which the next attempt overwrites after a crash. Several writers at once need different names.
    /// </param>
    /// <exception cref="IOException">The directory is missing or the disk is full.</exception>
    public AtomicFile(string path, string? temporary = null)
    {
        (_path, _temporary) = (path, temporary ?? TemporaryOf(path));
        Stream = new FileStream(_temporary, FileMode.Create, FileAccess.ReadWrite, FileShare.None, bufferSize: 1 << 16);
    }

    /// <summary>The stream to write to; seekable.</summary>
    public FileStream Stream { get; }

    /// <summary>Returns the default temporary name of a file.</summary>
    public static string TemporaryOf(string path) => path + ".tmp";

    /// <summary>Runs work whose files in a temporary folder need not survive a power loss, and are therefore not flushed.</summary>
    public static T SkipFlushesIn<T>(string folder, Func<T> work)
    {
        _scratchFolder.Value = folder + Path.DirectorySeparatorChar;
        try
        {
            return work();
        }
        finally
        {
            _scratchFolder.Value = null;
        }
    }

    /// <summary>Writes a whole file.</summary>
    /// <exception cref="IOException">The directory is missing or the disk is full.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        using var file = new AtomicFile(path);
        file.Stream.Write(content);
        file.Commit();
    }

    /// <summary>Writes a whole file of text in UTF-8.</summary>
    /// <exception cref="IOException">The directory is missing or the disk is full.</exception>
    public static void Write(string path, string text) => Write(path, Encoding.UTF8.GetBytes(text));

    /// <summary>Renames the file to its place.</summary>
    /// <param name="toDisk">Whether to flush the file to the disk first, so that it is complete even after a power loss.</param>
    public void Commit(bool toDisk = true)
    {
        var isScratch = _scratchFolder.Value is { } folder && _path.StartsWith(folder, StringComparison.Ordinal);
        if (toDisk && !isScratch)
            DiskFlush.FlushStream(Stream);
        Stream.Dispose();
        SharedFile.Replace(_temporary, _path);
        _committed = true;
    }

    /// <summary>Closes the file and, where it was not committed, deletes it.</summary>
    public void Dispose()
    {
        try
        {
            // On a full disk this fails again with what is still in the buffer.
            Stream.Dispose();
        }
        finally
        {
            if (!_committed)
                File.Delete(_temporary);
        }
    }
}
