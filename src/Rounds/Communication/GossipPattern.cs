namespace Starling.Rounds.Communication;

/// <summary>Nodes send to their neighbours, in synchronous phases or in asynchronous pairs.</summary>
internal sealed class GossipPattern(RunSetup setup) : CommunicationPattern(setup)
{
    private readonly GossipPlans _plans = new(setup);
    private RoundOutcome? _lastTimed;

    public override NodeClock? Clock { get; } = setup is { Time: { } time, NewExchanges: null } ? new(setup, time) : null;

    private bool HasOfflineNodes => Setup.Time?.AvailableNodes is not null;

    /// <summary>Returns who sends to whom in the next round.</summary>
    public GossipPlan PlanRound(int round) =>
        _plans.At(round, HasOfflineNodes ? [.. Enumerable.Range(0, Setup.Clients).Except(Clock!.NextParticipants())] : []);

    public override RoundOutcome PredictRound(int round, DryMessages messages)
    {
        // Availability need not be defined beyond the time limit, so the last round stands in for later ones.
        if (_lastTimed?.Timing!.Nanoseconds >= Setup.Experiment.Evaluation.StopAtSeconds?.Nanoseconds)
            return _lastTimed!;
        var plan = PlanRound(round);
        var lengths = messages.Lengths.At(round).Phases;

        // A plan needs only the sum over all nodes.
        long[] bytes = [plan.Waves.Sum(wave => wave.Nodes.Sum(node => CountSenders(wave, node) * lengths[wave.TaskOf(node).Phase]))];
        var outcome = new RoundOutcome(plan.Nodes, bytes, bytes, "")
        {
            Lengths = Array.ConvertAll(plan.Nodes, _ => lengths),
            Timing = plan.EndTime is { } end ? RoundTiming.At(end) : null,
        };
        _lastTimed = HasOfflineNodes ? Clock!.CompleteRound(round, outcome) : null;
        return _lastTimed ?? outcome;
    }

    public RoundTiming PredictTiming(int round, DryMessages messages)
    {
        var outcome = PredictRound(round, messages);
        return outcome.Timing ?? Clock!.CompleteRound(round, outcome).Timing!;
    }

    public override int? FindPeriod(DryRun lengths)
    {
        var hasRandomSize = Setup.Mixing is { IsResampled: true, HasConstantEdgeCount: false };
        return Setup.Participation is FullParticipation && !HasOfflineNodes && !hasRandomSize ? Setup.Mixing!.Period.Count : null;
    }

    private static long CountSenders(Wave wave, int node) => wave.Inbound(node).Count(edge => edge.From != node);
}
