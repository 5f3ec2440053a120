namespace Starling.Runs.Scores;

/// <summary>Recognises a run that diverges but ends before its loss overflows.</summary>
internal static class Explosion
{
    private const double Growth = 1e3;

    // No data gives a loss of this size, so it needs no earlier evaluation to compare with.
    private const double Absurd = 1e20;

    /// <summary>Whether a loss exploded.</summary>
    /// <param name="first">Its first evaluation.</param>
    /// <param name="last">Its last evaluation.</param>
    public static bool Between(double? first, double? last) => last > Absurd || (first > 0 && last > Growth * Math.Max(1, first.Value));
}
