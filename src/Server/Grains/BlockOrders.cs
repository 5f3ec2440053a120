namespace Starling.Server.Grains;

/// <summary>
/// Sends the requests of an open round to its blocks, and resends them to lost blocks. Use it only within the aggregator's turns.
/// </summary>
internal sealed class BlockOrders(IGrainFactory grains, SiloResources silo, OpenRound open)
{
    /// <summary>Sends the broadcast once to each silo, together with the requests for that silo's blocks.</summary>
    public Task Send(IEnumerable<BlockOrder> orders)
    {
        var silos = silo.Cluster.Silos;
        return Task.WhenAll(orders.GroupBy(order => Rendezvous.SiloOf(open.At.Experiment, order.Block, silos))
            .Select(blocks => silo.Delivery.UntilOverdue(
                grains.GetGrain<ISiloGrain>(blocks.Key).Begin(new(open.Message, [.. blocks])),
                open.At, $"silo {blocks.Key}", open.Message?.Payloads)));
    }

    /// <summary>Resends the requests of blocks whose activation or silo was lost.</summary>
    /// <param name="isOpen">Returns whether the round is still open.</param>
    public async Task SendLost(Func<bool> isOpen)
    {
        foreach (var order in open.Missing)
        {
            if (!await GrainOf(order).IsAt(open.At) && isOpen())
                await Send([order]);
        }
    }

    /// <summary>The external clients that have not replied.</summary>
    public async Task<AwaitedClient[]> Awaited() =>
        [.. (await Task.WhenAll(open.Missing.Select(order => GrainOf(order).Awaited()))).SelectMany(clients => clients)];

    private IBlockGrain GrainOf(BlockOrder order) => grains.Block(open.At.Experiment, order.Block);
}
