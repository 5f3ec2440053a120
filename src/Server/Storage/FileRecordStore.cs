namespace Starling.Server.Storage;

/// <summary>
/// Rows as files DIRECTORY/EXPERIMENT/TABLE/OWNER/ROUND.row; those of <see cref="Table.Active"/> are in a folder by themselves. A file gets
/// its name when it is complete. It is flushed to disk only on request: after a power loss, the checksum reveals a torn row, and an earlier
/// round is loaded. Rows of <see cref="Table.SecureSum"/> are always flushed, since what they record must not be repeated.
/// </summary>
/// <param name="directory">Created if it is missing.</param>
/// <param name="reserve">Space for the records that stop, clean up or delete an experiment.</param>
/// <param name="gate">Ends the writes when the silo has stopped.</param>
internal sealed class FileRecordStore(string directory, DiskReserve? reserve = null, WriteGate? gate = null) : IRecordStore
{
    private const string Ending = ".row";

    // No id begins with a dot.
    private const string Active = ".active";
    private const Table UnknownTable = (Table)(-1);
    private readonly Lock _adding = new();
    private readonly Lock _batches = new();
    private readonly Dictionary<string, int> _lastCommits = [];
    private int _writes;

    public bool Add(RecordKey key, ReadOnlySpan<byte> value)
    {
        using var writing = gate?.Enter();
        var path = PathOf(key);
        if (File.Exists(path))
            return false;
        using var file = Begin(path, value);

        // File.Exists and the rename are two steps; two callers could both succeed. Hence the lock.
        lock (_adding)
        {
            if (File.Exists(path))
                return false;
            file.Commit(toDisk: key.Table == Table.SecureSum);
            return true;
        }
    }

    public bool Add(RecordKey first, byte[][] values, RecordKey with, ReadOnlySpan<byte> content)
    {
        if (values is [var only])
            return AddOne(first, only, with, content);
        using var writing = gate?.Enter();
        if (FindLastCommit(first.Experiment) >= first.Round)
            return false;
        Write(with, content);
        var folder = Path.GetDirectoryName(PathOf(first))!;
        var staged = $"{folder}.{Path.GetRandomFileName()}.tmp";
        try
        {
            foreach (var (index, value) in values.Index())
            {
                var name = Path.GetFileName(PathOf(first with { Round = first.Round + index }));
                using var file = Begin(Path.Combine(staged, name), value);
                file.Commit(toDisk: false);
            }

            lock (_batches)
            {
                lock (_adding)
                    return RecordBatchFolder.Commit(staged, folder);
            }
        }
        finally
        {
            Folders.DeleteTree(staged);
        }
    }

    public void Write(RecordKey key, ReadOnlySpan<byte> value)
    {
        using var writing = gate?.Enter();
        if (reserve is not null && key.Table is Table.Status or Table.Active or Table.Completion or Table.Deletion)
        {
            var content = value.ToArray();
            reserve.RunWrite(() => WriteFile(key, content));
            return;
        }

        WriteFile(key, value);
    }

    public void Flush(IEnumerable<RecordKey> keys) => DiskFlush.FlushFiles(keys.Select(PathOf), directory);

