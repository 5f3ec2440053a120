namespace Starling.Rounds.Communication;

/// <summary>A server sends the model to the participants, and waits for all their updates.</summary>
internal class ServerPattern(RunSetup setup) : CommunicationPattern(setup)
{
    public override ServerClock? Clock { get; } = setup.Time is { } time ? new ServerClock(setup, time) : null;

    public override RoundOutcome PredictRound(int round, DryMessages messages)
    {
        var participants = Setup.Participation.Participants(round);
        return messages.RunRound(round, participants, participants);
    }

    public override int? FindPeriod(DryRun lengths) =>
        Setup.Participation is FullParticipation or UniformParticipation && lengths.IsAlikeForAll ? 1 : null;
}
