using Starling.Experiments.Setup.Data;

namespace Starling.Server.Execution;

/// <summary>
/// Waits for the sites' statistics as a round waits for updates, and stores only their merged values. After a crash, the sites send
/// them again. Use it only within the aggregator's turns.
/// </summary>
internal sealed class StatisticsCollector(LoadedExperiment experiment, AggregatorContext context)
{
    private const int MaxNotes = 10;

    private static readonly TimeSpan _retryDelay = TimeSpan.FromSeconds(1);

    private readonly SiteStatistics _needed = experiment.AwaitedStatistics!;
    private readonly int[] _clients = [.. Enumerable.Range(0, experiment.Setup.Clients)];

    /// <exception cref="InputException">Too few sites contribute to a column.</exception>
    /// <exception cref="OperationCanceledException">The experiment is no longer active.</exception>
    public async Task Collect()
    {
        var replies = await WaitForReplies();
        var sites = Array.ConvertAll(replies, reply => reply.Failure is null ? SiteMessages.ReadStatistics(_needed, reply) : null);
        string[] notes = [.. ListNotes(replies, sites).Take(MaxNotes)];
        await context.EndWait();
        try
        {
            var merged = _needed.Merge([.. sites.OfType<SampleStatistics>()]);
            await Task.Run(() => experiment.Sites.AddStatistics(new(merged, notes) { Findings = [.. _needed.CompareUnits(sites)] }));
        }
        catch (InputException e)
        {
            throw new InputException(string.Join(' ', [e.Message, .. notes]));
        }
    }

    private async Task<RemoteReply[]> WaitForReplies()
    {
        var federation = experiment.Setup.Experiment.Federation;
        var needed = Math.Clamp(federation.MinClients, SiteStatistics.MinSites, _clients.Length);
        needed = experiment.Setup.NeedsFullParticipation ? _clients.Length : needed;
        while (await context.Experiment.MayContinue())
        {
            var at = new RoundAddress(context.Id, 0, context.Attempts.Next(0));
            var request = new RemoteRequest(at, RemoteWork.Statistics, 0, 0, null, [], federation.RoundDeadlineSeconds, false);
            var replies = await new SitePoller(experiment, context).AskAll(
                _clients, _ => request, awaited => context.Waiting.For(1, awaited, needed), experiment.Unloaded);
            var received = replies.Count(reply => reply.Failure is null);
            if (received >= needed)
                return replies;
            context.Waiting.TooFew(1, received, needed, $"It needs statistics for {_needed.Keys}.");
            await Task.Delay(_retryDelay, context.Silo.Time, experiment.Unloaded);
        }

        throw new OperationCanceledException("The experiment is no longer active.");
    }

    private IEnumerable<string> ListNotes(RemoteReply[] replies, SampleStatistics?[] sites)
    {
        if (Array.FindAll(_clients, client => replies[client].Failure is not null) is [_, ..] absent)
            yield return $"The statistics lack {Waiting.Names(absent)}, which sent none before the deadline.";
        if (Array.FindAll(_clients, client => replies[client].Failure is null && sites[client] is null) is [_, ..] invalid)
            yield return $"The statistics lack {Waiting.Names(invalid)}, which sent invalid ones.";
        foreach (var (client, site) in sites.Index())
        {
            if (site is not null && _needed.DescribeWithheld(site) is { } columns)
                yield return $"Client {client} withheld the statistics of {columns}, with fewer than {SiteStatistics.MinValues} values.";
        }
    }
}
