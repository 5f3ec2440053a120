namespace Starling.Rounds.Timing;

/// <summary>Rounds without a server: every node has an instant of its own.</summary>
internal sealed class NodeClock(RunSetup setup, TimeSetup time) : RoundExtension
{
    private readonly GossipClock _clock = time.NewGossipClock();

    /// <summary>Returns the participants of the next round, in ascending order. The clock does not change.</summary>
    /// <exception cref="StarlingException">No node will be available again.</exception>
    public int[] NextParticipants() => setup.SelectClients(_clock.Rounds + 1, _clock.Now);

    /// <summary>Returns a node's time after the last round, in nanoseconds.</summary>
    public long ReadTime(int node) => _clock[node];

    public override RoundOutcome CompleteRound(int round, RoundOutcome outcome)
    {
        var lengths = outcome.Participants.Zip(outcome.Lengths ?? []).ToDictionary();
        var start = time.AvailableNodes?.At(round, _clock.Now);
        if (start?.Time > _clock.Now)
            _clock.Wait(Enumerable.Range(0, setup.Clients), start.Time);
        _clock.Pass(outcome.Participants, [.. Enumerable.Range(0, setup.Gossip.Phases).Select(phase => new TimedExchange(
            node => setup.Mixing!.At(round, phase).Row(node).Select(edge => edge.From).Where(lengths.ContainsKey),
            node => lengths[node][phase]))]);
        var timing = RoundTiming.Of(_clock);
        _clock.Wait(start?.Offline ?? [], _clock.Now);
        return outcome with { Timing = timing };
    }

    public override void Save(BinaryWriter to) => _clock.Save(to);

    public override void Load(BinaryReader from) => _clock.Load(from);
}
