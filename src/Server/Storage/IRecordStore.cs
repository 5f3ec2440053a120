using System.Data.Common;

namespace Starling.Server.Storage;

/// <summary>
/// Persistent storage of a server. A row is written completely or not at all, and survives a crash of the process once the call has
/// returned. Thread-safe. Calls block, so grains make them outside their turns.
/// </summary>
internal interface IRecordStore
{
    /// <summary>Writes a row that does not exist yet.</summary>
    /// <returns>False if it exists already; then it is not changed.</returns>
    bool Add(RecordKey key, ReadOnlySpan<byte> value);

    /// <summary>Writes commits that do not exist yet and, in the same transaction, adds or replaces another.</summary>
    /// <param name="first">The first row. The others are those of the rounds after it.</param>
    /// <returns>False if one of them already exists. Nothing is changed then.</returns>
    bool Add(RecordKey first, byte[][] values, RecordKey with, ReadOnlySpan<byte> content);

    /// <summary>Adds or replaces a row.</summary>
    void Write(RecordKey key, ReadOnlySpan<byte> value);

    /// <summary>Makes written records survive a power failure. In a database, they already do.</summary>
    void Flush(IEnumerable<RecordKey> keys)
    {
    }

    /// <summary>Reads a row; null if there is none.</summary>
    /// <exception cref="StorageException">The row's checksum does not match.</exception>
    /// <exception cref="NewerVersionException">A newer version wrote the row.</exception>
    WireBuffer? Read(RecordKey key);

    /// <summary>The rounds for which an owner has a row, ascending.</summary>
    IReadOnlyList<int> Rounds(string experiment, Table table, int owner = 0);

    /// <summary>The highest committed round, or 0. Every status asks for it, so a store should not list all rounds.</summary>
    int FindLastCommit(string experiment) => Rounds(experiment, Table.Commit) is [.., var last] ? last : 0;

    /// <summary>Removes a row; it may be missing.</summary>
    void Delete(RecordKey key);

    /// <summary>Removes all records of an experiment in one table, with any unfinished writes. This is not atomic.</summary>
    void DeleteAll(string experiment, Table table);

    /// <summary>The tables in which an experiment has, or has had, records. A table of a newer version is an undefined value.</summary>
    IReadOnlyList<Table> Tables(string experiment);

    /// <summary>Reads the first bytes of each record of an experiment in one table, including its head, without validating them.</summary>
    IEnumerable<byte[]> ReadPrefixes(string experiment, Table table, int length);

    /// <summary>The ids of the experiments with a row of a table, in ordinal order.</summary>
    /// <param name="table">Submission, Active or Deletion.</param>
    IReadOnlyList<string> Experiments(Table table);
}

/// <summary>Storage that can write many small rows in one transaction.</summary>
internal interface IBatchRecordStore : IRecordStore
{
    /// <summary>Adds or replaces the rows of several owners for one round, and applies <see cref="StateRetention"/>.</summary>
    /// <param name="key">The key of all rows. Its owner is ignored.</param>
    void Write(RecordKey key, IEnumerable<(int Owner, int Start, WireBuffer Value)> rows, int kept);
}

/// <summary>A stored row is missing or differs from what was written.</summary>
/// <param name="why">The damage, as part of a sentence.</param>
internal sealed class StorageException(RecordKey key, string why)
    : StarlingException($"The {key.Table} record of experiment {key.Experiment}, owner {key.Owner}, round {key.Round} is damaged: {why}.")
{
    public const string DiskFull = "The server's disk is full; free some space, for example with `starling delete`.";

    // ENOSPC and Linux's EDQUOT, then Windows' ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL.
    private static readonly int[] _diskFullCodes = [28, 122, unchecked((int)0x80070070), unchecked((int)0x80070027)];

    public RecordKey Key { get; } = key;

    // Classes of SQLSTATE by which a database refuses a statement for what it is: data, constraints, syntax, limits, and its own faults.
    private static readonly string[] _refusals = ["0A", "21", "22", "23", "42", "54", "XX"];

    /// <summary>Whether storage is unavailable, such as with a full disk or a lost connection, so that a retry may help.</summary>
    public static bool IsUnavailable(Exception e) =>
        e is IOException or TimeoutException or UnauthorizedAccessException || (e is DbException database && !IsRejection(database));

    public static bool IsDiskFull(Exception? e) => e switch
    {
        IOException => _diskFullCodes.Contains(e.HResult) || IsDiskFull(e.InnerException),
        DbException database => StateOf(database) == PostgresErrorCodes.DiskFull,
        _ => false,
    };

    /// <summary>Whether a database refuses a statement, and will again.</summary>
    public static bool IsRejection(DbException e) => StateOf(e) is { Length: 5 } state && _refusals.Contains(state[..2]) && !IsAmbiguous(e);

    /// <summary>
    /// Whether an error may or may not pass. PostgreSQL uses XX000 for its internal errors, and connection poolers for "too many clients".
    /// </summary>
    public static bool IsAmbiguous(Exception e) => e is DbException database && StateOf(database) == "XX000";

    // An error that has come from another silo has its state only in its data.
    private static string? StateOf(DbException e) => e.SqlState ?? e.Data[nameof(e.SqlState)] as string;
}

/// <summary>The address of a stored row.</summary>
/// <param name="Owner">Client or node, or the number of a file; 0 where there is one owner only.</param>
/// <param name="Round">Round, 1-based, or the number of a piece; 0 where there is one row only.</param>
internal readonly record struct RecordKey(string Experiment, Table Table, int Owner = 0, int Round = 0);

/// <summary>The kinds of rows.</summary>
internal enum Table
{
    /// <summary>An experiment as it was submitted.</summary>
    Submission,

    /// <summary>Pieces of the files that an experiment refers to.</summary>
    Input,

    /// <summary>The status of an experiment.</summary>
    Status,

    /// <summary>A committed round: what it did. A round is committed once this row exists.</summary>
    Commit,

    /// <summary>The server's state after a round.</summary>
    Server,

    /// <summary>The state of a client or node after a round.</summary>
    Client,

    /// <summary>The names of the files of a complete run.</summary>
    Run,

    /// <summary>Pieces of the files of a complete run.</summary>
    RunFile,

    /// <summary>Empty rows that index the active experiments, so that the status of all others need not be read.</summary>
    Active,

    /// <summary>The message with a version of the model, while clients work on it. Its round is that of their dispatches.</summary>
    Broadcast,

    /// <summary>The dashboard's views of an incomplete experiment for owner 0, and its <see cref="LossRecord"/> for owner 1.</summary>
    Details,

    /// <summary>The secure aggregation state of an uncommitted round: <see cref="SecureRecords"/>.</summary>
    SecureSum,

    /// <summary>A round's part of trajectory.npz or state.npz, or its model for best.safetensors, until the run is complete.</summary>
    Output,

    /// <summary>A round that is finished but not yet committed, for those who watch the experiment.</summary>
    Progress,

    /// <summary>A copy of the final status, which shows that the states were removed on purpose: <see cref="CompletedRecords"/>.</summary>
    Completion,

    /// <summary>The empty tombstone of a recently deleted experiment: <see cref="DeletedRecords"/>.</summary>
    Deletion,

    /// <summary>What silos have loaded: <see cref="KernelMismatch"/> for owner 0, and <see cref="SiloReport"/> for owner 1.</summary>
    OtherKernels = 16,

    /// <summary>The hash of an external client's plug-in, if it is not the server's. The round is the client's id.</summary>
    ClientCode = 20,

    /// <summary>What is known about the external clients that have joined: <see cref="SiteRecords"/>.</summary>
    Site = 21,
}
