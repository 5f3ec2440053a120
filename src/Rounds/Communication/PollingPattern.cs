namespace Starling.Rounds.Communication;

/// <summary>Clients send reports for client selection: either polled candidates before the round, or participants after it.</summary>
internal sealed class PollingPattern(RunSetup setup) : ServerPattern(setup)
{
    public override RoundOutcome RouteMessages(int round, RoundOutcome outcome)
    {
        // Every candidate receives the dense model once. A replayed round already lists those downloads.
        if (Setup.Participation is ILossParticipation policy && outcome.BroadcastBytes is { } modelBytes)
        {
            var candidates = policy.Candidates(round) ?? [.. Enumerable.Range(0, Setup.Clients)];
            outcome = outcome with { Receivers = candidates, BytesDown = [.. Enumerable.Repeat(modelBytes, candidates.Length)] };
        }

        return outcome with { Scored = outcome.Receivers };
    }

    public override string? ExplainEstimate(DryRun lengths)
    {
        if (Setup.Participation is not (GuidedParticipation or DifficultyParticipation { HasKnownCount: true }))
            return "the number of participants depends on which clients are admitted";
        return lengths.IsAlikeForAll ? null : "message sizes depend on which clients are selected";
    }

    public override IEnumerable<(string Name, string Text)> DescribeRounds(double? idleShare, PlanFormat format)
    {
        if (Setup.Participation is GuidedParticipation || Setup.Time is not null)
            yield return DescribeUniformSelection();
    }
}
