namespace Starling.Server.Grains;

/// <summary>
/// The base class of client and node grains. It handles the latest request, either locally or through the stream of an external client.
/// </summary>
internal abstract class ParticipantGrain(SiloResources silo, IGrainFactory grains) : Grain, IParticipantGrain
{
    // How often the block has asked since the result was sent; null while there is none.
    private int? _asked;

    protected SiloResources Silo { get; } = silo;

    protected RemoteEnd Remote { get; } = new(grains, silo.Delivery, silo.Time);

    protected ClientOrder? Order { get; private set; }

    public virtual async Task Begin(ClientOrder order)
    {
        await Silo.Parcels.Open(order.Message?.Payloads ?? []);
        (Order, _asked) = (order, null);
        _ = Work(order);
    }

    public Task Drop(RoundAddress at)
    {
        Order = Order?.At == at ? null : Order;
        return Task.CompletedTask;
    }

    // The first question may overtake the result. At the second, a second later, the result is lost, as one-way messages to a silo that
    // has died are, and must be made again.
    public virtual Task<bool> IsAt(RoundAddress round) => Task.FromResult(Order?.At == round && !(_asked++ > 0));

    public Task<AwaitedClient?> Awaited() => Task.FromResult(Order is { Who.Client: var client } ? Remote.Awaited(client) : null);

    public Task Attach(StreamAddress stream) => Remote.Attach(stream);

    public Task Detach(StreamAddress stream)
    {
        Remote.Detach(stream);
        return Task.CompletedTask;
    }

    public Task Return(RemoteReply reply)
    {
        Remote.Return(reply);
        return Task.CompletedTask;
    }

    public async Task<PhaseProgress> Exchange(int client, RemoteOrder order) => new(await Remote.Poll(order), Remote.Awaited(client));

    public Task Heard(RoundAddress at, double mostSeconds)
    {
        Remote.Heard(at, mostSeconds);
        return Task.CompletedTask;
    }

    protected abstract Task<ClientResult> Do(ClientOrder order);

    private async Task Work(ClientOrder order)
    {
        ClientResult result;
        try
        {
            result = await Do(order);
        }
        catch (Exception e)
        {
            result = ClientResult.Of(order, WorkFailure.Of(e));
        }

        if (!ReferenceEquals(Order, order))
            return;

        // Release the broadcast until the next order. Where the aggregator itself waits, a result that is lost is made again at once.
        _asked = 0;
        Order = order.Block == ClientOrder.Scheduled ? null : order with { Message = null };
        await (order.Block == ClientOrder.Scheduled
            ? GrainFactory.GetGrain<IAggregatorGrain>(order.At.Experiment).Finished(result)
            : GrainFactory.Block(order.At.Experiment, order.Block).Finished(result));
    }
}
