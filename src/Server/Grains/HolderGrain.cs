namespace Starling.Server.Grains;

[SiloPlacement]
[Reentrant]
internal sealed class HolderGrain(SiloResources silo) : Grain, IHolderGrain
{
    public Task<Payload> ReadState(string experiment, Participant who) =>
        Task.Run(() => new Payload(FindStates(experiment, who).CopyEncoded(who)));

    public Task<Payload> ReadMessage(NeighbourMessage message) => Task.Run(() =>
    {
        foreach (var experiment in silo.Experiments.FindLoaded(message.At.Experiment))
        {
            if (experiment.Messages.TakeCopy(message) is { } content)
                return new Payload(content);
        }

        throw new OrleansException($"A message of node {message.From} was lost; the round will restart.");
    });

    public Task StoreStates(string experiment, Participant[] states) => Task.Run(() =>
    {
        foreach (var who in states)
            FindStates(experiment, who).StoreHeld(who);
    });

    // Each device has its own states.
    private ClientStates FindStates(string experiment, Participant who) =>
        Array.Find(silo.Experiments.FindLoaded(experiment), loaded => loaded.States.Holds(who))?.States ?? throw ClientStates.Lost(who);
}
