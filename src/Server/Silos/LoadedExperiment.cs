using Starling.Experiments.Setup.Data;

namespace Starling.Server.Silos;

/// <summary>An experiment in this silo's memory.</summary>
/// <param name="spillFolder">The directory in which states that do not fit in memory take disk space.</param>
/// <param name="stopping">Cancelled when the silo stops.</param>
internal sealed class LoadedExperiment(string id, RunSetup setup, ExperimentStore store, string spillFolder, CancellationToken stopping)
{
    private const long LargeBytes = 4 << 20;

    private readonly CancellationTokenSource _unloaded = CancellationTokenSource.CreateLinkedTokenSource(stopping);

    /// <summary>Cancelled when the experiment is no longer active, or the silo stops. Work on it should end then.</summary>
    public CancellationToken Unloaded => _unloaded.Token;

    /// <summary>Holds its client states, its large gossip messages, and a server state that waits for its commit.</summary>
    public StateCache Cache { get; } = new(setup, spillFolder) { SharedBudget = DeviceBudget.Find(setup) };

    /// <summary>Whether the aggregator can keep the models of all nodes in memory. If not, it reads each when it needs it.</summary>
    public bool KeepsNodeModels => Setup.Clients * Setup.Problem.ModelBytes <= MemoryEstimate.MaxWaitingBytes / 4;

    /// <summary>Whether the model has 4 MiB or more, so that waiting messages and sums go to files.</summary>
    public bool IsLarge => sizeof(float) * (long)Setup.Architecture.Layout.Dim >= LargeBytes;

    public string Id { get; } = id;

    public RunSetup Setup { get; } = setup;

    /// <inheritdoc cref="SiloReporter.MatchesSubmission"/>
    public bool MatchesSubmission { get; init; }

    public GossipPlans Gossip { get; } = new(setup);

    /// <summary>What external clients are welcomed with: the experiment without data and file names, and x₀.</summary>
    public Lazy<(string Configuration, IReadOnlyList<string> LaterKeys, BlobSource Initial)> Invitation { get; } = new(() => (
        ExternalConfiguration.Write(setup),
        ExternalConfiguration.LaterKeys(setup),
        new(setup.Start is { Storage: FlatStorage flat } ? flat.Bytes : Payload.From(setup.Start).Buffer.Memory)));

    /// <summary>The file of a translated module for external clients, or null for other models.</summary>
    public Lazy<BlobSource?> Graph { get; } = new(() => setup.Architecture.Graph?.Path is { } path ? new(File.ReadAllBytes(path)) : null);

    public ClientStates States => LazyInitializer.EnsureInitialized(ref field, () => new(Id, Setup.Runtime, Cache, store));

    public SiteRecords Sites => new(store.Records, Id);

    /// <summary>The statistics that sites must send before it can train, or null. It is loaded again once they are stored.</summary>
    public SiteStatistics? AwaitedStatistics { get; } = SiteStatistics.FindAwaited(setup.Experiment);

    /// <summary>The number of clients that fit in memory at a time.</summary>
    public int MaxThreads { get; } = MemoryEstimate.Of(setup).LimitThreads(int.MaxValue);

    /// <summary>The idle networks, if there is not enough memory for one per thread.</summary>
    public ConcurrentBag<ClientObjective> SharedObjectives { get; } = [];

    public HeldMessages Messages => LazyInitializer.EnsureInitialized(ref field, () => new(Cache));

    /// <summary>Whether the statistics that it lacks have been stored since it was loaded.</summary>
    public bool IsOutdated() => AwaitedStatistics is not null && Sites.FindStatistics() is not null;

    /// <summary>Stops the work on the experiment, and frees its cache. Stored states can still be read.</summary>
    public void Unload()
    {
        _unloaded.Cancel();
        Cache.Close();
    }
}
