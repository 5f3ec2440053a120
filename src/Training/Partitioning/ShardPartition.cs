namespace Starling.Training.Partitioning;

/// <summary>Sorted by label (file order within a label), cut into clients × perClient shards of equal size up to one, dealt at
/// random (McMahan et al. 2017).</summary>
internal static class ShardPartition
{
    public static Kind<ClientPartition, Pool> Kind { get; } = new(
        "shards",
        "Non-IID label skew: samples are sorted by label and split into shards, which are assigned to clients at random.",
        [Option.Count("per_client", 2, "Shards per client.")],
        (o, pool) => pool.Deal(Owners(pool, o.Integer("per_client"))))
    { Traits = [Trait.ClassLabels.Needed.WithRemedy("use a kind that ignores labels, such as iid")] };

    private static int[] Owners(Pool pool, int perClient)
    {
        var shards = (long)pool.Clients * perClient;
        if (shards > pool.Samples)
        {
            throw new InputException(
                $"data.partition: {pool.Clients} clients × {perClient} shards need at least {shards} training samples, but there are "
                + $"{pool.Samples}; reduce clients or per_client.");
        }

        var sorted = pool.ByClass("shards").SelectMany(group => group).ToArray();
        var deal = pool.Key.Stream(Purpose.Partition).NextPermutation((int)shards);
        var owners = new int[pool.Samples];
        for (var i = 0; i < deal.Length; i++)
        {
            var (begin, end) = (deal[i] * (long)pool.Samples / shards, (deal[i] + 1L) * pool.Samples / shards);
            for (var at = begin; at < end; at++)
                owners[sorted[at]] = i / perClient;
        }

        return owners;
    }
}
