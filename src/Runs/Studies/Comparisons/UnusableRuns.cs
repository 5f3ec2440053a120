namespace Starling.Runs.Studies.Comparisons;

/// <summary>The runs because of which an arm has no result. A mean of the other seeds would favour an unreliable arm.</summary>
/// <param name="Cause">One of the constants, which tables and figures show.</param>
internal sealed record UnusableRuns(int Count, int Seeds, string Cause)
{
    public const string Diverged = "diverged", Missed = "missed", Undefined = "undefined", Zero = "zero", Negative = "negative";

    /// <summary>Returns the runs with the most serious cause, or null.</summary>
    /// <param name="scores">The result of each run.</param>
    public static UnusableRuns? Find(Measure measure, int diverged, double?[] scores)
    {
        (string Cause, int Count)[] causes =
        [
            (Diverged, diverged),
            (measure.Goal is null ? Undefined : Missed, scores.Count(score => score is null && !measure.UsesBudget)),
            (Negative, scores.Count(score => score < 0 && measure.IsGeometric)),
            (Zero, scores.Count(score => score == 0 && measure.IsGeometric)),
        ];
        return causes.Where(one => one.Count > 0).Select(one => new UnusableRuns(one.Count, scores.Length, one.Cause)).FirstOrDefault();
    }

    public override string ToString() => $"{Count} of {Seeds} {Cause}";
}
