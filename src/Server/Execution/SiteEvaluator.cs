namespace Starling.Server.Execution;

/// <summary>Has external clients evaluate the model on their own test samples. A missing reply never fails a round.</summary>
internal sealed class SiteEvaluator(LoadedExperiment experiment, AggregatorContext context, ClusterExecutor executor)
{
    private readonly RunSetup _setup = experiment.Setup;
    private readonly SitePoller _poller = new(experiment, context);

    /// <summary>The columns of <c>evaluation.metrics</c> for the last evaluation, on the union of the clients' test samples.</summary>
    public Dictionary<string, double> Pooled { get; private set; } = [];

    /// <summary>Returns one result for each client that has offered to evaluate, or null if no evaluation is due.</summary>
    public async Task<SiteResult[]?> Evaluate(int round, RoundEngine engine, CancellationToken cancellation)
    {
        if (!IsDue(round) || experiment.Sites.ListEvaluators() is not { Count: > 0 } clients)
            return null;
        var model = new ClientBroadcast(Payload.From(engine.Models.Model), false, false, 0);

        // Sessions answer a repeated request from memory, which is right only for the same model.
        var at = new RoundAddress(context.Id, round, BitConverter.ToInt32(model.Content.Blob.Sha256.Span));
        var request = new RemoteRequest(at, RemoteWork.Evaluate, 0, 0, model, [], _setup.Experiment.Federation.RoundDeadlineSeconds, false);
        var replies = await context.InTurn(() => _poller.AskAll(
            clients,
            client => request with { StateRound = executor.ParticipantOf(client).StateRound },
            awaited => context.Waiting.ForEvaluation(round, awaited[0]),
            cancellation));
        Pooled = SiteMessages.PoolMetrics(_setup.SiteMetrics, replies);
        return [.. clients.Zip(replies, (client, reply) => reply.Evaluation ?? new(client, 0, [], reply.Failure))];
    }

    // A client has one request at a time, and with an asynchronous schedule it is training whenever a round ends.
    private bool IsDue(int round) => _setup.HasExternalClients
        && (RoundEngine.IsAsynchronous(_setup) ? round == _setup.Experiment.Rounds : RoundEvaluation.IsDue(_setup.Experiment, round));
}
