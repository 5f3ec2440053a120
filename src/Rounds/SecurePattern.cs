namespace Starling.Rounds;

/// <summary>A server that learns only the sum. The messages of the protocol replace the uploads.</summary>
internal sealed class SecurePattern(RunSetup setup, SecureRounds secure) : ServerPattern(setup)
{
    public static RoundColumn Cut { get; } = new("Cut", Unit.Share, "Fraction of update elements clipped to the secure aggregation range")
    {
        IsIn = run => run.Secure is not null,
        Measure = round => round.Outcome.Secure?.Cut,
    };

    public static RoundColumn Silent { get; } = new(
        "Silent", Unit.Count, "Clients that dropped out of secure aggregation after local training")
    {
        IsIn = run => run.Secure is not null,
        Measure = round => round.Outcome.Secure?.Silent,
    };

    // If there are external clients, only they run the protocol, and all are assumed to reply.
    public override RoundOutcome PredictRound(int round, DryMessages messages)
    {
        var asked = secure.Asked(round);
        var course = secure.CourseOf(round, Setup.HasExternalClients ? [.. asked.Where(Setup.IsExternal)] : asked);
        return SecureOutcome.After(messages.RunRound(round, asked, Setup.HasExternalClients ? asked : course.Summed), course);
    }
}
