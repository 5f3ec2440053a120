using System.Runtime.CompilerServices;

namespace Starling.Joining;

/// <summary>Lets a client take part in one experiment after another.</summary>
internal sealed class Follower(JoinRequest request, Joiner joiner)
{
    private readonly HashSet<string> _skipped = [];

    /// <inheritdoc cref="Joiner.Follow"/>
    public async IAsyncEnumerable<JoinEnd> Run([EnumeratorCancellation] CancellationToken cancellation)
    {
        if (request.Secure is not null)
            throw new InputException("--follow: repeated experiments can reveal what --secure hides; join each experiment separately.");
        if (request.Experiment != "")
            throw new InputException("--follow: this joins all experiments, but --experiment names one; remove one of the two options.");

        var policy = SiteConsent.ReadPolicy(request);

        // An experiment may have ended while this client was down, and its final model is still to be fetched.
        var interrupted = new Queue<string>(StateFolder.ListFollowed(request.StateFolder, request.Client));
        while (true)
        {
            var experiment = interrupted.TryDequeue(out var id) ? id : "";
            using var work = new RequestWork(request with { Experiment = experiment }) { Skipped = _skipped, Policy = policy };
            var (end, status) = await TakePart(work, cancellation);
            if (status == StatusCode.NotFound && work.Experiment == "")
                yield break;
            var canContinue = work.Experiment != "" && status is StatusCode.OK or StatusCode.NotFound or StatusCode.FailedPrecondition;
            if (canContinue)
                StateFolder.EndFollowing(request.StateFolder, work.Experiment, request.Client);
            if (status != StatusCode.OK)
                _skipped.Add(work.Experiment);
            yield return end;
            if (!canContinue)
                yield break;
        }
    }

    private async Task<(JoinEnd End, StatusCode Status)> TakePart(RequestWork work, CancellationToken cancellation)
    {
        try
        {
            return await joiner.TakePart(work, cancellation);
        }
        catch (InputException e)
        {
            work.DeleteDownloads();
            var message = $"Skipping {work.Experiment} until this client is restarted: {e.Message}";
            return (new(JoinEndReason.Refused, message), StatusCode.FailedPrecondition);
        }
    }
}
