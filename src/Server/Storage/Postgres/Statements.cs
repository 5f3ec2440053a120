namespace Starling.Server.Storage.Postgres;

/// <summary>Binds the positional parameters of a statement, in order, and reads its results.</summary>
internal static class Statements
{
    public static NpgsqlCommand Bind(this NpgsqlCommand command, object value)
    {
        command.Parameters.Add(new() { Value = value });
        return command;
    }

    /// <summary>Binds two parameters: the experiment and the kind of its records.</summary>
    public static NpgsqlCommand BindTable(this NpgsqlCommand command, string experiment, Table table) =>
        command.Bind(ExperimentId.Require(experiment)).Bind((short)table);

    /// <summary>Binds four parameters: the experiment, the kind, the owner and the round.</summary>
    public static NpgsqlCommand BindKey(this NpgsqlCommand command, RecordKey key) =>
        command.BindTable(key.Experiment, key.Table).Bind(key.Owner).Bind(key.Round);

    /// <summary>Runs a query, and returns its first column.</summary>
    public static IEnumerable<T> ReadColumn<T>(this NpgsqlCommand command)
    {
        using var reader = command.ExecuteReader();
        while (reader.Read())
            yield return reader.GetFieldValue<T>(0);
    }
}
