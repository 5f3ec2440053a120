using Orleans.Runtime.Placement;

namespace Starling.Server.Placement;

/// <summary>Places a grain on the silo whose address is the grain's key.</summary>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = false)]
internal sealed class SiloPlacementAttribute() : PlacementAttribute(new SiloPlacement());

[Serializable]
[GenerateSerializer]
internal sealed class SiloPlacement : PlacementStrategy;

internal sealed class SiloPlacementDirector : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        var wanted = target.GrainIdentity.Key.ToString();
        var silos = context.GetCompatibleSilos(target);
        var silo = Array.Find(silos, silo => silo.ToParsableString() == wanted);
        return Task.FromResult(silo ?? throw new OrleansException($"Silo {wanted} has left the cluster."));
    }
}
