namespace Starling.Runs.Observations;

/// <summary>
/// A metric over the evaluated rounds, as means over a tenth of them, three at least, so that no single round decides.
/// </summary>
internal sealed class Trend
{
    // With fewer, three of them are no short part of the run.
    private const int Fewest = 20;

    private readonly (int Round, double Value)[] _points;

    private Trend((int Round, double Value)[] points) => _points = points;

    /// <summary>The trend of a metric; null where it was evaluated in fewer than 20 rounds.</summary>
    /// <param name="records">All rounds.</param>
    /// <param name="metric">Its value in a round, or null.</param>
    public static Trend? FromRecords(IReadOnlyList<RoundRecord> records, Func<RoundRecord, double?> metric)
    {
        (int, double)[] points = [.. from r in records let value = metric(r) where value is not null select (r.Round, value.Value)];
        return points.Length < Fewest ? null : new(points);
    }

    /// <summary>Mean over the first tenth.</summary>
    public double First => Mean(Tenth);

    /// <summary>Mean over the tenth in the middle.</summary>
    public double Middle => Mean((_points.Length + Tenth) / 2);

    /// <summary>Mean over the tenth before the last.</summary>
    public double Before => Mean(_points.Length - Tenth);

    /// <summary>Mean over the last tenth.</summary>
    public double Last => Mean(_points.Length);

    /// <summary>Rounds of the last tenth.</summary>
    public int RoundsOfLast => _points[^1].Round - _points[^(Tenth + 1)].Round;

    /// <summary>Highest mean over a tenth in the first three quarters.</summary>
    public double EarlyHighest => Early.Max();

    /// <summary>Lowest mean over a tenth in the first three quarters.</summary>
    public double EarlyLowest => Early.Min();

    /// <summary>Changes from one evaluation to the next in the second half.</summary>
    public IReadOnlyList<double> Changes => [.. Enumerable.Range(_points.Length / 2, (_points.Length - 1) / 2).Select(Change)];

    /// <summary>
    /// By how much the means of two tenths may differ by chance: two standard deviations, where the values scatter as
    /// <see cref="Changes"/> say.
    /// </summary>
    public double Chance => 2 * Math.Sqrt(Changes.Average(change => change * change) / Tenth);

    private IEnumerable<double> Early => Enumerable.Range(1, 3 * _points.Length / 4 / Tenth).Select(number => Mean(number * Tenth));

    private int Tenth => Math.Max(3, _points.Length / 10);

    private double Change(int index) => _points[index].Value - _points[index - 1].Value;

    private double Mean(int end) => _points.Skip(end - Tenth).Take(Tenth).Average(point => point.Value);
}
