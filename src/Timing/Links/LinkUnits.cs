using System.Text.RegularExpressions;

namespace Starling.Timing.Links;

/// <summary>Units of bandwidth and latency, as people and tools write them in tables.</summary>
internal static partial class LinkUnits
{
    /// <summary>Returns the bits per second of a unit such as Mbit, Gbit/s, Mbps or MB/s, or null if it is unknown or ambiguous.</summary>
    public static double? OfRate(string unit)
    {
        if (Rate().Match(unit) is not { Success: true } match)
            return null;
        var (prefix, size) = (match.Groups["prefix"].Value, match.Groups["size"].Value);

        // MBPS and mb/s have lost the case that tells bits from bytes.
        if ((size == "B" && unit.EndsWith("PS", StringComparison.Ordinal))
            || (size == "b" && prefix is "m" or "g" && !unit.EndsWith("bps", StringComparison.Ordinal)))
            return null;
        var bits = size == "B" || size.StartsWith("byte", StringComparison.OrdinalIgnoreCase) ? 8.0 : 1.0;
        for (var power = prefix.Length == 0 ? 0 : "KMGT".IndexOf(char.ToUpperInvariant(prefix[0])) + 1; power > 0; power--)
            bits *= prefix.Length == 2 ? 1024 : 1000;
        return bits;
    }

    /// <summary>Returns the nanoseconds of a unit such as s, ms or µs, or null if it is unknown.</summary>
    public static double? OfTime(string unit) => unit.ToLowerInvariant() switch
    {
        "s" or "sec" or "second" or "seconds" => 1e9,
        "ms" or "msec" or "millisecond" or "milliseconds" => 1e6,
        "us" or "\u00B5s" or "\u03BCs" or "usec" or "microsecond" or "microseconds" => 1e3,
        "ns" or "nsec" or "nanosecond" or "nanoseconds" => 1,
        _ => null,
    };

    [GeneratedRegex(
        "^(?<prefix>[kmgt]i?)?(?<size>bits?|bytes?|b)(?:ps|(?:/|[_ -](?:per[_ -])?)s(?:ec|econd)?)?$",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex Rate();
}