    public WireBuffer? Read(RecordKey key)
    {
        try
        {
            using var file = SharedFile.OpenRead(PathOf(key));
            return RecordFormat.Parse(key, file.Length, file.ReadExactly);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public IReadOnlyList<int> Rounds(string experiment, Table table, int owner = 0)
    {
        var folder = Path.GetDirectoryName(PathOf(new(experiment, table, owner)))!;
        if (table != Table.Commit)
            return ListRounds(folder);

        // Only commits are added in batches. The lock hides a batch that is half in place.
        lock (_batches)
        {
            RecordBatchFolder.Finish(folder);
            return ListRounds(folder);
        }
    }

    public int FindLastCommit(string experiment)
    {
        var folder = Path.GetDirectoryName(PathOf(new(experiment, Table.Commit)))!;
        lock (_batches)
        {
            // Rounds are added in order, and removed from the end. So the folder is listed only at first, and after a rollback.
            RecordBatchFolder.Finish(folder);
            if (!_lastCommits.TryGetValue(experiment, out var last) || !Exists(last))
                last = ListRounds(folder).LastOrDefault();
            while (Exists(last + 1))
                last++;
            return _lastCommits[experiment] = last;
        }

        bool Exists(int round) => File.Exists(PathOf(new(experiment, Table.Commit, 0, round)));
    }

    public void Delete(RecordKey key)
    {
        using var writing = gate?.Enter();
        var path = PathOf(key);
        try
        {
            if (File.Exists(path))
                File.Delete(path);
        }
        catch (DirectoryNotFoundException)
        {
            // The whole table has just been deleted.
        }
    }

    public void DeleteAll(string experiment, Table table)
    {
        using var writing = gate?.Enter();
        if (table == Table.Active)
            Delete(new(experiment, table));
        Folders.DeleteTree(TableFolder(experiment, table));
        Folders.DeleteIfEmpty(ExperimentFolder(experiment));
        reserve?.Refill();
    }

    public IReadOnlyList<Table> Tables(string experiment)
    {
        var tables = Folders.ListFolders(ExperimentFolder(experiment))
            .Select(path => Enum.TryParse<Table>(Path.GetFileName(path), ignoreCase: true, out var table) ? table : UnknownTable);
        if (File.Exists(PathOf(new(experiment, Table.Active))))
            tables = tables.Append(Table.Active);
        return [.. tables.Order()];
    }

    public IEnumerable<byte[]> ReadPrefixes(string experiment, Table table, int length) => Folders
        .ListFolders(TableFolder(experiment, table))
        .SelectMany(owner => Folders.ListFiles(owner, "*" + Ending))
        .Select(path => ReadPrefix(path, length));

    public IReadOnlyList<string> Experiments(Table table)
    {
        var isActive = table == Table.Active;
        var folder = isActive ? Path.Combine(directory, Active) : directory;
        if (!Directory.Exists(folder))
            return [];
        var names = isActive
            ? Directory.EnumerateFiles(folder, "*" + Ending).Select(path => Path.GetFileNameWithoutExtension(path))
            : Directory.EnumerateDirectories(folder).Select(path => Path.GetFileName(path));
        return [.. names.Where(id => ExperimentId.IsOne(id) && File.Exists(PathOf(new(id, table)))).Order(StringComparer.Ordinal)];
    }

    private static byte[] ReadPrefix(string path, int length)
    {
        try
        {
            using var file = SharedFile.OpenRead(path);
            var prefix = new byte[Math.Min(length, file.Length)];
            file.ReadExactly(prefix);
            return prefix;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return [];
        }
    }

    private string ExperimentFolder(string experiment) => Path.Combine(directory, ExperimentId.Require(experiment));

    private string TableFolder(string experiment, Table table) => Path.Combine(ExperimentFolder(experiment), $"{table}".ToLowerInvariant());

    private static int[] ListRounds(string folder) => [.. Folders.ListFiles(folder, "*" + Ending).Select(RoundOf).Order()];

    private static int RoundOf(string path) => int.Parse(Path.GetFileNameWithoutExtension(path), CultureInfo.InvariantCulture);

    private string PathOf(RecordKey key) => key.Table == Table.Active
        ? Path.Combine(directory, Active, ExperimentId.Require(key.Experiment) + Ending)
        : Path.Combine(TableFolder(key.Experiment, key.Table), $"{key.Owner}", $"{key.Round:D9}{Ending}");

    // Write the other row first: without the row that it belongs to, it is ignored and overwritten later.
    private bool AddOne(RecordKey key, ReadOnlySpan<byte> value, RecordKey with, ReadOnlySpan<byte> content)
    {
        if (File.Exists(PathOf(key)))
            return false;
        Write(with, content);
        return Add(key, value);
    }

    private void WriteFile(RecordKey key, ReadOnlySpan<byte> value)
    {
        using var file = Begin(PathOf(key), value);
        file.Commit(toDisk: false);
    }

    private AtomicFile Begin(string path, ReadOnlySpan<byte> value)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var file = new AtomicFile(path, $"{path}.{Environment.ProcessId}-{Interlocked.Increment(ref _writes)}.tmp");
        try
        {
            file.Stream.Write(RecordFormat.Head(value));
            file.Stream.Write(value);
            return file;
        }
        catch (IOException)
        {
            // Delete the partial file, or each retry on a full disk leaves one more.
            file.Dispose();
            throw;
        }
    }
}
