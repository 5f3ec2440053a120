namespace Starling.Algorithms.Privacy;

/// <summary>
/// Rényi differential privacy of the Gaussian mechanism on Poisson samples: Mironov, Talwar, Zhang, "Rényi differential privacy of the
/// sampled Gaussian mechanism", 2019. Orders are the integers 2 to 256, so that ε is an upper bound. The conversion to (ε, δ) is that of
/// Balle, Barthe, Gaboardi, Hsu, Sato, "Hypothesis testing interpretations and Rényi differential privacy", AISTATS 2020.
/// </summary>
/// <param name="q">Probability of each member to be in a sample, above 0 and at most 1.</param>
/// <param name="sigma">Noise multiplier σ: the noise's standard deviation over the largest norm of a contribution.</param>
/// <param name="period">The period of private SpiderBoost, whose sums of differences have the noise multiplier σ√period.</param>
internal sealed class RdpAccountant(double q, double sigma, int period = 1)
{
    public const int Highest = 256;

    // Standard deviations are found to this step.
    private const double Grain = 1e-4;

    private static readonly double[] _logFactorials = LogFactorials();

    private readonly double[] _rdp = [.. Enumerable.Range(2, Highest - 1).Select(order => Rdp(q, sigma, order))];

    private double[] RdpOfDifferences =>
        field ??= [.. Enumerable.Range(2, Highest - 1).Select(order => Rdp(q, sigma * Math.Sqrt(period), order))];

    /// <summary>ε after some steps, and the order at which it is smallest.</summary>
    /// <param name="steps">Noisy sums that were published, 0 or more.</param>
    /// <param name="delta">δ, above 0 and below 1.</param>
    /// <param name="differences">How many of the steps were sums of differences.</param>
    public (double Epsilon, int Order) After(long steps, double delta, long differences = 0)
    {
        if (steps == 0)
            return (0, 2);
        if (sigma == 0)
            return (double.PositiveInfinity, 2);
        return Enumerable.Range(2, Highest - 1).Select(a => (Epsilon: Convert(a, Composed(a - 2), delta), a)).MinBy(one => one.Epsilon);

        double Composed(int i) => ((steps - differences) * _rdp[i]) + (differences == 0 ? 0 : differences * RdpOfDifferences[i]);
    }

    /// <summary>The smallest noise multiplier, a multiple of 10⁻⁴, with which ε stays below a bound.</summary>
    /// <param name="q">Probability of each member to be in a sample.</param>
    /// <param name="steps">Noisy sums of the whole run.</param>
    /// <param name="delta">δ.</param>
    /// <param name="target">The bound, above 0.</param>
    /// <param name="differences">How many of the steps are sums of differences.</param>
    /// <param name="period">The period of private SpiderBoost.</param>
    /// <exception cref="InputException">No noise is enough: orders end at 256.</exception>
    public static double NoiseFor(double q, long steps, double delta, double target, long differences = 0, int period = 1)
    {
        var least = Enumerable.Range(2, Highest - 1).Min(a => Convert(a, 0, delta));
        if (target <= least)
        {
            throw new InputException(
                $"target_epsilon: no amount of noise can guarantee {target} with delta {delta}; use a value greater than {least:0.####}.");
        }

        return FindSmallestNoise(noise => new RdpAccountant(q, noise, period).After(steps, delta, differences).Epsilon <= target);
    }

    /// <summary>Returns the smallest multiple of 10⁻⁴ that is enough noise. There must be one.</summary>
    public static double FindSmallestNoise(Predicate<double> isEnough)
    {
        bool IsEnough(long grains) => isEnough(grains * Grain);
        long low = 0, high = 1;
        while (!IsEnough(high))
            (low, high) = (high, high * 2);
        while (high - low > 1)
        {
            var middle = low + ((high - low) / 2);
            (low, high) = IsEnough(middle) ? (low, middle) : (middle, high);
        }

        return high / 10_000.0;
    }

    /// <summary>Returns the ε that a Rényi divergence of order a implies.</summary>
    public static double Convert(int a, double rdp, double delta) => Math.Max(
        0, rdp + PortableMath.Log((a - 1.0) / a) - ((PortableMath.Log(delta) + PortableMath.Log(a)) / (a - 1)));

    /// <summary>Returns the Rényi divergence of order a of one step.</summary>
    // ln Σ_k C(a,k) (1 − q)^(a−k) q^k exp((k² − k)/(2σ²)) / (a − 1): no term is negative.
    public static double Rdp(double q, double sigma, int a)
    {
        if (sigma == 0 || q == 1)
            return a / (2 * sigma * sigma);
        var (here, away, terms) = (PortableMath.Log(q), PortableMath.Log(1 - q), new double[a + 1]);
        for (var k = 0; k <= a; k++)
        {
            terms[k] = _logFactorials[a] - _logFactorials[k] - _logFactorials[a - k] + ((a - k) * away) + (k * here)
                + (((k * (double)k) - k) / (2 * sigma * sigma));
        }

        var largest = terms.Max();
        return (largest + PortableMath.Log(terms.Sum(term => PortableMath.Exp(term - largest)))) / (a - 1);
    }

    private static double[] LogFactorials()
    {
        var logs = new double[Highest + 1];
        for (var k = 2; k <= Highest; k++)
            logs[k] = logs[k - 1] + PortableMath.Log(k);
        return logs;
    }
}
