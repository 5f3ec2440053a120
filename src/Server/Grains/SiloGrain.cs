namespace Starling.Server.Grains;

[SiloPlacement]
[Reentrant]
internal sealed class SiloGrain(Transfers transfers) : Grain, ISiloGrain
{
    public async Task Begin(SiloRequest order)
    {
        await transfers.Open(order.Message?.Payloads ?? []);
        await Task.WhenAll(order.Blocks.Select(block =>
            GrainFactory.Block(block.At, block.Block).Begin(block with { Message = order.Message })));
    }

    public async Task Dispatch(SiloDispatch dispatch)
    {
        await transfers.Open(dispatch.Message.Payloads);
        await Task.WhenAll(dispatch.Clients.Select(order =>
            GrainFactory.Participant(order.At, order.Who.Client, isNode: false)
                .Begin(order with { Message = dispatch.Message })));
    }

    public async Task<int[]> AtWork(ClientAddress[] clients)
    {
        var isThere = await Task.WhenAll(clients.Select(client =>
            GrainFactory.Participant(client.At, client.Client, isNode: false).IsAt(client.At)));
        return [.. clients.Where((_, i) => isThere[i]).Select(client => client.Client)];
    }
}
