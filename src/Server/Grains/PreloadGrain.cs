namespace Starling.Server.Grains;

[SiloPlacement]
[Reentrant]
internal sealed class PreloadGrain(SiloResources silo) : Grain, IPreloadGrain
{
    /// <summary>
    /// Asks all silos to load an experiment that is starting, so that the first round does not have to wait for each of them.
    /// </summary>
    public static void OnAll(IGrainFactory grains, ClusterView cluster, string experiment)
    {
        if (cluster.Silos is not { Length: > 1 } silos || !cluster.AllKnow(typeof(IPreloadGrain)))
            return;
        foreach (var address in silos)
            grains.GetGrain<IPreloadGrain>(address).Load(experiment).Ignore();
    }

    // Whoever needs the experiment loads it again, and reports why that fails.
    public Task Load(string experiment)
    {
        silo.LoadAsync(experiment).AsTask().Ignore();
        return Task.CompletedTask;
    }
}

/// <summary>Loads an experiment's data and model on a silo before the first request arrives. The grain key is the silo's address.</summary>
[Alias("starling.IPreloadGrain")]
internal interface IPreloadGrain : IGrainWithStringKey
{
    [Alias("Load")]
    [OneWay]
    Task Load(string experiment);
}
