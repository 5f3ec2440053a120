namespace Starling.Simulation.Tests.Extending;

/// <summary>Splits the training samples into equal contiguous parts, in file order.</summary>
public static class FileOrderPartition
{
    /// <summary>The catalogue entry: name, description and options.</summary>
    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "file-order",
        "Equal contiguous parts, in file order.",
        [],
        (o, pool) => pool.Deal([.. Enumerable.Range(0, pool.Samples).Select(s => (int)((long)s * pool.Clients / pool.Samples))]));
}
