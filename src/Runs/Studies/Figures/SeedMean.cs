namespace Starling.Runs.Studies.Figures;

/// <summary>A point of a mean curve, in a study's figure and on a page.</summary>
/// <param name="Index">The round, 0-based.</param>
/// <param name="Values">The value of each seed.</param>
internal sealed record SeedMean(int Index, double[] Values, double Mean)
{
    /// <summary>Averages the rounds that were evaluated with every seed. The first and the last of them are always kept.</summary>
    /// <param name="seeds">The value of each seed in each round.</param>
    public static IEnumerable<SeedMean> Compute(Measure measure, IReadOnlyList<double?[]> seeds, int maxPoints)
    {
        var length = seeds.Count == 0 ? 0 : seeds.Min(values => values.Length);
        int[] common = [.. Enumerable.Range(0, length).Where(i => seeds.All(values => values[i] is not null))];
        var step = (common.Length + maxPoints - 1) / maxPoints;
        return from index in common.Where((_, i) => i % step == 0 || i == common.Length - 1)
               let values = seeds.Select(values => values[index]!.Value).ToArray()
               where values.All(measure.IsOnScale)
               select new SeedMean(index, values, measure.Average(values));
    }
}
