namespace Starling.Runs.Statistics;

/// <summary>How much more an arm reached than the baseline, the difference being formed seed by seed.</summary>
/// <param name="Mean">Mean over the seeds.</param>
/// <param name="Deviation">Standard deviation over the seeds.</param>
/// <param name="P">p-value of the paired t-test; null where all seeds have the same difference, or there is one seed.</param>
/// <param name="Alpha">The level at which the interval stands.</param>
/// <param name="HalfWidth">Half the width of the interval; null where there is none.</param>
internal sealed record PairedDifference(double Mean, double Deviation, double? P, double Alpha, double? HalfWidth)
{
    /// <summary>Lower end of the interval.</summary>
    public double? Low => Mean - HalfWidth;

    /// <summary>Upper end of the interval.</summary>
    public double? High => Mean + HalfWidth;

    /// <summary>
    /// Compares several arms with one baseline by Holm's steps, so that all verdicts hold together: an interval leaves out 0 exactly where
    /// Holm's test rejects. The intervals are not simultaneous, but each contains the unadjusted one.
    /// </summary>
    /// <param name="differences">Of each arm, a difference for each seed.</param>
    /// <param name="arms">All arms beside the baseline, also those of which there are no differences.</param>
    /// <param name="level">Probability of any false claim.</param>
    public static PairedDifference[] HolmTest(IReadOnlyList<double[]> differences, int arms, double level)
    {
        var found = differences.Select(Untested).ToArray();
        var (left, rejects, alpha) = (arms, true, level);
        foreach (var arm in Enumerable.Range(0, found.Length).Where(arm => found[arm].P is not null).OrderBy(arm => found[arm].P))
        {
            alpha = rejects ? level / left-- : alpha;
            rejects = rejects && found[arm].P < alpha;
            var seeds = differences[arm].Length;
            found[arm] = found[arm] with
            {
                Alpha = alpha,
                HalfWidth = StudentT.Critical(alpha, seeds - 1) * found[arm].Deviation / Math.Sqrt(seeds),
            };
        }

        return found;
    }

    /// <summary>Returns a difference that has neither a p-value nor an interval.</summary>
    public static PairedDifference SkipTest(double[] differences) => Untested(differences) with { P = null };

    private static PairedDifference Untested(double[] differences)
    {
        var (mean, deviation) = (differences.Average(), DeviationOf(differences));
        // Equal differences differ by rounding.
        return new(mean, deviation, deviation > 1e-9 * Math.Abs(mean)
            ? StudentT.TwoSided(mean * Math.Sqrt(differences.Length) / deviation, differences.Length - 1)
            : null, Alpha: 1, HalfWidth: null);
    }

    /// <summary>Standard deviation of a sample, its denominator n − 1; 0 for a single value.</summary>
    public static double DeviationOf(IReadOnlyList<double> values)
    {
        var mean = values.Average();
        return values.Count < 2 ? 0 : Math.Sqrt(values.Sum(value => (value - mean) * (value - mean)) / (values.Count - 1));
    }
}
