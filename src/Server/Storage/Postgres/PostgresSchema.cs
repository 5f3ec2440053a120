using System.Text.RegularExpressions;

namespace Starling.Server.Storage.Postgres;

/// <summary>The database schema. Migrations are idempotent, and safe from several servers at once.</summary>
/// <remarks>
/// ALTER TABLE and CREATE INDEX IF NOT EXISTS lock their table even where they change nothing, and so deadlock with the silos that are
/// running. Scripts ask the catalogue first.
/// </remarks>
internal static partial class PostgresSchema
{
    // One advisory lock for all servers: its holder migrates, the others wait.
    private const long Lock = 0x5354_4152_4C49_4E47;

    // Longer than a statement's usual timeout: several servers may migrate in turn.
    private const int MaxSecondsToWait = 300;

    /// <summary>The scripts, in the order in which they are applied.</summary>
    public static IReadOnlyList<string> Scripts { get; } =
    [
        .. typeof(PostgresSchema).Assembly.GetManifestResourceNames()
            .Where(name => name.EndsWith(".sql", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
            .Select(typeof(PostgresSchema).Assembly.ReadText),
    ];

    /// <summary>Creates missing tables. A user who may not do so is accepted if all tables exist.</summary>
    /// <exception cref="NpgsqlException">The database cannot be reached, or does not let this user make tables.</exception>
    public static void Migrate(NpgsqlDataSource source)
    {
        try
        {
            Apply(source);
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            if (!HasAllTables(source))
                throw;
        }
    }

    private static bool HasAllTables(NpgsqlDataSource source)
    {
        string[] tables = [.. Scripts.SelectMany(script => CreatedTable().Matches(script)).Select(match => match.Groups[1].Value)];
        using var command = source.CreateCommand(
            "SELECT bool_and(coalesce(has_table_privilege(to_regclass(name), 'SELECT'), false)) FROM unnest($1) AS name").Bind(tables);
        return command.ExecuteScalar() is true;
    }

    [GeneratedRegex(@"CREATE TABLE IF NOT EXISTS (\w+)")]
    private static partial Regex CreatedTable();

    private static void Apply(NpgsqlDataSource source)
    {
        using var connection = source.OpenConnection();
        using var transaction = connection.BeginTransaction();
        using (var hold = new NpgsqlCommand("SELECT pg_advisory_xact_lock($1)", connection, transaction).Bind(Lock))
        {
            hold.CommandTimeout = MaxSecondsToWait;
            hold.ExecuteNonQuery();
        }

        foreach (var script in Scripts)
        {
            using var command = new NpgsqlCommand(script, connection, transaction);
            command.ExecuteNonQuery();
        }

        transaction.Commit();
    }
}
