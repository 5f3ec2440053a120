using Starling.Timing.Presence;

namespace Starling.Rounds.Timing;

/// <summary>
/// The clock of rounds that wait for all their participants: it is told what was sent once a round is over, and says when that was.
/// </summary>
internal abstract class RoundClock : RoundExtension
{
    /// <summary>What clients did so far; null without a server.</summary>
    public virtual ClientSchedule? Schedule => null;

    private protected static int PlaceOf(int client, int[] participants) =>
        client < participants.Length && participants[client] == client ? client : Array.BinarySearch(participants, client);
}

/// <summary>Rounds with a server: the schedule is told the lengths of a round's messages once it is over.</summary>
internal sealed class ServerClock(RunSetup setup, TimeSetup time) : RoundClock, IScheduledWork
{
    private RoundOutcome? _outcome;
    private SecureSimulation? _course;

    private ISchedule Events => field ??= time.NewSchedule(_ => _outcome!.Participants);

    public override ClientSchedule Schedule => new(Events.Now, Events.Totals, setup.Participation.Probability);

    public override void Save(BinaryWriter to) => Events.Save(to);

    public override void Load(BinaryReader from) => Events.Load(from, this);

    public override RoundOutcome CompleteRound(int round, RoundOutcome outcome)
    {
        _outcome = outcome;
        var aggregation = Events.Next(this)!;
        return aggregation.Updates.Length == outcome.Participants.Length
            ? outcome with { Timing = RoundTiming.Of(aggregation) }
            : throw new UnreachableException("The schedule and the round have different participants.");
    }

    void IScheduledWork.Open(int version, int[] clients) => _course = setup.Secure?.CourseOf(version + 1);

    // The outcome has the bytes of all exchanges of a secure sum, and the schedule asks for those of the model.
    long IScheduledWork.Send(int client, int version) =>
        _outcome!.BytesDown[PlaceOf(client, _outcome.Receivers)] - (_course is null ? 0 : SecureOutcome.DownOf(client, _course));

    long? IScheduledWork.Length(int client, int version) =>
        _course is null ? _outcome!.BytesUp[PlaceOf(client, _outcome.Participants)] : SecureSimulation.KeyBytes;
}

/// <summary>Rounds without a server: every node has an instant of its own.</summary>
internal sealed class NodeClock(RunSetup setup, TimeSetup time) : RoundClock
{
    private readonly GossipClock _clock = time.NewGossipClock();

    /// <summary>Returns the participants of the next round, in ascending order. The clock does not change.</summary>
    /// <exception cref="StarlingException">No node will be available again.</exception>
    public int[] NextParticipants() => setup.SelectClients(_clock.Rounds + 1, _clock.Now);

    public override RoundOutcome CompleteRound(int round, RoundOutcome outcome)
    {
        var present = outcome.Participants;
        var start = NextStart();
        if (start?.Time > _clock.Now)
            _clock.Wait(Enumerable.Range(0, setup.Clients), start.Time);
        _clock.Pass(present, [.. Enumerable.Range(0, setup.Gossip.Phases).Select(phase => new TimedExchange(
            node => setup.Mixing!.At(round, phase).Row(node).Select(edge => edge.From).Where(from => PlaceOf(from, present) >= 0),
            node => outcome.Lengths![PlaceOf(node, present)][phase]))]);
        var timing = RoundTiming.Of(_clock);
        _clock.Wait(start?.Offline ?? [], _clock.Now);
        return outcome with { Timing = timing };
    }

    public override void Save(BinaryWriter to) => _clock.Save(to);

    public override void Load(BinaryReader from) => _clock.Load(from);

    private RoundStart? NextStart() => time.AvailableNodes?.At(_clock.Rounds + 1, _clock.Now);
}
