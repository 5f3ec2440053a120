namespace Starling.Rounds.Communication;

/// <summary>A server whose schedule decides which clients receive the model, and which updates are aggregated.</summary>
internal sealed class ScheduledPattern(RunSetup setup) : CommunicationPattern(setup)
{
    private DrySchedule? _schedule;

    public override RoundOutcome PredictRound(int round, DryMessages messages)
    {
        if (Setup.Time!.IsReal)
        {
            int[] buffered = [.. Enumerable.Range(0, Setup.Experiment.Schedule!.Options.IntegerOrNull("size") ?? 1)];
            return messages.RunRound(round, buffered, buffered);
        }

        _schedule ??= new(Setup, messages.Lengths);
        return _schedule.PredictRound();
    }

    public override string? ExplainEstimate(DryRun lengths)
    {
        if (Setup.Time!.IsReal)
            return "the number of updates is not known in advance";
        return Setup.Participation is Oort ? "the number of updates depends on which clients are selected" : null;
    }

    public override IEnumerable<(string Name, string Text)> DescribeRounds(double? idleShare, PlanFormat format) =>
        Setup.Participation is Oort ? [DescribeUniformSelection()] : [];
}
