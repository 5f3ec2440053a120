using System.Text.RegularExpressions;

namespace Starling.Server.Silos;

/// <summary>An experiment in this silo's memory.</summary>
internal sealed class LoadedExperiment(string id, RunSetup setup, ExperimentStore store)
{
    private const long LargeBytes = 4 << 20;

    /// <summary>Whether the model has 4 MiB or more, so that waiting messages and sums go to files.</summary>
    public bool IsLarge => sizeof(float) * (long)Setup.Architecture.Layout.Dim >= LargeBytes;

    public string Id { get; } = id;

    public RunSetup Setup { get; } = setup;

    public GossipPlans Gossip { get; } = new(setup);

    /// <summary>What external clients are welcomed with: the experiment without data and file names, and x₀.</summary>
    public Lazy<(string Configuration, IReadOnlyList<string> LaterKeys, BlobSource Initial)> Invitation { get; } = new(() => (
        ExternalConfiguration.Write(setup),
        ExternalConfiguration.LaterKeys(setup),
        new(setup.Start is { Storage: FlatStorage flat } ? flat.Bytes : Payload.From(setup.Start).Buffer.Memory)));

    public ClientStates States { get; } = new(id, setup.Runtime, store);
}
