namespace Starling.Training.Partitioning;

/// <summary>
/// As <see cref="IidPartition"/>, with Gaussian noise of standard deviation σ·i/(clients − 1) on the training features of client i, sample
/// by sample in file order.
/// </summary>
/// <remarks>
/// Source: the noise-based feature imbalance of Li, Diao, Chen, He, "Federated learning on non-IID data silos: an experimental study", ICDE
/// 2022, as in the authors' code; the paper has σ·i/clients, and calls it a variance.
/// </remarks>
internal static class FeatureNoisePartition
{
    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "feature-noise",
        "Feature skew with equal-sized clients: client i gets Gaussian noise with standard deviation sigma*i/(clients-1).",
        [Option.NonNegative("sigma", null, "Standard deviation of the last client's noise.")],
        (o, pool) =>
        {
            var partition = pool.Deal(IidPartition.Owners(pool));
            return partition.Changing(samples => Add(samples, partition, o.Number("sigma"), pool.Key));
        })
    { Traits = [Trait.ContinuousFeatures.Needed.WithRemedy("use iid or contiguous")] };

    private static Dataset Add(Dataset clean, ClientPartition partition, double sigma, RandomKey key)
    {
        var width = clean.Features;
        var values = new float[(long)clean.Count * width];
        Parallel.For(0, partition.Clients, client =>
        {
            var deviation = partition.Clients > 1 ? sigma * client / (partition.Clients - 1) : 0;
            var random = key.ForClient(client).Stream(Purpose.FeatureNoise);
            foreach (ref readonly var sample in partition.Samples(client).Span)
            {
                var row = values.AsSpan(sample * width, width);
                clean.Gather(new ReadOnlySpan<int>(in sample), row);
                for (var i = 0; i < row.Length; i++)
                    row[i] = (float)(row[i] + (deviation * random.NextNormal()));
            }
        });
        return clean.WithFeatures(values);
    }
}
