namespace Starling.Training.Partitioning;

/// <summary>As a column of the data file says, which the source reads: rows with the same cell belong to the same client.</summary>
internal static class ColumnPartition
{
    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "column",
        "Partitions by a column of the data file (source csv or parquet): rows with the same value belong to one client.",
        [new("column", OptionKind.Text, "Name of the column. It is not used as a feature.") { Default = "client" }],
        (o, pool) => Deal(o.Text("column"), pool))
    {
        Traits = [Trait.Columns.Needed],
        Validate = v => v.Declare(v.Lists(Trait.Columns, ClaimKind.Provides) ? [Trait.ClientCount.Provided] : []),
    };

    private static ClientPartition Deal(string column, Pool pool)
    {
        if (pool.Owners is not { } owners)
            throw new InputException("data.partition.kind: column requires source csv or parquet; use another partition, such as file.");
        return pool.Wanted is { } wanted && wanted != pool.Named
            ? throw new InputException(
                $"data.clients: column '{column}' of {pool.File} contains {pool.Named} clients, not {wanted}; remove the key.")
            : ClientPartition.FromOwners(owners, pool.Named);
    }
}
