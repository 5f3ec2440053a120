namespace Starling.Server.Grains;

[SiloPlacement]
[Reentrant]
internal sealed class PreloadGrain(SiloResources silo) : Grain, IPreloadGrain
{
    // Whoever needs the experiment loads it again, and reports why that fails.
    public Task Load(string experiment)
    {
        silo.LoadAsync(experiment).AsTask().Ignore();
        return Task.CompletedTask;
    }

    public Task Unload(string experiment) => Task.Run(() => silo.Experiments.Forget(experiment));

    public Task<SiloCapacity> DescribeCapacity() => Task.FromResult(silo.DescribeCapacity());
}
