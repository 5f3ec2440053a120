namespace Starling.Server.Storage.Postgres;

/// <summary>Statements about all records of an experiment, or of one of its tables.</summary>
internal static class BulkRecords
{
    private const string Where = "WHERE experiment = $1 AND kind = $2";

    // One statement that deletes many gigabytes would time out on every attempt.
    private const int MaxBatchRows = 5000;
    private const int MaxBatchBytes = 128 << 20;

    public static IReadOnlyList<Table> ListTables(NpgsqlDataSource source, string experiment)
    {
        using var command = source.CreateCommand("SELECT DISTINCT kind FROM starling_row WHERE experiment = $1 ORDER BY kind");
        command.Parameters.Add(new() { Value = ExperimentId.Require(experiment) });
        return [.. ReadColumn<short>(command).Select(kind => (Table)kind)];
    }

    /// <summary>Runs a query, and returns its first column.</summary>
    public static IEnumerable<T> ReadColumn<T>(NpgsqlCommand command)
    {
        using var reader = command.ExecuteReader();
        while (reader.Read())
            yield return reader.GetFieldValue<T>(0);
    }

    public static IEnumerable<byte[]> ReadPrefixes(NpgsqlDataSource source, string experiment, Table table, int length)
    {
        using var command = CreateCommand(source, $"SELECT substring(content, 1, $3) FROM starling_row {Where}", experiment, table);
        command.Parameters.Add(new() { Value = length });
        foreach (var prefix in ReadColumn<byte[]>(command))
            yield return prefix;
    }

    public static void DeleteAll(NpgsqlDataSource source, string experiment, Table table)
    {
        // Pieces go first, because only the rows show what is left to delete after a crash.
        DeleteInBatches(source, "starling_piece", experiment, table);
        DeleteInBatches(source, "starling_row", experiment, table);
    }

    private static void DeleteInBatches(NpgsqlDataSource source, string relation, string experiment, Table table)
    {
        var sql = $"""
            WITH sized AS (SELECT ctid AS place, octet_length(content) AS bytes FROM {relation} {Where} LIMIT {MaxBatchRows}),
            summed AS (SELECT place, sum(bytes) OVER (ORDER BY place) - bytes AS earlier FROM sized),
            deleted AS (DELETE FROM {relation} {Where} AND ctid = ANY(ARRAY(SELECT place FROM summed WHERE earlier < {MaxBatchBytes})))
            SELECT count(*) FROM sized
            """;
        long found;
        do
        {
            using var command = CreateCommand(source, sql, experiment, table);
            LargeRecords.Allow(command, LargeRecords.MostInRow);
            found = (long)command.ExecuteScalar()!;
        }
        while (found > 0);
    }

    private static NpgsqlCommand CreateCommand(NpgsqlDataSource source, string sql, string experiment, Table table)
    {
        var command = source.CreateCommand(sql);
        command.Parameters.Add(new() { Value = ExperimentId.Require(experiment) });
        command.Parameters.Add(new() { Value = (short)table });
        return command;
    }
}
