namespace Starling.Runs.Drawings;

/// <summary>The colours and dash patterns of all figures.</summary>
internal static class Palette
{
    public const string Background = "#ffffff", Ink = "#1e293b", Faint = "#64748b", Axis = "#94a3b8", Grid = "#e2e8f0";

    /// <summary>The number of series after which the colours repeat.</summary>
    public const int Colours = 8;

    private static readonly double[][] _dashes = [[], [5, 2], [1.5, 1.5], [6, 1.5, 1.5, 1.5]];

    /// <summary>Every colour with its replacement on a dark screen, the colours of series first.</summary>
    public static IReadOnlyList<(string Light, string Dark)> All { get; } =
    [
        ("#2563eb", "#60a5fa"), ("#d97706", "#fbbf24"), ("#059669", "#34d399"), ("#dc2626", "#f87171"),
        ("#7c3aed", "#a78bfa"), ("#0891b2", "#22d3ee"), ("#be185d", "#f472b6"), ("#4d7c0f", "#a3e635"),
        (Background, "#0f172a"), (Ink, "#e2e8f0"), (Faint, "#94a3b8"), (Axis, "#64748b"), (Grid, "#263244"),
    ];

    public static string Colour(int series) => All[series % Colours].Light;

    /// <summary>The pen of a curve. Dash pattern 0 is solid, and the patterns repeat after four.</summary>
    public static Pen Curve(int series, int pattern) => new(Colour(series), 1.3, _dashes[pattern % _dashes.Length]);
}
