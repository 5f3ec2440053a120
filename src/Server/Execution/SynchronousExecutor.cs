namespace Starling.Server.Execution;

/// <summary>Runs the clients or nodes of a synchronous round in batches where that is possible, and otherwise as grains.</summary>
internal sealed class SynchronousExecutor(LoadedExperiment experiment, AggregatorContext context) : ClusterExecutor(experiment, context)
{
    private readonly GrainRounds _grains = new(experiment, context);
    private readonly HomeNodeRounds _homeNodes = new(experiment, context);
    private AssignedRounds? _assignments;

    public override async ValueTask<RoundWork> Execute(RoundTask task, CancellationToken cancellation)
    {
        if (task.Clients.Length == 0)
        {
            task.Broadcast?.Recycle();
            return Completed([], null);
        }

        if (Context.Silo.MustDownload(Setup) && task.Broadcast is { } sent)
            await Task.Run(sent.Download, cancellation);
        var message = task.Broadcast is { } broadcast ? BroadcastMessage.From(broadcast) : null;
        var participants = Array.ConvertAll(task.Clients, ParticipantOf);
        var (blocks, dropped, dropouts) = await RunClients(task, message, participants, cancellation);
        var sum = BlockSums.Total(Setup, blocks, Context.Silo.ReplyFiles);
        return Completed(blocks.SelectMany(block => block.Results), sum, dropped) with { Dropouts = dropouts };
    }

    public override Task Check() => _grains.Check();

    public override Task Receive(BlockResult result) => _grains.Receive(result);

    private Task<RoundResults> RunClients(
        RoundTask task, BroadcastMessage? message, Participant[] participants, CancellationToken cancellation)
    {
        if (AssignedRounds.AreUsed(Setup, Context.Silo))
            return Assign(message!, participants, cancellation);
        if (_homeNodes.AreUsed())
            return _homeNodes.Run(task, participants, cancellation);
        return Context.InTurn(() => _grains.Run(task.Round, message, participants, task.Plan?.Absent ?? [], cancellation));
    }

    private async Task<RoundResults> Assign(BroadcastMessage message, Participant[] participants, CancellationToken cancellation)
    {
        _assignments ??= new(Setup, Context.Silo, Context.Grains, Context.Log);
        var at = Context.BeginAttempt(message.Round);
        var blocks = await _assignments.Run(message, BlockRequest.Split(Setup, at, participants, absent: []), cancellation);
        WorkFailedException.ThrowIfFatal(blocks);
        return new(blocks, [], null);
    }
}

/// <summary>What the blocks of a synchronous round have reported.</summary>
/// <param name="Dropped">The selected clients that did not reply, in ascending order.</param>
/// <param name="Dropouts">The dropouts of secure aggregation among external clients, or null if there was no such aggregation.</param>
internal sealed record RoundResults(IReadOnlyCollection<BlockResult> Blocks, DroppedClient[] Dropped, SecureDropouts? Dropouts);
