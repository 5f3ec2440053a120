namespace Starling.Training.Partitioning;

/// <summary>
/// A random order, cut into parts whose sizes are proportional to exp(σ z_i), z_i standard normal, above one sample that every client gets.
/// </summary>
internal static class QuantitySkewPartition
{
    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "quantity-skew",
        "Quantity skew: client sizes are log-normal, and classes are distributed as in the whole dataset.",
        [Option.NonNegative("sigma", null, "Standard deviation of the log sizes.")],
        (o, pool) => pool.Deal(Owners(pool, o.Number("sigma"))));

    private static int[] Owners(Pool pool, double sigma)
    {
        var random = pool.Key.Stream(Purpose.Partition);
        var sizes = Shares.CutLogNormal(pool.Clients, pool.Samples, sigma, random);
        return IidPartition.Deal(random.NextPermutation(pool.Samples), sizes);
    }
}
