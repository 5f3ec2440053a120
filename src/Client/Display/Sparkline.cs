namespace Starling.Client.Display;

/// <summary>A curve in one line of text, from ▁ for the lowest value to █ for the highest.</summary>
internal static class Sparkline
{
    private const string Levels = "▁▂▃▄▅▆▇█";

    /// <summary>Draws values, of which each character shows the last one of its stretch.</summary>
    /// <param name="values">The values in their order.</param>
    /// <param name="width">Most characters.</param>
    public static string Draw(IReadOnlyList<double> values, int width)
    {
        var count = Math.Min(width, values.Count);
        var shown = Enumerable.Range(1, count).Select(i => values[((int)((long)values.Count * i / count)) - 1]).ToArray();
        var (low, high) = (shown.DefaultIfEmpty().Min(), shown.DefaultIfEmpty().Max());
        return string.Concat(shown.Select(value => Levels[(int)Math.Round((Levels.Length - 1) * Share(value))]));

        double Share(double value) => high > low ? (value - low) / (high - low) : 0;
    }
}
