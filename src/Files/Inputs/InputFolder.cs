namespace Starling.Files.Inputs;

/// <summary>
/// The files below a folder, or in a zip archive of it. Hidden files, whose name begins with a dot, and what Windows keeps in folders are
/// left out.
/// </summary>
internal sealed class InputFolder : IDisposable
{
    private static readonly DateTimeOffset Earliest = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private readonly string _path;
    private readonly ZipArchive? _archive;
    private readonly Dictionary<string, ZipArchiveEntry> _entries = [];

    private InputFolder(string path, ZipArchive archive)
        : this(path, archive.Entries.Select(NameOf).Where(name => !name.EndsWith('/')))
    {
        _archive = archive;
        foreach (var entry in archive.Entries)
            _entries[NameOf(entry)] = entry;
    }

    private InputFolder(string path, IEnumerable<string> files)
    {
        _path = path;
        Files = [.. files.Where(name => !name.Split('/').Any(IsHidden)).Order(StringComparer.Ordinal)];
        if (Files.Zip(Files.Skip(1)).FirstOrDefault(pair => pair.First == pair.Second) is { First: { } twice })
            throw new InputException($"{path}: the archive contains the file {twice} twice; create the archive again.");
    }

    /// <summary>The files by their paths below the folder, with slashes, in the order of their characters.</summary>
    public IReadOnlyList<string> Files { get; }

    /// <summary>Whether a path names a folder, or an archive by its ending.</summary>
    public static bool IsAt(string path) => Directory.Exists(path) || path.EndsWith(".zip", StringComparison.OrdinalIgnoreCase);

    /// <summary>Opens a folder, or an archive of one.</summary>
    /// <param name="path">Folder or archive.</param>
    /// <param name="asStored">Whether names in other encodings than UTF-8 stay unreadable, as when an experiment was stored.</param>
    /// <exception cref="InputException">There is neither, or it cannot be read.</exception>
    public static InputFolder Open(string path, bool asStored = false)
    {
        if (Directory.Exists(path))
            return new(path, InputFile.Guard(path, () => FilesOf(path)));
        var file = InputFile.Open(path);
        try
        {
            if (!FileKind.IsZip(file))
            {
                throw new InputException(
                    $"{path}: expected a directory or a zip archive, but found {FileKind.Detect(file) ?? "another type of file"}.");
            }

            return InputFile.Guard(path, () => new InputFolder(path, OpenArchive(file, asStored)));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>An archive of a folder: a nameless file, the same bytes for the same files.</summary>
    public static FileStream Pack(string path) => TemporaryFile.Create(file => Pack(path, file));

    /// <summary>Where a file is, for messages.</summary>
    public string Where(string name) => _archive is null ? Path.Combine(_path, name) : $"{_path}, {name}";

    /// <summary>Reads a file, to its end.</summary>
    /// <exception cref="InputException">It is damaged, or the reader refuses it.</exception>
    public T Read<T>(string name, Func<Stream, T> read) => InputFile.Guard(Where(name), () =>
    {
        var entry = _entries.GetValueOrDefault(name);
        using var stream = entry?.Open() ?? InputFile.Open(Path.Combine(_path, name));
        var result = read(stream);
        if (entry is not null)
            ZipEntries.RequireEnd(stream);
        return result;
    });

    /// <summary>The bytes of a file.</summary>
    /// <exception cref="InputException">It is damaged, or as long as <see cref="ZipEntries.MaxLength"/> or 2 GiB.</exception>
    public byte[] ReadBytes(string name) => Read(name, stream =>
    {
        var most = _entries.GetValueOrDefault(name) is { } entry
            ? (int)Math.Min(ZipEntries.MaxLength(entry.CompressedLength), Array.MaxLength)
            : Array.MaxLength;
        var (bytes, buffer) = (new MemoryStream(), new byte[1 << 12]);
        while (bytes.Length < most && stream.Read(buffer) is > 0 and var read)
            bytes.Write(buffer, 0, (int)Math.Min(read, most - bytes.Length));
        return bytes.Length < most ? bytes.ToArray() : throw new InputException(
            $"{Where(name)}: the file is {most >> 20} MiB or larger; split it, or create the archive without compression.");
    });

    /// <summary>A file whose readers go back and forth; one of an archive is in memory then.</summary>
    /// <exception cref="InputException">As for <see cref="ReadBytes"/>.</exception>
    public Stream OpenToSeek(string name) =>
        _archive is null ? InputFile.Open(Path.Combine(_path, name)) : new MemoryStream(ReadBytes(name));

    /// <summary>Closes the archive.</summary>
    public void Dispose() => _archive?.Dispose();

    private static void Pack(string path, FileStream into)
    {
        using var folder = Open(path);
        using var archive = new ZipArchive(into, ZipArchiveMode.Create, leaveOpen: true);
        foreach (var name in folder.Files)
        {
            var entry = archive.CreateEntry(name, CompressionLevel.NoCompression);
            entry.LastWriteTime = Earliest;
            using var to = entry.Open();
            using var from = File.OpenRead(Path.Combine(path, name));
            from.CopyTo(to);
        }
    }

    // The archives of Windows' Explorer have names in the encoding of MS-DOS.
    private static ZipArchive OpenArchive(FileStream file, bool asStored)
    {
        const int dos = 437;
        var archive = new ZipArchive(file, ZipArchiveMode.Read);
        return asStored || !archive.Entries.Any(entry => entry.FullName.Contains('\uFFFD'))
            ? archive
            : new(file, ZipArchiveMode.Read, leaveOpen: false, CodePagesEncodingProvider.Instance.GetEncoding(dos));
    }

    // Those of PowerShell have backslashes.
    private static string NameOf(ZipArchiveEntry entry) => entry.FullName.Replace('\\', '/');

    private static bool IsHidden(string part) => part.StartsWith('.') || part is "__MACOSX" or "Thumbs.db" or "desktop.ini";

    private static string[] FilesOf(string path) =>
    [
        .. Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(path, file).Replace(Path.DirectorySeparatorChar, '/')),
    ];
}
