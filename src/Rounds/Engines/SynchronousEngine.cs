namespace Starling.Rounds.Engines;

/// <summary>
/// Rounds that wait for all their participants: select, broadcast, execute, update the server, commit. Decentralised rounds skip the
/// server's steps. A round that fails before the server's state is replaced leaves no trace.
/// </summary>
internal sealed class SynchronousEngine(RunSetup setup, Workers workers, IExecutor executor) : RoundEngine(setup, workers, executor)
{
    private readonly IExecutor _executor = executor;
    private readonly CommunicationPattern _pattern = CommunicationPattern.Create(setup);
    private readonly PushWeights? _pushWeights = NetworkColumns.MinPushWeight.IsIn(setup) ? new(setup) : null;
    private readonly ClientSelection? _selection = ClientSelection.Create(setup, workers);

    public override ClientSchedule? Schedule => (_pattern.Clock as ServerClock)?.Schedule;

    public override Func<int, long>? NodeClocks => _pattern.Clock is NodeClock clock ? clock.ReadTime : null;

    public override IReadOnlyList<int[]>? Selected => _selection?.Rounds;

    // In the order of their checkpoint blocks, so new ones go last.
    private RoundExtension[] Extensions =>
        field ??= [.. new RoundExtension?[] { _pattern.Clock, _selection, _pushWeights }.OfType<RoundExtension>()];

    public override async ValueTask<RoundOutcome> RunAsync(int round, CancellationToken cancellation)
    {
        // A round may have no local steps.
        cancellation.ThrowIfCancellationRequested();
        var plan = (_pattern as GossipPattern)?.PlanRound(round);
        var clients = plan?.Nodes ?? _selection?.Select(round, Models) ?? Setup.Participation.Participants(round);

        // Clients that report their loss receive the broadcast even if nobody is then selected.
        var broadcast = clients.Length > 0 ? Server?.Open(round, clients) : _selection is null ? null : Server!.Open(round, [0]);
        var modelBytes = broadcast?.Dense.Length ?? 0;
        var work = await _executor.Execute(new(round, clients) { Broadcast = broadcast, Plan = plan }, cancellation);

        var outcome = Server?.Close(round, work.Replies, work.Sum, () => IsConsistent = false) ?? RoundOutcome.Of(work.Replies);
        IsConsistent = false;
        _executor.Commit();

        outcome = work.Dropouts?.AddTo(outcome) ?? outcome;
        outcome = outcome with { Dropped = work.Dropped, Timing = plan?.EndTime is { } end ? RoundTiming.At(end) : null };
        outcome = CompleteRound(round, outcome with { BroadcastBytes = modelBytes });
        IsConsistent = true;
        return outcome;
    }

    public override void Save(CheckpointWriter to)
    {
        if (Server is not null)
            to.Write(Server.Encode());
        foreach (var extension in Extensions)
            to.WriteBlock(extension.Save);
    }

    public override void Load(CheckpointReader from)
    {
        Server?.Load(from.ReadBuffer());
        foreach (var extension in Extensions)
            from.ReadBlock(extension.Load);
    }

    public override WireBuffer? Encode() => Server?.Encode();

    public override void Restore(WireBuffer? state, IEnumerable<RoundOutcome> rounds)
    {
        Server?.Load(state!);
        foreach (var (index, outcome) in rounds.Index())
            CompleteRound(index + 1, outcome);
    }

    private RoundOutcome CompleteRound(int round, RoundOutcome outcome) =>
        Extensions.Aggregate(_pattern.RouteMessages(round, outcome), (soFar, extension) => extension.CompleteRound(round, soFar));
}
