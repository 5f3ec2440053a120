using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;

namespace Starling.Server.Tests.Grains;

/// <summary>What a silo sees of a cluster in which another one is of a version that lacks the interface of a grain.</summary>
internal sealed class EarlierSilo(IClusterManifestProvider real, string unknown) : IClusterManifestProvider
{
    public ClusterManifest Current => new(
        real.Current.Version,
        real.Current.Silos.Add(
            SiloAddress.New(new IPEndPoint(IPAddress.Loopback, 1), 1),
            new(LocalGrainManifest.Grains, LocalGrainManifest.Interfaces.Where(known => !IsUnknown(known.Key)).ToImmutableDictionary())));

    public IAsyncEnumerable<ClusterManifest> Updates => real.Updates;

    public GrainManifest LocalGrainManifest => real.LocalGrainManifest;

    public static void AddTo(ISiloBuilder silo) => AddTo(silo, nameof(IAssignmentGrain));

    public static void AddTo(ISiloBuilder silo, string unknown) => silo.Services.AddSingleton(provider =>
        ActivatorUtilities.CreateInstance<ClusterView>(provider, new EarlierSilo(provider.GetRequiredService<IClusterManifestProvider>(), unknown)));

    private bool IsUnknown(GrainInterfaceType type) => type.ToString()!.Contains(unknown, StringComparison.Ordinal);
}
