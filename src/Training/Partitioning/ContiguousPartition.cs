namespace Starling.Training.Partitioning;

/// <summary>Of n samples, client i of N gets those from ⌊i·n/N⌋ on.</summary>
internal static class ContiguousPartition
{
    public static Kind<ClientPartition, Pool> Kind { get; } =
        new("contiguous", "Equal-sized clients, each with a contiguous range of samples in file order.", [], (_, pool) => Deal(pool));

    private static ClientPartition Deal(Pool pool)
    {
        var owners = new int[pool.Samples];
        for (var client = 0; client < pool.Clients; client++)
            owners.AsSpan(First(client)..First(client + 1)).Fill(client);
        return pool.Deal(owners);

        int First(long client) => (int)(client * pool.Samples / pool.Clients);
    }
}
