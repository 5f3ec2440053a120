namespace Starling.Algorithms.Robustness;

/// <summary>The mean, which one wrong vector moves anywhere.</summary>
internal sealed class Mean : IAggregator
{
    public static Kind<IAggregator, Problem> Kind { get; } =
        new("mean", "The mean, with the algorithm's own weighting.", [], (_, _) => new Mean());

    int? IAggregator.LeastToFilter => null;

    public Vector Of(IReadOnlyList<Vector> vectors, Vector last) => Coordinates.Mean(vectors);
}

/// <summary>
/// The median of each coordinate; of an even number the mean of the two in the middle. Yin, Chen, Ramchandran, Bartlett, "Byzantine-robust
/// distributed learning: towards optimal statistical rates", ICML 2018, Algorithm 1, option I.
/// </summary>
internal sealed class Median : IAggregator
{
    public static Kind<IAggregator, Problem> Kind { get; } =
        new("median", "The coordinate-wise median (Yin et al., ICML 2018).", [], (_, _) => new Median());

    int? IAggregator.LeastToFilter => 3;

    public Vector Of(IReadOnlyList<Vector> vectors, Vector last) => Coordinates.TrimmedMean(vectors, (vectors.Count - 1) / 2);
}

/// <summary>
/// The mean of each coordinate without its ⌊βS⌋ smallest and largest values: Yin et al., ICML 2018, Algorithm 1, option II.
/// </summary>
/// <param name="beta">Share β that is left out at each end, 0 to below 0.5.</param>
internal sealed class TrimmedMean(double beta) : IAggregator
{
    // A share such as 0.3 of 10 must leave out 3, whatever its last bit.
    private const double Slack = 1e-9;

    public static Kind<IAggregator, Problem> Kind { get; } = new(
        "trimmed_mean",
        "The coordinate-wise trimmed mean (Yin et al., ICML 2018).",
        [Option.NonNegative(
            "trim", null, "Fraction β of the values that is discarded at each end.") with { Max = 0.5, MaxExclusive = true }],
        (o, _) => new TrimmedMean(o.Number("trim")));

    int? IAggregator.LeastToFilter => beta == 0 ? null : (int)Math.Ceiling((1 - Slack) / beta);

    public Vector Of(IReadOnlyList<Vector> vectors, Vector last) =>
        Coordinates.TrimmedMean(vectors, (int)Math.Floor((beta * vectors.Count) + Slack));
}
