namespace Starling.Runs.Advice;

/// <summary>How fast a choice goes once it is under way: from the end of round 2 to that of round 12.</summary>
/// <param name="Choice">The choice.</param>
/// <param name="Begin">End of round 2, nanoseconds.</param>
/// <param name="End">End of round 12, nanoseconds.</param>
/// <param name="Work">What the slowest client computes in these rounds, nanoseconds.</param>
internal sealed record Pace(Choice Choice, long Begin, long End, long Work)
{
    /// <summary>Rounds for which the clock runs.</summary>
    public const int Rounds = 12;

    private const int First = 2;

    /// <summary>Seconds per local step, exchanges included.</summary>
    public double SecondsPerStep => (End - Begin) / (1e9 * (Rounds - First) * Choice.Steps);

    /// <summary>Share of the time in which the slowest client computes, 0 to 1.</summary>
    public double Computing => Math.Min(1, (double)Work / (End - Begin));

    /// <summary>Runs the clock of a choice.</summary>
    public static Pace Simulate(Choice choice, Choices choices)
    {
        var (begin, end, work, isRegular) = (0L, 0L, new long[choices.Clients], choices.IsRegular(choice));
        foreach (var (index, round) in choices.Clock(choice).Take(Rounds).Index())
        {
            // If all clients took equally long, they begin the next round with the same offsets, and all later rounds repeat this one.
            var number = index + 1;
            var period = isRegular && number > 1 ? CommonDuration(round.Updates) : null;
            var repeats = period is null ? 0 : Rounds - number;
            begin = number == First ? round.Time!.Value : begin;
            end = checked(round.Time!.Value + (repeats * (period ?? 0)));
            foreach (var update in round.Updates)
                work[update.Client] += (repeats + (number > First ? 1 : 0)) * (update.Trained - update.Received);
            if (period is not null)
                break;
        }

        return new(choice, begin, end, work.Max());
    }

    // Null also where the remaining rounds would overflow, which the clock itself reports.
    private static long? CommonDuration(Arrival[] updates)
    {
        var duration = updates[0].Arrived - updates[0].Dispatched;
        return updates[0].Arrived < long.MaxValue / (2 * Rounds)
            && Array.TrueForAll(updates, update => update.Arrived - update.Dispatched == duration) ? duration : null;
    }
}
