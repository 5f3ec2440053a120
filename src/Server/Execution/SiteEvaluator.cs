namespace Starling.Server.Execution;

/// <summary>Has external clients evaluate the model on their own test samples. A missing reply never fails a round.</summary>
internal sealed class SiteEvaluator(LoadedExperiment experiment, AggregatorContext context, ClusterExecutor executor)
{
    private static readonly TimeSpan _retryDelay = TimeSpan.FromSeconds(1);

    private readonly RunSetup _setup = experiment.Setup;

    /// <summary>Returns one result for each client that has offered to evaluate, or null if no evaluation is due.</summary>
    public async Task<SiteResult[]?> Evaluate(int round, RoundEngine engine, CancellationToken cancellation)
    {
        if (!IsDue(round) || experiment.Sites.ListEvaluators() is not { Count: > 0 } clients)
            return null;
        var model = new ClientBroadcast(Payload.From(engine.Models.Model), false, false, 0);

        // Sessions answer a repeated request from memory, which is right only for the same model.
        var at = new RoundAddress(context.Id, round, BitConverter.ToInt32(model.Content.Blob.Sha256.Span));
        var request = new RemoteRequest(at, RemoteWork.Evaluate, 0, 0, model, [], _setup.Experiment.Federation.RoundDeadlineSeconds, false);
        var pending = new SortedSet<int>(clients);
        return await context.InTurn(() => Task.WhenAll(clients.Select(async client =>
        {
            var reply = await AskClient(client, request with { StateRound = executor.ParticipantOf(client).StateRound });
            pending.Remove(client);
            return reply.Evaluation ?? new(client, 0, [], reply.Failure ?? "A silo of an earlier version has dropped the metrics.");
        })));

        async Task<RemoteReply> AskClient(int client, RemoteRequest own)
        {
            var begun = context.Silo.Time.GetTimestamp();
            while (true)
            {
                var progress = await PollClient(client, own, begun, cancellation);
                cancellation.ThrowIfCancellationRequested();
                if (progress.Reply is { Failure: not RemoteReply.Replaced } reply)
                    return reply;
                if (progress.Awaited is { } awaited && client == pending.Min)
                    context.Waiting.ForEvaluation(round, awaited);
            }
        }
    }

    // A client has one request at a time, and with an asynchronous schedule it is training whenever a round ends.
    private bool IsDue(int round) => _setup.HasExternalClients
        && (RoundEngine.IsAsynchronous(_setup) ? round == _setup.Experiment.Rounds : RoundEvaluation.IsDue(_setup.Experiment, round));

    private async Task<PhaseProgress> PollClient(int client, RemoteRequest request, long begun, CancellationToken cancellation)
    {
        try
        {
            return await context.Grains.Participant(context.Id, client, _setup.IsGossip).Exchange(client, request);
        }
        catch (Exception e) when (WorkFailure.IsTransient(e))
        {
            await Task.Delay(_retryDelay, context.Silo.Time, cancellation);
            var isLate = context.Silo.Time.GetElapsedTime(begun).TotalSeconds > request.DeadlineSeconds;
            return new(isLate ? RemoteReply.Failed(request, "Its silo did not respond.") : null, null);
        }
    }
}
