namespace Starling.Server.Silos;

/// <summary>Fetches states and messages from the silos that hold them. The calls block, so make them outside a grain's turns.</summary>
internal sealed class Holders(IGrainFactory grains, Transfers transfers, ClusterView cluster)
{
    /// <summary>This silo's address.</summary>
    public string Here => cluster.Here;

    /// <exception cref="OrleansException">The silo is gone, or no longer has the state.</exception>
    public WireBuffer FetchState(string experiment, Participant who)
    {
        // Orleans would retry the call for seconds, and would do so for each client of the round.
        if (!cluster.Silos.Contains(who.Holder))
            throw ClientStates.Lost(who);
        return Fetch(grains.GetGrain<IHolderGrain>(who.Holder!).ReadState(experiment, who));
    }

    /// <exception cref="OrleansException">The silo is gone, or no longer has the message.</exception>
    public WireBuffer FetchMessage(NeighbourMessage message) => Fetch(grains.GetGrain<IHolderGrain>(message.Holder!).ReadMessage(message));

    /// <inheritdoc cref="IRelayGrain.SkipReader"/>
    public void SkipReader(NeighbourMessage message) => grains.GetGrain<IRelayGrain>(message.Holder!).SkipReader(message).Ignore();

    private WireBuffer Fetch(Task<Payload> call)
    {
        var content = call.GetAwaiter().GetResult();
        transfers.Open(content).GetAwaiter().GetResult();
        return content.Buffer;
    }
}
