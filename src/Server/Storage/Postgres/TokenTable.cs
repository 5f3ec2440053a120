using System.Data.Common;
using NpgsqlTypes;

namespace Starling.Server.Storage.Postgres;

/// <summary>
/// Tokens in a table of PostgreSQL, cached for a second. While the database is unavailable, the last list read remains valid.
/// <see cref="PostgresSchema"/> creates the table.
/// </summary>
internal sealed class TokenTable : ITokenList
{
    private static readonly TimeSpan _fresh = TimeSpan.FromSeconds(1);
    private readonly string _connection;
    private readonly TimeProvider _time;
    private readonly Lock _turn = new();
    private volatile Known _known;
    private Task _refreshing = Task.CompletedTask;
    private long _refreshStart;

    public TokenTable(string connection, TimeProvider time)
    {
        (_connection, _time) = (connection, time);
        _known = Fetch();
    }

    public IReadOnlyList<TokenRecord> Read() => Look().Valid;

    public void Add(TokenRecord record)
    {
        using var connection = Open();
        var sql = record.Name is null
            ? "INSERT INTO starling_token (id, role, client, sha256, created, expires) VALUES ($1, $2, $3, $4, $5, $6)"
            : "INSERT INTO starling_token (id, role, client, sha256, created, expires, name) VALUES ($1, $2, $3, $4, $5, $6, $7)";
        using var command = new NpgsqlCommand(sql, connection);
        Bind(command, record.Id, NpgsqlDbType.Text);
        Bind(command, $"{record.Role}".ToLowerInvariant(), NpgsqlDbType.Text);
        Bind(command, record.Client, NpgsqlDbType.Integer);
        Bind(command, record.Sha256, NpgsqlDbType.Text);
        Bind(command, record.Created, NpgsqlDbType.TimestampTz);
        Bind(command, record.Expires, NpgsqlDbType.TimestampTz);
        if (record.Name is not null)
            Bind(command, record.Name, NpgsqlDbType.Text);
        try
        {
            command.ExecuteNonQuery();
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UndefinedColumn)
        {
            throw new InputException(
                "--name: this database user may not add the column for names to starling_token; run the command as the table's owner.");
        }

        _known = Fetch();
    }

    public bool Remove(string id)
    {
        using var connection = Open();
        using var command = new NpgsqlCommand("UPDATE starling_token SET revoked = $2 WHERE id = $1 AND revoked IS NULL", connection);
        Bind(command, id, NpgsqlDbType.Text);
        Bind(command, _time.GetUtcNow(), NpgsqlDbType.TimestampTz);
        var isThere = command.ExecuteNonQuery() == 1;
        _known = Fetch();
        return isThere;
    }

    // An idle silo's cache may be hours old, so requests that arrive together all wait for the query, unless it seems to hang.
    public Task Refresh()
    {
        lock (_turn)
        {
            _ = StartRefresh();
            return _time.GetElapsedTime(_refreshStart) < _fresh ? _refreshing : Task.CompletedTask;
        }
    }

    // The query has its own thread, so it holds up neither the thread pool nor other callers while the database hangs.
    private Task StartRefresh()
    {
        lock (_turn)
        {
            if (_time.GetElapsedTime(_known.Since) < _fresh || !_refreshing.IsCompleted)
                return Task.CompletedTask;
            _refreshStart = _time.GetTimestamp();
            return _refreshing = Task.Factory.StartNew(TryFetch, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    private Known Look()
    {
        StartRefresh().GetAwaiter().GetResult();
        return _known;
    }

    private void TryFetch()
    {
        try
        {
            _known = Fetch();
        }
        catch (Exception e) when (e is DbException || StorageException.IsUnavailable(e))
        {
            _known = _known with { Since = _time.GetTimestamp() };
        }
    }

    private Known Fetch()
    {
        using var connection = Open();

        // The column for names can be missing if this user may not migrate the tables.
        using var command = new NpgsqlCommand(
            "SELECT id, role, client, sha256, created, expires, revoked, to_jsonb(token) ->> 'name' FROM starling_token AS token "
            + "ORDER BY created, id",
            connection);
        using var reader = command.ExecuteReader();
        var valid = new List<TokenRecord>();
        while (reader.Read())
        {
            // A token whose role is of a newer version is none here.
            if (reader.IsDBNull(6) && Enum.TryParse<Role>(reader.GetString(1), ignoreCase: true, out var role))
                valid.Add(Record(reader, role) with { Name = reader.IsDBNull(7) ? null : reader.GetString(7) });
        }

        return new(_time.GetTimestamp(), valid);
    }

    private static TokenRecord Record(NpgsqlDataReader reader, Role role) => new(
        reader.GetString(0), role, reader.IsDBNull(2) ? null : reader.GetInt32(2),
        reader.GetString(3), reader.GetFieldValue<DateTimeOffset>(4), reader.IsDBNull(5) ? null : reader.GetFieldValue<DateTimeOffset>(5));

    private static void Bind(NpgsqlCommand command, object? value, NpgsqlDbType type) =>
        command.Parameters.Add(new() { Value = value ?? DBNull.Value, NpgsqlDbType = type });

    private NpgsqlConnection Open()
    {
        var connection = new NpgsqlConnection(_connection);
        connection.Open();
        return connection;
    }

    private sealed record Known(long Since, IReadOnlyList<TokenRecord> Valid);
}
