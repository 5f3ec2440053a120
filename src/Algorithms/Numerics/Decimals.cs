using System.Globalization;

namespace Starling.Algorithms.Numerics;

/// <summary>Recovers the number that a user wrote, so that ⌈1.1 · 10⌉ is 11.</summary>
internal static class Decimals
{
    /// <summary>Rounds to 15 significant digits. A cast keeps the binary error, and makes 1.1 into 1.100000000000000088….</summary>
    /// <exception cref="OverflowException">The value is too large.</exception>
    public static decimal FromDouble(double value) =>
        decimal.Parse(value.ToString("G15", CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture);
}
