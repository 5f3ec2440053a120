namespace Starling.Runs.Statistics;

/// <summary>An arm's result as a multiple of the baseline's.</summary>
/// <param name="Mean">The geometric mean of the seeds' ratios, so that swapping the arms gives its inverse.</param>
/// <param name="Low">The lower end of its t interval; null for one seed or equal ratios.</param>
/// <param name="High">The upper end.</param>
internal sealed record Ratio(double Mean, double? Low, double? High)
{
    // The interval of two seeds can exceed the range of a double.
    private const double MaxLogarithm = 700;

    public static Ratio FromLogarithms(PairedDifference test) => test is { Low: { } low, High: { } high }
        ? new(Exponentiate(test.Mean), Exponentiate(low), Exponentiate(high))
        : new(Exponentiate(test.Mean), null, null);

    public static double Exponentiate(double logarithm) => PortableMath.Exp(Math.Clamp(logarithm, -MaxLogarithm, MaxLogarithm));

    public override string ToString() => Low is null ? Format(Mean) : $"{Format(Mean)} ({Format(Low)} to {Format(High)})";

    private static string Format(double? ratio) => NumberFormat.Number(ratio, 3);
}
