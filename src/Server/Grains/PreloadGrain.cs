namespace Starling.Server.Grains;

[SiloPlacement]
[Reentrant]
internal sealed class PreloadGrain(SiloResources silo) : Grain, IPreloadGrain, ICapacityGrain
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

/// <summary>Loads an experiment's data and model on a silo before the first request arrives. The grain key is the silo's address.</summary>
[Alias("starling.IPreloadGrain")]
internal interface IPreloadGrain : IGrainWithStringKey
{
    [Alias("Load")]
    [OneWay]
    Task Load(string experiment);
}
