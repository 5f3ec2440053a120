namespace Starling.Training.Partitioning;

/// <summary>
/// Every client draws its samples from all of them, without replacement among its own; several clients may hold the same sample.
/// Nothing is kept per client: a client's samples are drawn again whenever they are needed, so that a million clients cost no memory.
/// </summary>
internal static class DrawnPartition
{
    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "pool",
        "Each client draws its samples from the whole training set. This supports any number of clients and uses no memory per client.",
        [Option.Count("samples", null, "Number of samples per client.")],
        (o, pool) => o.Integer("samples") is var each && each <= pool.Samples
            ? ClientPartition.Drawn(pool.Samples, pool.Given, each, pool.Key)
            : throw new InputException(
                $"data.partition.samples: a client cannot draw {each} of {pool.Samples} training samples; use an integer from 1 to "
                + $"{pool.Samples}."))
    { Traits = [Trait.SharedSamples.Provided] };
}
