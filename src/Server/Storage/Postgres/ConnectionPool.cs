using System.Diagnostics.CodeAnalysis;

namespace Starling.Server.Storage.Postgres;

/// <summary>
/// Bounds the connections that a silo uses for records. Callers wait here for their turn, because Npgsql's pool would give up within the
/// timeout for connecting, which a few large writes can exceed. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds no resource.")]
internal sealed class ConnectionPool(NpgsqlDataSource source)
{
    /// <summary>The size of the separate pool for the membership table.</summary>
    public const int MembershipSize = 3;

    // With that pool and one connection for tokens, a silo has at most 10, and PostgreSQL allows 100 by default.
    private const int DefaultSize = 6;
    private const string SizeKey = "Maximum Pool Size";

    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(1);

    // One connection stays free for the health check.
    private readonly SemaphoreSlim _turns = new(Math.Max(1, new NpgsqlConnectionStringBuilder(source.ConnectionString).MaxPoolSize - 1));

    /// <summary>Adds Starling's defaults for the pool to a connection string. The user's settings take precedence.</summary>
    public static string ApplyDefaults(string database)
    {
        var settings = new NpgsqlConnectionStringBuilder(database);
        if (!settings.ShouldSerialize(SizeKey))
            settings.MaxPoolSize = Math.Max(DefaultSize, settings.MinPoolSize);

        // No statement leaves state in its session, so resetting it would only double the number of statements.
        if (!settings.ShouldSerialize("No Reset On Close"))
            settings.NoResetOnClose = true;
        return settings.ConnectionString;
    }

    /// <summary>Waits until the caller may use one connection. Turns must not be nested.</summary>
    /// <exception cref="TimeoutException">None became free within a minute.</exception>
    public Turn TakeTurn() => _turns.Wait(_timeout)
        ? new(_turns)
        : throw new TimeoutException(
            $"No database connection became free within a minute; check the database, or raise '{SizeKey}' in its connection string.");

    public readonly struct Turn(SemaphoreSlim turns) : IDisposable
    {
        public void Dispose() => turns.Release();
    }
}
