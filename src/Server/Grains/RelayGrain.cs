namespace Starling.Server.Grains;

[SiloPlacement]
[Reentrant]
internal sealed class RelayGrain(SiloResources silo) : Grain, IRelayGrain
{
    public async Task Relay(NeighbourMessage message, int[] receivers)
    {
        await silo.Transfers.Open(message.Content);
        var shared = message with { LocalReaders = receivers.Length };
        await NodeDelivery.Send(GrainFactory, shared, receivers);
    }

    public Task SkipReader(NeighbourMessage message) => Task.Run(() =>
    {
        foreach (var experiment in silo.Experiments.FindLoaded(message.At.Experiment))
            experiment.Messages.SkipReader(message);
    });
}
