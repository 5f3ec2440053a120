namespace Starling.Server.Storage.Postgres;

/// <summary>Reads the membership table, in which each silo's name ends with its build.</summary>
internal static class SiloTable
{
    // Status 6 is dead. A silo that was killed keeps its status, but stops updating its row, which a live one does every few seconds.
    private const string OtherBuilds = """
        SELECT string_agg(address || ':' || port, ', ' ORDER BY address, port) FROM starling_silo
        WHERE status <> 6 AND alive_at > now() - interval '30 seconds' AND right(name, length($1)) <> $1
        """;

    public static string NameSuffix { get; } = $" {BuildIdentity.FullVersion}";

    /// <summary>Returns the addresses of the live silos of other builds, or null if there are none.</summary>
    /// <remarks>All clusters of the database count, because they share its tables.</remarks>
    public static string? FindOtherBuilds(NpgsqlDataSource source)
    {
        using var command = source.CreateCommand(OtherBuilds).Bind(NameSuffix);
        try
        {
            return command.ExecuteScalar() as string;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UndefinedTable)
        {
            return null;
        }
    }
}
