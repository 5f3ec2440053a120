namespace Starling.Reports.Advice;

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
    public static Pace Of(Choice choice, Choices choices)
    {
        var rounds = choices.Clock(choice).Take(Rounds).ToArray();
        var work = rounds[First..].SelectMany(round => round.Updates).GroupBy(update => update.Client)
            .Max(client => client.Sum(update => update.Trained - update.Received));
        return new(choice, rounds[First - 1].Time!.Value, rounds[^1].Time!.Value, work);
    }
}
