namespace Starling.Server.Startup;

/// <summary>
/// Stops a silo that joins at the same moment as one of another build. <see cref="DatabaseStart"/> has waited for all others, but it cannot
/// see a silo that has no row yet.
/// </summary>
internal sealed class BuildGuard(string connection) : ILifecycleParticipant<ISiloLifecycle>
{
    public static string NameSilo(ClusterPlace place) => $"{place.Address}:{place.SiloPort}{SiloTable.NameSuffix}";

    // By this stage, the silo has written its own row, and is not active yet.
    public void Participate(ISiloLifecycle observer) => observer.Subscribe(
        nameof(BuildGuard), ServiceLifecycleStage.AfterRuntimeGrainServices + 1, cancellation => Task.Run(Check, cancellation));

    private void Check()
    {
        using var source = NpgsqlDataSource.Create(connection);
        if (SiloTable.FindOtherBuilds(source) is { } silos)
        {
            throw new StarlingException(
                $"--cluster: silos of another build have just started: {silos}. Stop all silos, and start them with one build.");
        }
    }
}
