namespace Starling.Server.Placement;

/// <summary>Starts the waiting experiments in order of submission, and gives each its silos. The grain key is 0.</summary>
[Alias("starling.IQueueGrain")]
internal interface IQueueGrain : IGrainWithIntegerKey
{
    /// <summary>Returns whether a queued experiment may start.</summary>
    [Alias("MayBegin")]
    Task<bool> MayBegin(string experiment);

    /// <summary>Describes what a queued experiment is waiting for. Empty if it is not waiting.</summary>
    [Alias("Waiting")]
    Task<string> Waiting(string experiment);

    /// <summary>Returns the silos that an experiment should use from its next commit on, or null if it uses all of them.</summary>
    /// <param name="inUse">The addresses of the silos that it uses now. Its memory counts there until a later call omits them.</param>
    [Alias("Place")]
    Task<SiloSet?> Place(string experiment, string[] inUse);

    /// <summary>Keeps an experiment away from a silo that cannot load it. Returns false if no other silo is left to try.</summary>
    [Alias("Exclude")]
    Task<bool> Exclude(string experiment, string address);

    /// <summary>Returns how many experiments run at a time if they fit in memory.</summary>
    [Alias("CountPlaces")]
    Task<int> CountPlaces();
}

/// <summary>Manages the experiments in a silo's memory. The grain key is the silo's address.</summary>
[Alias("starling.IPreloadGrain")]
internal interface IPreloadGrain : IGrainWithStringKey
{
    /// <summary>Loads an experiment's data and model before the first request arrives.</summary>
    [Alias("Load")]
    [OneWay]
    Task Load(string experiment);

    [Alias("DescribeCapacity")]
    Task<SiloCapacity> DescribeCapacity();

    /// <summary>Frees the memory of an experiment that continues on other silos.</summary>
    [Alias("Unload")]
    [OneWay]
    Task Unload(string experiment);
}

/// <summary>The silos of an experiment. There are none while it waits for memory.</summary>
/// <param name="Addresses">The first is its home silo, which has its aggregator.</param>
/// <param name="Names">Their names for users.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SiloSet")]
internal sealed record SiloSet([property: Id(0)] string[] Addresses, [property: Id(1)] string[] Names);

/// <summary>What the queue knows about a silo.</summary>
/// <param name="Threads">The number of clients that it trains at a time.</param>
/// <param name="Memory">The bytes that it may use.</param>
/// <param name="Loaded">The experiments that were in its memory when it was asked.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.SiloCapacity")]
internal sealed record SiloCapacity(
    [property: Id(0)] string Address,
    [property: Id(1)] string Name,
    [property: Id(2)] int Threads,
    [property: Id(3)] long Memory,
    [property: Id(4)] ServedCode Code,
    [property: Id(5)] string[] Loaded)
{
    // A silo with few cores still runs a short experiment beside long ones.
    private const int MinPlaces = 4;

    /// <summary>The number of experiments that it runs at a time.</summary>
    public int Places => Math.Max(MinPlaces, Threads);
}
