using Starling.Protos.V1;

namespace Starling.Server.External;

/// <summary>Finds the experiment for a client. It loads nothing, so one that cannot run here does not affect the others.</summary>
internal sealed class ExperimentChoice(SiloResources silo, Hello hello, Caller caller)
{
    /// <summary>Returns the ID for a client that has named none.</summary>
    /// <exception cref="RpcException">There is no such experiment, or there are several.</exception>
    public string Choose() => hello.Follow ? FindOldest() : OnlyOne();

    /// <summary>Whether the experiment admits the caller's token. A client ID without a name is open to each of its tokens.</summary>
    public bool IsInvited(Submission submission)
    {
        if (submission.Sites is null || caller.Role == Role.Admin)
            return true;
        return IsExternal(submission, hello.Client) && (submission.FindSiteName((int)hello.Client) ?? caller.Name) == caller.Name;
    }

    private string OnlyOne()
    {
        List<string> runnable = [];
        List<string> paused = [];
        foreach (var id in silo.Store.Active().Where(id => silo.Store.Status(id).IsActive))
        {
            if (silo.Store.SubmissionOrPlaceholder(id) is not { ExternalClients: > 0 } submission || !IsInvited(submission))
                continue;
            if (CanRun(id, submission))
                runnable.Add(id);
            else
                paused.Add(id);
        }

        var waiting = runnable.Count > 0 ? runnable : paused;
        return waiting.Count switch
        {
            1 => waiting[0],
            0 => throw new NoExperimentException(isFollower: false),
            _ => throw Incoming.Refusal(
                $"Several experiments are waiting for clients ({string.Join(", ", waiting)}); specify which one to join."),
        };
    }

    private string FindOldest()
    {
        var waiting =
            from id in silo.Store.Active().Except(hello.Skipped)
            let submission = silo.Store.SubmissionOrPlaceholder(id)
            where submission is not null && IsExternal(submission, hello.Client) && IsInvited(submission)
            where silo.Store.Status(id).IsActive && CanRun(id, submission)
            orderby submission.SubmittedAt
            select id;
        return waiting.FirstOrDefault() ?? throw new NoExperimentException(isFollower: true);
    }

    // For a plug-in that is recorded without its name, only loading can tell.
    private bool CanRun(string id, Submission submission) =>
        submission is { Program: not null, ProgramName: null } || silo.Experiments.Code.CanRun(id, submission);

    private static bool IsExternal(Submission submission, uint client) => submission.ExternalClients is > 0 and var count
        && (submission.Clients == 0 || (client >= submission.Clients - count && client < submission.Clients));
}
