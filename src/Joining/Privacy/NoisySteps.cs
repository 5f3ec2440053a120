using Starling.Algorithms.Privacy;

namespace Starling.Joining.Privacy;

/// <summary>The noisy sums of one update. Both the computation and its charge follow from these numbers alone.</summary>
/// <param name="BatchSize">B. Each row is drawn with probability B / <paramref name="Samples"/>, and each sum is divided by B.</param>
/// <param name="Samples">The public number of rows, at least B.</param>
internal sealed record NoisySteps(int Count, int BatchSize, int Samples, double Clip, double NoiseMultiplier)
{
    public const double MaxNumber = 1000;

    private const int MaxSteps = 10_000;

    // These are far above the rounding errors of the accountant, which could otherwise make a tiny charge negative.
    private const double RelativeMargin = 1e-9;
    private const double AbsoluteMargin = 1e-12;

    /// <exception cref="PrivacyRefusal">The experiment has no DP-SGD, or numbers that are too extreme.</exception>
    public static NoisySteps From(LocalOptions local, int samples)
    {
        if (local.Privacy is not { } privacy)
            throw new PrivacyRefusal("local.privacy", "it is missing; have it set to dp_sgd with clip and noise_multiplier");
        var batchSize = Math.Min(local.BatchSize ?? samples, samples);
        var count = local.CountSteps(samples);
        if (count is not (>= 1 and <= MaxSteps))
            throw new PrivacyRefusal("local.steps", $"have a round limited to {MaxSteps} steps");
        return new((int)count, batchSize, samples, ReadNumber(privacy, "clip"), ReadNumber(privacy, "noise_multiplier"));
    }

    /// <summary>Returns an upper bound on the Rényi divergence of one update.</summary>
    public double ComputeCharge(int order)
    {
        var step = RdpAccountant.Rdp((double)BatchSize / Samples, NoiseMultiplier, order);
        return Count * ((Math.Max(0, step) * (1 + RelativeMargin)) + AbsoluteMargin);
    }

    private static double ReadNumber(OptionValues privacy, string key) =>
        privacy.NumberOrNull(key) is >= 0.001 and <= MaxNumber and var value
            ? value
            : throw new PrivacyRefusal($"local.privacy.{key}", $"have it set to a number from 0.001 to {MaxNumber}");
}
