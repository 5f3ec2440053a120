namespace Starling.Runs.Charts;

/// <summary>Curves over a common horizontal axis. The position of a curve in the list determines its colour.</summary>
internal sealed record Chart(string Title, Quantity X, Quantity Y, IReadOnlyList<Series> Curves)
{
    public bool IsEmpty => Curves.All(curve => curve.Points.Count == 0);
}

/// <summary>A named curve.</summary>
/// <param name="Name">Its name in the legend.</param>
/// <param name="Points">Its points in base units, by ascending x.</param>
/// <param name="Dashed">Whether it is dashed, so that a curve below it stays visible.</param>
internal sealed record Series(string Name, IReadOnlyList<Point> Points, bool Dashed = false)
{
    /// <summary>Makes a curve of the points whose coordinates are known and finite.</summary>
    public static Series Finite(string name, IEnumerable<(double X, double? Y)> points) => new(
        name,
        [.. points.Where(p => double.IsFinite(p.X) && p.Y is { } y && double.IsFinite(y)).Select(p => new Point(p.X, p.Y!.Value))]);

    /// <summary>Keeps at most so many points: the first, the last, and the lowest and highest of each interval between them.</summary>
    public IReadOnlyList<Point> Downsample(int limit)
    {
        if (Points.Count <= limit)
            return Points;
        var (kept, intervals, inner) = (new List<Point>(limit) { Points[0] }, (limit / 2) - 1, Points.Count - 2L);
        for (var i = 0; i < intervals; i++)
        {
            var (from, to) = (1 + (int)(inner * i / intervals), 1 + (int)(inner * (i + 1) / intervals));
            var low = Enumerable.Range(from, to - from).MinBy(k => Points[k].Y);
            var high = Enumerable.Range(from, to - from).MaxBy(k => Points[k].Y);
            kept.AddRange(low == high ? [Points[low]] : [Points[Math.Min(low, high)], Points[Math.Max(low, high)]]);
        }

        return [.. kept, Points[^1]];
    }
}
