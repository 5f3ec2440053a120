namespace Starling.Server.Telemetry;

/// <summary>The server's log messages with their event ids.</summary>
internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Error, "Experiment {Experiment} is paused: {Reason}")]
    public static partial void ExperimentPaused(this ILogger log, string experiment, string reason);

    [LoggerMessage(2, LogLevel.Error, "Experiment {Experiment} failed: {Reason}")]
    public static partial void ExperimentGivenUp(this ILogger log, string experiment, string reason);

    [LoggerMessage(4, LogLevel.Error, "Experiment {Experiment}: a stored state is damaged; rerunning from round {Round}: {Reason}")]
    public static partial void StateDamaged(this ILogger log, string experiment, int round, string reason);

    [LoggerMessage(5, LogLevel.Error, "Storage is unavailable: {Reason}")]
    public static partial void StorageAway(this ILogger log, string reason);

    [LoggerMessage(6, LogLevel.Warning, "Experiment {Experiment}: its grain could not be called; retrying")]
    public static partial void TouchFailed(this ILogger log, Exception e, string experiment);

    [LoggerMessage(7, LogLevel.Warning, "Rejected ({Reason}): {Detail}")]
    public static partial void Rejected(this ILogger log, string reason, string detail);

    [LoggerMessage(8, LogLevel.Error, "{Request} failed")]
    public static partial void RequestFailed(this ILogger log, Exception e, string request);

    [LoggerMessage(9, LogLevel.Information, "Experiment {Experiment} was submitted: {Rounds} rounds")]
    public static partial void Submitted(this ILogger log, string experiment, int rounds);

    [LoggerMessage(10, LogLevel.Information,
        "Experiment {Experiment}: round {Round} is done: {Participants} participants, {Dropped} dropped, {Seconds} s")]
    public static partial void RoundDone(this ILogger log, string experiment, int round, int participants, int dropped, double seconds);

    [LoggerMessage(11, LogLevel.Warning, "Experiment {Experiment}: round {Round} dropped client {Client}: {Reason}")]
    public static partial void ClientDropped(this ILogger log, string experiment, int round, int client, string reason);

    [LoggerMessage(12, LogLevel.Warning, "--insecure: other machines can reach this server without {What}")]
    public static partial void Insecure(this ILogger log, string what);

    [LoggerMessage(14, LogLevel.Warning, "Waiting for the database, which is not responding yet: {Reason}")]
    public static partial void DatabaseAwaited(this ILogger log, string reason);

    [LoggerMessage(15, LogLevel.Information, "The database is available")]
    public static partial void DatabaseIsThere(this ILogger log);

    [LoggerMessage(
        16, LogLevel.Warning,
        "Waiting for other silos of the cluster that are not responding: {Silos}. Check that the silos can reach each other at these "
        + "addresses, and that all use the same certificate or --cluster-authority")]
    public static partial void SilosAwaited(this ILogger log, string silos);

    [LoggerMessage(77, LogLevel.Warning,
        "Waiting until these silos of another build have stopped: {Silos}. This silo has the build {Build}. Stop all silos before you "
        + "upgrade any")]
    public static partial void OtherBuildsAwaited(this ILogger log, string silos, string build);

    [LoggerMessage(78, LogLevel.Warning,
        "Your commands cannot sign in, because the owner's token cannot be written: {Reason} Create a token with `starling token create`")]
    public static partial void OwnerTokenUnwritten(this ILogger log, string reason);

    [LoggerMessage(17, LogLevel.Information, "This silo has joined the cluster")]
    public static partial void Joined(this ILogger log);

    [LoggerMessage(18, LogLevel.Warning,
        "{File}: the certificate chain is incomplete: the certificate of {Issuer} is neither in the file nor trusted by this machine. "
        + "Clients without it will not trust this server; append it to the file")]
    public static partial void ChainIsCut(this ILogger log, string file, string issuer);

    [LoggerMessage(19, LogLevel.Debug, "The server could not start")]
    public static partial void StartFailed(this ILogger log, Exception e);

    [LoggerMessage(20, LogLevel.Warning, "Experiment {Experiment}: this silo takes over the work of {Silo} in round {Round}: {Reason}")]
    public static partial void AssignmentTakenOver(this ILogger log, string experiment, int round, string silo, string reason);

    [LoggerMessage(76, LogLevel.Warning, "Experiment {Experiment}: this silo takes over the evaluation of {Silo}: {Reason}")]
    public static partial void EvaluationTakenOver(this ILogger log, string experiment, string silo, string reason);

    [LoggerMessage(21, LogLevel.Warning,
        "Experiment {Experiment}: a request of round {Round} to {Receiver} has no response after {Seconds:F0} s; it will be resent "
        + "if it was lost")]
    public static partial void OrderOverdue(this ILogger log, string experiment, int round, string receiver, double seconds);

    [LoggerMessage(13, LogLevel.Error, "Experiment {Experiment} is skipped: {Reason}")]
    public static partial void StatusDamaged(this ILogger log, string experiment, string reason);

    [LoggerMessage(31, LogLevel.Information, "Experiment {Experiment}: client {Client} has left: {Why}")]
    public static partial void ClientLeft(this ILogger log, string experiment, int client, string why);

    [LoggerMessage(71, LogLevel.Information, "Experiment {Experiment}: the stream of client {Client} has failed: {Why}")]
    public static partial void ClientStreamFailed(this ILogger log, string experiment, int client, string why);

    [LoggerMessage(32, LogLevel.Warning, "Experiment {Experiment}: the reply of client {Client} could not be forwarded; retrying")]
    public static partial void ReplyNotReturned(this ILogger log, Exception e, string experiment, int client);

    [LoggerMessage(34, LogLevel.Warning,
        "Experiment {Experiment}: round {Round} is retried: it has {Replies} of the {Needed} replies needed. {Reasons}")]
    public static partial void RoundHasTooFew(this ILogger log, string experiment, int round, int replies, int needed, string reasons);

    [LoggerMessage(35, LogLevel.Warning, "Experiment {Experiment}: the dashboard views of its last round could not be created")]
    public static partial void ViewsNotMade(this ILogger log, Exception e, string experiment);

    [LoggerMessage(33, LogLevel.Warning, "Checking the sessions of external clients failed; retrying")]
    public static partial void SessionsNotChecked(this ILogger log, Exception e);

    [LoggerMessage(
        36, LogLevel.Information,
        "Experiment {Experiment}: round {Round} completed secure aggregation of {Clients} clients: LOCAL {Local:F2} s, SHARE {Share:F2} s, "
        + "MASK {Mask:F2} s, UNMASK {Unmask:F2} s")]
    public static partial void SumDone(
        this ILogger log, string experiment, int round, int clients, double local, double share, double mask, double unmask);

    [LoggerMessage(
        37, LogLevel.Warning, "Experiment {Experiment}: round {Round} has no participants because secure aggregation failed: {Why}")]
    public static partial void SumVoid(this ILogger log, string experiment, int round, string why);

    [LoggerMessage(38, LogLevel.Warning, "The memory and files of finished experiments could not be released; retrying")]
    public static partial void CleanUpFailed(this ILogger log, Exception e);

    [LoggerMessage(70, LogLevel.Warning, "Experiment {Experiment} continues on other silos. {Reason}")]
    public static partial void SiloAvoided(this ILogger log, string experiment, string reason);

    [LoggerMessage(72, LogLevel.Warning, "Experiment {Experiment}: its silo crashed in round {Round} (crash {Count} in this round)")]
    public static partial void SiloLost(this ILogger log, string experiment, int round, int count);

    [LoggerMessage(73, LogLevel.Warning, "Experiment {Experiment} runs round {Round} alone, to find the cause of repeated crashes")]
    public static partial void TrialStarted(this ILogger log, string experiment, int round);

    [LoggerMessage(74, LogLevel.Warning,
        "Experiment {Experiment} has stopped, but a client's step still occupies a core or GPU; restart this silo if it does not end")]
    public static partial void ThreadStuck(this ILogger log, string experiment);

    [LoggerMessage(75, LogLevel.Warning,
        "Experiment {Experiment} was submitted with another build of {Assembly} than this silo has; restart the silo with that build")]
    public static partial void OtherBuild(this ILogger log, string experiment, string assembly);

    [LoggerMessage(61, LogLevel.Information, "Experiment {Experiment} was cancelled (token id: {Token})")]
    public static partial void CancelledBy(this ILogger log, string experiment, string token);

    [LoggerMessage(60, LogLevel.Information, "Experiment {Experiment} was deleted (token id: {Token})")]
    public static partial void Deleted(this ILogger log, string experiment, string token);

    [LoggerMessage(39, LogLevel.Critical, "This silo was declared dead and exits with code {Code}; restart it to rejoin the cluster")]
    public static partial void SiloExits(this ILogger log, int code);

    [LoggerMessage(62, LogLevel.Critical,
        "This silo was declared dead while it joined the cluster, and exits with code {Code}. Check that the silos can reach each other at "
        + "their --advertise addresses, and that all use the same certificate or --cluster-authority")]
    public static partial void JoiningSiloExits(this ILogger log, int code);

    [LoggerMessage(40, LogLevel.Warning, "The cluster is degraded. {Faults}")]
    public static partial void ClusterDegraded(this ILogger log, string faults);

    [LoggerMessage(41, LogLevel.Debug, "The membership table is unavailable: {Reason}")]
    public static partial void MembershipUnavailable(this ILogger log, string reason);
}
