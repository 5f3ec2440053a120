namespace Starling.Experiments;

/// <summary>
/// The hashes of the files that a Python plug-in has read during a command. They count for all of its runs, because a worker may
/// cache what it read for another run. Thread-safe.
/// </summary>
/// <param name="plugInFolder">The directory of the plug-in's file.</param>
internal sealed class OpenedFiles(string plugInFolder)
{
    /// <summary>Begins the name of a file below the plug-in's directory. opened_files.py has the same word.</summary>
    public const string PlugInPrefix = "<plug-in>/";

    /// <summary>The version of a file that does not exist. opened_files.py has the same word.</summary>
    public const string Missing = "missing";

    /// <summary>The version of a file that was read with different contents.</summary>
    public const string Mixed = "mixed";

    private readonly Lock _lock = new();
    private readonly Dictionary<string, string> _versions = [];
    private readonly HashSet<string> _read = [];
    private readonly HashSet<string> _readOnImport = [];
    private readonly HashSet<string> _large = [];
    private readonly HashSet<string> _written = [];

    /// <summary>Whether the user's code has written a file, including one that is not listed by name.</summary>
    public bool HasWritten { get; set; }

    /// <summary>Returns the path of a recorded name.</summary>
    public static string Locate(string name, string plugInFolder) =>
        name.StartsWith(PlugInPrefix, StringComparison.Ordinal) ? Path.Combine(plugInFolder, ShortenName(name)) : name;

    /// <summary>Names a full path relative to the plug-in's directory or the working directory, if it is below one of them.</summary>
    public static string ChooseName(string path, string plugInFolder)
    {
        foreach (var (folder, prefix) in new[] { (plugInFolder, PlugInPrefix), (Environment.CurrentDirectory, "") })
        {
            if (path.StartsWith(folder + Path.DirectorySeparatorChar, StringComparison.Ordinal))
                return prefix + path[(folder.Length + 1)..].Replace(Path.DirectorySeparatorChar, '/');
        }

        return path;
    }

    /// <summary>Returns a file's name for messages.</summary>
    public static string ShortenName(string name) => name.Replace(PlugInPrefix, "", StringComparison.Ordinal);

    /// <summary>Records a file that is too large for every worker to hash it.</summary>
    /// <param name="modified">Its modification time when the worker opened it, in nanoseconds since 1970.</param>
    public void AddLarge(string name, string path, long modified, bool isImporting)
    {
        var version = ReadVersion(path);
        var opened = DateTime.UnixEpoch.AddTicks(modified / TimeSpan.NanosecondsPerTick);
        var isReplaced = version != Missing && FileHashes.Describe(path).LastWriteTimeUtc != opened;
        lock (_lock)
            _large.Add(name);
        AddRead(name, isReplaced ? Mixed : version, isImporting);
    }

    /// <summary>Records what a worker has read.</summary>
    public void AddRead(string name, string version, bool isImporting)
    {
        lock (_lock)
        {
            MergeVersion(_versions, name, version);
            _read.Add(name);
            if (isImporting)
                _readOnImport.Add(name);
        }
    }

    /// <summary>Leaves out a file that a worker writes, such as a log or a cache.</summary>
    public void AddWritten(string name)
    {
        lock (_lock)
            _written.Add(name);
    }

    /// <summary>Lists the files that have been read or written, in ordinal order.</summary>
    public OpenedFile[] ListOpened()
    {
        lock (_lock)
        {
            var names = _read.Union(_written).Order(StringComparer.Ordinal);
            return [.. names.Select(name => new OpenedFile(
                name, _written.Contains(name) ? null : _versions[name], _readOnImport.Contains(name)))];
        }
    }

    /// <summary>Returns the entries for a run's manifest.</summary>
    /// <param name="earlier">The entries from before the run was resumed, or null.</param>
    public SortedDictionary<string, string> CreateRecord(IReadOnlyDictionary<string, string>? earlier)
    {
        var record = new SortedDictionary<string, string>(earlier?.ToDictionary() ?? [], StringComparer.Ordinal);
        lock (_lock)
        {
            foreach (var name in _read)
                MergeVersion(record, name, _versions[name]);
            foreach (var name in _written)
                record.Remove(name);
        }

        return record;
    }

    /// <summary>Lists the files that the import reads, and that the user's code does not write.</summary>
    public IReadOnlyList<string> ListReadOnImport(bool includesLarge)
    {
        lock (_lock)
            return [.. _readOnImport.Except(_written).Except(includesLarge ? [] : _large).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the version that a worker has read, or else the one that it would read now.</summary>
    public string FindVersion(string name)
    {
        lock (_lock)
        {
            if (!_versions.TryGetValue(name, out var version))
                _versions[name] = version = ReadVersion(Locate(name, plugInFolder));
            return version;
        }
    }

    /// <summary>Lists the files of which this command has seen more than one version.</summary>
    public IReadOnlyList<string> ListMixed() =>
        [.. CreateRecord(earlier: null).Where(file => file.Value == Mixed).Select(file => ShortenName(file.Key))];

    private static void MergeVersion(IDictionary<string, string> versions, string name, string version)
    {
        if (!versions.TryAdd(name, version) && versions[name] != version)
            versions[name] = Mixed;
    }

    private static string ReadVersion(string path)
    {
        try
        {
            return File.Exists(path) ? FileHashes.ComputeOrSample(path) : Missing;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return Missing;
        }
    }
}
