namespace Starling.Runs.Scores;

/// <summary>Reports once that several experiments do not record a measure.</summary>
internal static class MissingMetric
{
    /// <summary>Returns the error, or null if all of them record it.</summary>
    /// <param name="experiments">The name of each, and its evaluation columns.</param>
    public static string? Describe(Measure measure, IEnumerable<(string Name, IReadOnlyCollection<string> Columns)> experiments)
    {
        var lacking = experiments.Where(one => measure.ErrorFor(one.Name, one.Columns) is not null).ToArray();
        if (lacking is not [var first, ..])
            return null;
        var others = lacking.DistinctBy(one => one.Name).Count() - 1;
        var name = others == 0 ? first.Name : $"{first.Name} (and {others} more)";
        return measure.ErrorFor(name, [.. first.Columns.Where(column => lacking.All(one => one.Columns.Contains(column)))]);
    }
}
