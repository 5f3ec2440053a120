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
        var weights = new double[pool.Clients];
        for (var i = 0; i < weights.Length; i++)
            weights[i] = PortableMath.Exp(sigma * random.NextNormal());
        var sizes = Shares.Cut(weights, pool.Samples - pool.Clients);
        for (var i = 0; i < sizes.Length; i++)
            sizes[i]++;
        return IidPartition.Deal(random.NextPermutation(pool.Samples), sizes);
    }
}
