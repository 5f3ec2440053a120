using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Planning;

/// <summary>A plan of simulated time as rows of name and text.</summary>
internal static class TimeRows
{
    private const int Shown = 5;

    public static IEnumerable<(string Name, string Text)> Create(TimePlan plan, RunSetup setup)
    {
        var about = plan.IsExtrapolated ? "about " : "";
        if (plan.Seconds is { } seconds)
            yield return ("simulated", $"{about}{Duration((double)seconds)} in total{Idle(plan)}");
        foreach (var row in CommunicationPattern.Create(setup).DescribeRounds(plan.IdleShare, PlanRows.Format))
            yield return row;
        if (setup.Experiment.IsDecentralised)
            yield break;
        yield return ("updates", $"{about}{plan.Updates:N0}, {plan.Late:N0} dispatches late and {plan.Lost:N0} lost");
        if (plan.Staleness.Count > 1)
            yield return ("staleness", Histogram(plan.Staleness, plan.Updates));
        if (plan.Shares is { } shares)
        {
            yield return (
            "participation", $"a client's update is in {Percent(shares.Min())} to {Percent(shares.Max())} of the aggregations");
        }

        if (plan.Versions > 1)
            yield return ("versions", $"clients use up to {plan.Versions} model versions at a time");
    }

    private static string Idle(TimePlan plan) =>
        plan.IdleShare is { } idle ? $"; participating clients are idle for {Percent(idle)} of it" : "";

    private static string Histogram(IReadOnlyList<long> staleness, long updates)
    {
        var mean = staleness.Select((count, late) => (double)count * late).Sum() / updates;
        var first = staleness.Take(Shown).Select((count, late) => $"{late}: {Percent((double)count / updates)}");
        var rest = staleness.Count > Shown ? ", …" : "";
        return $"mean {Number(mean)}, at most {staleness.Count - 1} ({string.Join(", ", first)}{rest})";
    }
}
