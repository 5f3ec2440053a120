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

    protected ClientRequest? Request { get; private set; }

    public virtual async Task Begin(ClientRequest order)
    {
        await Silo.Transfers.Open(order.Message?.Payloads ?? []);
        (Request, _asked) = (order, null);
        _ = Work(order);
    }

    public Task Drop(RoundAddress at)
    {
        Request = Request?.At == at ? null : Request;
        return Task.CompletedTask;
    }

    // The first question may overtake the result. At the second, a second later, the result is lost, as one-way messages to a silo that
    // has died are, and must be made again.
    public virtual Task<bool> IsAt(RoundAddress round) => Task.FromResult(Request?.At == round && !(_asked++ > 0));

    public Task<AwaitedClient?> Awaited() => Task.FromResult(Request is { Who.Client: var client } ? Remote.Awaited(client) : null);

    public Task Attach(StreamAddress stream) => Remote.Attach(stream);

    public Task<bool> IsConnected() => Task.FromResult(Remote.IsConnected);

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

    public async Task<PhaseProgress> Exchange(int client, RemoteRequest order) => new(await Remote.Poll(order), Remote.Awaited(client));

    public Task Heard(RoundAddress at, double mostSeconds)
    {
        Remote.Heard(at, mostSeconds);
        return Task.CompletedTask;
    }

    protected abstract Task<ClientResult> Do(ClientRequest order);

    private async Task Work(ClientRequest order)
    {
        ClientResult result;
        try
        {
            result = await Do(order);
        }
        catch (Exception e)
        {
            result = ClientResult.Failed(order, Silo.DescribeFailure(e));
        }

        if (!ReferenceEquals(Request, order))
            return;

        // Release the broadcast until the next order. Where the aggregator itself waits, a result that is lost is made again at once.
        _asked = 0;
        Request = order.Block == ClientRequest.Scheduled ? null : order with { Message = null };
        await (order.Block == ClientRequest.Scheduled
            ? GrainFactory.GetGrain<IAggregatorGrain>(order.At.Experiment).Finished(result)
            : GrainFactory.Block(order.At, order.Block).Finished(result));
    }
}
