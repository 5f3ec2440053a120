namespace Starling.Rounds.Communication;

/// <summary>A server that learns only the sum. The messages of the protocol replace the uploads.</summary>
internal sealed class SecurePattern(RunSetup setup, SecureRounds secure) : ServerPattern(setup)
{
    // If there are external clients, only they run the protocol, and all are assumed to reply.
    public override RoundOutcome PredictRound(int round, DryMessages messages)
    {
        var asked = secure.Asked(round);
        var course = secure.CourseOf(round, Setup.HasExternalClients ? [.. asked.Where(Setup.IsExternal)] : asked);
        return SecureOutcome.After(messages.RunRound(round, asked, Setup.HasExternalClients ? asked : course.Summed), course);
    }
}
