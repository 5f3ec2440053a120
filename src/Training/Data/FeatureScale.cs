namespace Starling.Training.Data;

/// <summary>Finds features so large or so small that usual learning rates diverge or stall.</summary>
internal static class FeatureScale
{
    private const double Large = 30, Small = 0.003;

    // In a smaller table, the scale could be chance.
    private const int MinRows = 30;

    // The features are judged by this many values at most.
    private const int MaxValues = 1 << 20;

    /// <summary>Whether a typical value of a feature, other than 0, is very large or very small.</summary>
    public static bool IsExtreme(double magnitude) => magnitude is > Large or (> 0 and < Small);

    /// <summary>Says which feature needs normalisation, or returns null.</summary>
    /// <param name="columns">The column of each feature, or null.</param>
    public static string? Describe(Dataset samples, IReadOnlyList<string>? columns)
    {
        if (samples is { Count: < MinRows, Image: null })
            return null;
        var features = Measure(samples);
        var (feature, scale) = features.Select(one => one.OfAll).Index().MaxBy(one => one.Item);
        if (!(scale > Large))
        {
            // Among many features of an array, a few are usually negligible.
            var small = features.Select(one => one.OfNonZero).Index().Where(one => one.Item < Small).ToArray();
            if (small.Length == 0 || (columns is null && 10 * small.Length < features.Length))
                return null;
            (feature, scale) = small.MinBy(one => one.Item);
        }

        var subject = columns is null ? $"feature {feature} has" : $"column '{columns[feature]}' has";
        return FormattableString.Invariant($"{(samples.Image is null ? subject : "the pixels have")} values of magnitude {scale:g3}");
    }

    // Root mean squares for each feature, or for each channel of images. A sparse feature is not small because of its zeros.
    private static (double OfAll, double OfNonZero)[] Measure(Dataset samples)
    {
        var rows = Math.Min(samples.Count, Math.Max(MinRows, MaxValues / samples.Features));
        var sums = new (double Squares, int NonZero)[samples.Image?.Channels ?? samples.Features];
        var perSum = samples.Features / sums.Length;
        var values = new double[samples.Features];
        for (var row = 0; row < rows; row++)
        {
            samples.GatherDouble([(int)((long)row * samples.Count / rows)], values);
            for (var i = 0; i < values.Length; i++)
            {
                sums[i / perSum].Squares += values[i] * values[i];
                sums[i / perSum].NonZero += values[i] == 0 ? 0 : 1;
            }
        }

        return Array.ConvertAll(sums, sum => (Math.Sqrt(sum.Squares / rows / perSum), Math.Sqrt(sum.Squares / sum.NonZero)));
    }
}
