namespace Starling.Rounds.Timing;

/// <summary>Rounds with a server: the schedule is told the lengths of a round's messages once it is over.</summary>
internal sealed class ServerClock(RunSetup setup, TimeSetup time) : RoundExtension, IScheduledWork
{
    private RoundOutcome? _outcome;
    private SecureSimulation? _course;

    private ISchedule Events => field ??= time.NewSchedule(_ => _outcome!.Participants);

    public ClientSchedule Schedule => new(Events.Now, Events.Totals, setup.Participation.Probability);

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
        _outcome!.BytesDown[FindPlace(client, _outcome.Receivers)] - (_course is null ? 0 : SecureOutcome.DownOf(client, _course));

    long? IScheduledWork.Length(int client, int version) =>
        _course is null ? _outcome!.BytesUp[FindPlace(client, _outcome.Participants)] : SecureSimulation.KeyBytes;

    private static int FindPlace(int client, int[] clients) =>
        client < clients.Length && clients[client] == client ? client : Array.BinarySearch(clients, client);
}
