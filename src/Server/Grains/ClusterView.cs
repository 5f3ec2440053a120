using Orleans.Metadata;

namespace Starling.Server.Grains;

/// <summary>The silos of the cluster, as this one knows them without asking anybody.</summary>
internal sealed class ClusterView(
    ILocalSiloDetails silo, IClusterMembershipService members, IClusterManifestProvider manifests, GrainInterfaceTypeResolver types)
{
    /// <summary>This silo's address.</summary>
    public string Here { get; } = silo.SiloAddress.ToParsableString();

    /// <summary>The addresses of the silos that work can be given to; at least one.</summary>
    /// <exception cref="OrleansException">The last silo is being stopped.</exception>
    public string[] Silos => Active.Select(silo => silo.ToParsableString()).ToArray() is { Length: > 0 } silos
        ? silos
        : throw new OrleansException("No silo of the cluster is active.");

    private IEnumerable<SiloAddress> Active =>
        members.CurrentSnapshot.Members.Values.Where(member => member.Status == SiloStatus.Active).Select(member => member.SiloAddress);

    /// <summary>Whether no silo is known to be of a version without a grain's interface.</summary>
    public bool AllKnow(Type grain)
    {
        var type = types.GetGrainInterfaceType(grain);
        return manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(type));
    }
}
