namespace Starling.Training.Partitioning;

/// <summary>
/// A random order, cut into parts whose sizes are proportional to shares from Dir(α). When a client gets too few samples all shares are
/// drawn again, at most <see cref="Draws"/> times in total; if the last draw still leaves some short, they get the minimum, and the others
/// give it in proportion to what they have above it.
/// </summary>
/// <remarks>
/// Source: the quantity skew of Li, Diao, Chen, He, "Federated learning on non-IID data silos: an experimental study", ICDE 2022, where α
/// is called β. The authors' code (<c>iid-diff-quantity</c>) draws until every client has 10 samples, however long that takes.
/// </remarks>
internal static class QuantityDirichletPartition
{
    private const int Draws = 10;

    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "quantity-dirichlet",
        "Quantity skew: client sizes are drawn from Dir(alpha), and classes are distributed as in the whole dataset.",
        [
            Option.Positive("alpha", null, "Concentration: small values give most samples to a few clients."),
            Option.Count("min_samples", 10, "Minimum number of samples per client."),
        ],
        (o, pool) => pool.Deal(Owners(pool, o.Number("alpha"), o.Integer("min_samples"))));

    private static int[] Owners(Pool pool, double alpha, int minSamples)
    {
        pool.RequireMinimum(minSamples);
        var random = pool.Key.Stream(Purpose.Partition);
        var shares = random.NextDirichlet(alpha, pool.Clients);
        for (var draw = 1; draw < Draws && shares.Min() * pool.Samples < minSamples; draw++)
            shares = random.NextDirichlet(alpha, pool.Clients);
        var above = Array.ConvertAll(shares, share => Math.Max(0, (share * pool.Samples) - minSamples));
        var sizes = Shares.Cut(above, pool.Samples - (pool.Clients * minSamples));
        return IidPartition.Deal(random.NextPermutation(pool.Samples), Array.ConvertAll(sizes, size => size + minSamples));
    }
}
