namespace Starling.Runs.Statistics;

/// <summary>Estimates the number of seeds with which a table finds a difference in 80 % of studies, if the observed one is true.</summary>
internal static class SeedAdvice
{
    // The 80 % quantile of the normal distribution.
    private const double Power = 0.8416;

    // With this many degrees of freedom, Student's t is the normal distribution to three digits.
    private const int Normal = 10_000;

    // An arm whose squared effect size is this much larger is almost always significant first, and then no longer divides Holm's level.
    private const double Lead = 1.25;

    /// <summary>The total number of seeds, by the formula of Guenther (1981) for the t-test at the level of Holm's procedure.</summary>
    /// <param name="arm">The index of an arm whose difference is not 0 and has an interval.</param>
    /// <param name="differences">The difference of every arm but the baseline; null if it has none.</param>
    /// <param name="level">The probability of any false claim that the next table allows.</param>
    /// <param name="seeds">The number of seeds so far. The result is larger.</param>
    public static double For(int arm, IReadOnlyList<PairedDifference?> differences, double level, int seeds)
    {
        var effect = SquaredEffect(differences[arm]);
        var z = StudentT.Critical(level / differences.Count(other => SquaredEffect(other) <= Lead * effect), Normal);
        return Math.Max(seeds + 1, Math.Ceiling(((z + Power) * (z + Power) / effect) + (z * z / 2)));
    }

    private static double SquaredEffect(PairedDifference? difference) =>
        difference is { P: not null, Mean: var mean, Deviation: var deviation } ? mean * mean / (deviation * deviation) : 0;
}
