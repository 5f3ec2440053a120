namespace Starling.Client.Remote;

/// <summary>The server that trains a study.</summary>
/// <param name="builds">Decides what happens if it has other C# code than this program.</param>
internal sealed class StudyServer(IStudyObserver observer, ServerConnection server, BuildCheck builds)
{
    /// <summary>Checks the server's code for each arm, before anything is submitted.</summary>
    public async Task<IRemoteRuns> ConnectAsync(PlannedArm[] arms, CancellationToken cancellation)
    {
        var places = await server.CountPlaces(cancellation);
        foreach (var arm in arms)
            await builds.CompareAsync(arm.Experiment, cancellation);
        return new RemoteRuns(observer, server, places) { Builds = builds };
    }
}
