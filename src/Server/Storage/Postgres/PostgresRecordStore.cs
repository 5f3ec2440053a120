using NpgsqlTypes;

namespace Starling.Server.Storage.Postgres;

/// <summary>Rows in a table of PostgreSQL, which several silos share. <see cref="PostgresSchema"/> creates the table.</summary>
/// <param name="most">Bytes of a value that is stored in one row.</param>
/// <param name="piece">Bytes of larger ones that are written or read at a time.</param>
internal sealed class PostgresRecordStore(
    NpgsqlDataSource source, int most = LargeRecords.MostInRow, int piece = LargeRecords.ChunkBytes) : IBatchRecordStore
{
    private const string Into = "INSERT INTO starling_row (experiment, kind, owner, round, content) ";
    private const string OnConflict = " ON CONFLICT (experiment, kind, owner, round) DO ";
    private const string Replace = "UPDATE SET content = excluded.content";
    private const string WhereTable = " WHERE experiment = $1 AND kind = $2";
    internal const string Where = WhereTable + " AND owner = $3 AND round = $4";
    private const string Insert = Into + "VALUES ($1, $2, $3, $4, $5)" + OnConflict;
    private const string InsertMany =
        Into + "SELECT $1, $2, $3, $4 + number - 1, value FROM unnest($5) WITH ORDINALITY AS given (value, number)";

    // One statement that deletes many gigabytes would time out on every attempt.
    private const int MaxBatchRows = 5000;
    private const int MaxBatchBytes = 128 << 20;

    private readonly LargeRecords _large = new(source, most, piece);
    private readonly ConnectionPool _pool = new(source);

    public bool Add(RecordKey key, ReadOnlySpan<byte> value)
    {
        using var turn = _pool.TakeTurn();
        using var command = Command(Insert + "NOTHING", key);
        command.Parameters.Add(Parameter(Content(value)));
        return command.ExecuteNonQuery() == 1;
    }

    public bool Add(RecordKey first, byte[][] values, RecordKey with, ReadOnlySpan<byte> content)
    {
        using var turn = _pool.TakeTurn();
        var records = Array.ConvertAll(values, value => Content(value));
        try
        {
            if (_large.IsTooMuch(records.Sum(record => record.LongLength) + content.Length))
                return _large.Write(with, content, connection => InsertAll(connection, first, records));
            using var command = Command(
                $"WITH added AS ({InsertMany}) {Into}VALUES ($6, $7, $8, $9, $10 || $11){OnConflict}{Replace}", first);
            command.Bind(records).BindKey(with);
            return ExecuteWithValue(command, content) == 1;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UniqueViolation)
        {
            return false;
        }
    }

    public void Write(RecordKey key, ReadOnlySpan<byte> value)
    {
        using var turn = _pool.TakeTurn();
        if (_large.IsTooMuch(value.Length))
        {
            _large.Write(key, value);
            return;
        }

        using var connection = source.OpenConnection();
        WriteValue(connection, key, value);
    }

    public void Write(RecordKey key, IEnumerable<(int Owner, int Start, WireBuffer Value)> rows, int kept)
    {
        using var turn = _pool.TakeTurn();

        // In one order for all, so that two silos with the same rows do not wait for each other.
        var sorted = rows.OrderBy(row => row.Owner).ToArray();
        var owners = Array.ConvertAll(sorted, row => row.Owner);
        using var batch = source.CreateBatch();
        Add(
            $"{Into}SELECT $1, $2, owner, $4, value FROM unnest($3, $5) AS given (owner, value){OnConflict}{Replace}",
            key.Round, Array.ConvertAll(sorted, row => Content(row.Value.Bytes)));
        Add(
            "DELETE FROM starling_row WHERE ctid = ANY(ARRAY(SELECT place FROM unnest($3, $5) AS given (client, start), LATERAL ("
            + "SELECT ctid AS place, round, count(*) FILTER (WHERE round <= start) OVER (ORDER BY round DESC) AS age FROM starling_row "
            + "WHERE experiment = $1 AND kind = $2 AND owner = client AND round < $4) AS aged WHERE round > start OR age >= $6))",
            key.Round, Array.ConvertAll(sorted, row => row.Start), kept);
        batch.ExecuteNonQuery();

        void Add(string sql, params object[] more)
        {
            var command = new NpgsqlBatchCommand(sql);
            foreach (var value in (object[])[ExperimentId.Require(key.Experiment), (short)key.Table, owners, .. more])
                command.Parameters.Add(new() { Value = value });
            batch.BatchCommands.Add(command);
        }
    }

    /// <summary>Adds or replaces a row whose content is complete with its head.</summary>
    internal static void Write(NpgsqlConnection connection, RecordKey key, byte[] content)
    {
        using var command = Command(connection, Insert + Replace, key);
        command.Parameters.Add(Parameter(content));
        LargeRecords.Allow(command, content.Length);
        command.ExecuteNonQuery();
    }

    /// <summary>Adds or replaces a record that fits in one row.</summary>
    internal static void WriteValue(NpgsqlConnection connection, RecordKey key, ReadOnlySpan<byte> value)
    {
        using var command = Command(connection, $"{Into}VALUES ($1, $2, $3, $4, $5 || $6){OnConflict}{Replace}", key);
        ExecuteWithValue(command, value);
    }

    public WireBuffer? Read(RecordKey key)
    {
        using var turn = _pool.TakeTurn();

        // Of a larger row, this is its beginning.
        using (var command = Command("SELECT octet_length(content), substring(content, 1, $5) FROM starling_row" + Where, key).Bind(piece))
        {
            using var reader = command.ExecuteReader();
            if (!reader.Read())
                return null;
            var length = reader.GetInt32(0);
            using var content = reader.GetStream(1);
            if (content.Length == length && !StartsPieces(content))
                return RecordFormat.Parse(key, content.Length, content.ReadExactly);
        }

        return _large.Read(key);
    }

    public IReadOnlyList<int> Rounds(string experiment, Table table, int owner = 0)
    {
        using var turn = _pool.TakeTurn();
        using var command = Command(
            "SELECT round FROM starling_row WHERE experiment = $1 AND kind = $2 AND owner = $3 AND round >= $4 ORDER BY round",
            new(experiment, table, owner));
        return [.. command.ReadColumn<int>()];
    }

    public int FindLastCommit(string experiment)
    {
        using var turn = _pool.TakeTurn();
        using var command = Command(
            "SELECT max(round) FROM starling_row WHERE experiment = $1 AND kind = $2 AND owner = $3 AND round >= $4",
            new(experiment, Table.Commit));
        return command.ExecuteScalar() as int? ?? 0;
    }

    public void Delete(RecordKey key)
    {
        using var turn = _pool.TakeTurn();
        using var command = Command($"WITH pieces AS (DELETE FROM starling_piece{Where}) DELETE FROM starling_row{Where}", key);
        command.ExecuteNonQuery();
    }

    public void DeleteAll(string experiment, Table table)
    {
        using var turn = _pool.TakeTurn();

        // Pieces go first, because only the rows show what is left to delete after a crash.
        DeleteInBatches("starling_piece", experiment, table);
        DeleteInBatches("starling_row", experiment, table);
    }

    public IReadOnlyList<Table> Tables(string experiment)
    {
        using var turn = _pool.TakeTurn();
        using var command = source.CreateCommand("SELECT DISTINCT kind FROM starling_row WHERE experiment = $1 ORDER BY kind");
        return [.. command.Bind(ExperimentId.Require(experiment)).ReadColumn<short>().Select(kind => (Table)kind)];
    }

    public IEnumerable<byte[]> ReadPrefixes(string experiment, Table table, int length)
    {
        using var turn = _pool.TakeTurn();
        using var command = source.CreateCommand("SELECT substring(content, 1, $3) FROM starling_row" + WhereTable);
        foreach (var prefix in command.BindTable(experiment, table).Bind(length).ReadColumn<byte[]>())
            yield return prefix;
    }

    public IReadOnlyList<string> Experiments(Table table)
    {
        using var turn = _pool.TakeTurn();
        using var command = source.CreateCommand("SELECT experiment FROM starling_row WHERE kind = $1 ORDER BY experiment COLLATE \"C\"");
        return [.. command.Bind((short)table).ReadColumn<string>()];
    }

    /// <summary>The whole content of a row.</summary>
    internal static byte[] Content(ReadOnlySpan<byte> value) => [.. RecordFormat.Head(value), .. value];

    /// <summary>A statement about a row, whose key is parameters 1 to 4.</summary>
    internal static NpgsqlCommand Command(NpgsqlConnection connection, string sql, RecordKey key) =>
        new NpgsqlCommand(sql, connection).BindKey(key);

    // The last two parameters are a record's head and its value. The value is sent from where it is, because it may be very large.
    private static unsafe int ExecuteWithValue(NpgsqlCommand command, ReadOnlySpan<byte> value)
    {
        command.Parameters.Add(Parameter(RecordFormat.Head(value)));
        LargeRecords.Allow(command, value.Length);
        fixed (byte* start = value)
        {
            using Stream stream = value.IsEmpty ? new MemoryStream() : new UnmanagedMemoryStream(start, value.Length);
            command.Parameters.Add(new NpgsqlParameter<Stream> { TypedValue = stream, NpgsqlDbType = NpgsqlDbType.Bytea });
            return command.ExecuteNonQuery();
        }
    }

    private static bool InsertAll(NpgsqlConnection connection, RecordKey first, byte[][] records)
    {
        using var command = Command(connection, InsertMany, first).Bind(records);
        return command.ExecuteNonQuery() == records.Length;
    }

    private static bool StartsPieces(Stream content)
    {
        var head = new byte[RecordFormat.HeadBytes];
        var length = content.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        content.Position = 0;
        return RecordFormat.IsInPieces(head.AsSpan(0, length));
    }

    private static NpgsqlParameter Parameter(byte[] content) => new() { Value = content, NpgsqlDbType = NpgsqlDbType.Bytea };

    private NpgsqlCommand Command(string sql, RecordKey key) => source.CreateCommand(sql).BindKey(key);

    private void DeleteInBatches(string relation, string experiment, Table table)
    {
        var sql = $"""
            WITH sized AS (SELECT ctid AS place, octet_length(content) AS bytes FROM {relation}{WhereTable} LIMIT {MaxBatchRows}),
            summed AS (SELECT place, sum(bytes) OVER (ORDER BY place) - bytes AS earlier FROM sized),
            deleted AS (DELETE FROM {relation}{WhereTable} AND ctid = ANY(ARRAY(SELECT place FROM summed WHERE earlier < {MaxBatchBytes})))
            SELECT count(*) FROM sized
            """;
        long found;
        do
        {
            using var command = source.CreateCommand(sql).BindTable(experiment, table);
            LargeRecords.Allow(command, LargeRecords.MostInRow);
            found = (long)command.ExecuteScalar()!;
        }
        while (found > 0);
    }
}
