namespace Starling.Server.External;

/// <summary>The answer that an idle client gets every few seconds. It is not logged or counted as a rejection.</summary>
internal sealed class NoExperimentException(bool isFollower) : RpcException(
    new(StatusCode.NotFound, isFollower ? "No experiment is waiting for this client." : "No experiment is waiting for clients."));
