namespace Starling.Runs.Formatting;

/// <summary>
/// Formats numbers for people, in the invariant culture: on the terminal, in reports and in figures. A missing value is a dash. Rounding
/// never turns another number into 0 or 1. The numbers in CSV and JSON files have fixed formats of their own.
/// </summary>
internal static class NumberFormat
{
    public const string Missing = "–";

    private static readonly (double Size, string Name)[] _bytes =
        [(1, "B"), (1e3, "kB"), (1e6, "MB"), (1e9, "GB"), (1e12, "TB"), (1e15, "PB")];

    /// <summary>Significant digits without trailing zeros: 0.05075, 1.316e-5, 0.99998684. All digits before the point are kept.</summary>
    /// <param name="digits">From 1 to 15. If the number would round to 1, they are those of its distance to 1.</param>
    public static string Number(double? number, int digits = 4)
    {
        if (number is not { } value)
            return Missing;
        var size = Math.Abs(value);
        if (size == 0 || !double.IsFinite(value))
            return value == 0 ? "0" : value.ToString(CultureInfo.InvariantCulture);
        if (size is < 1e-4 or >= 1e15)
        {
            var parts = Format(value, $"E{digits - 1}").Split('E');
            return $"{TrimZeros(parts[0])}e{int.Parse(parts[1], CultureInfo.InvariantCulture)}";
        }

        var roundsToOne = size is > 0.9 and < 1 && Math.Round(size, Math.Min(digits, 15)) == 1;
        return TrimZeros(Fixed(value, digits - 1 - Exponent(roundsToOne ? 1 - size : size)));
    }

    /// <summary>A fraction as a percentage, with more decimals near 0 and 1: 95.0 %, 99.9987 %.</summary>
    public static string Percent(double? fraction, int decimals = 1)
    {
        if (100 * fraction is not { } value)
            return Missing;
        var text = Format(value, $"F{decimals}");
        if (fraction is > 0 and < 1 && double.Parse(text, CultureInfo.InvariantCulture) is 0 or 100)
            text = fraction < 0.5 ? Number(value, 2) : TrimZeros(Fixed(value, 1 - Exponent(100 - value)));
        return $"{text} %";
    }

    /// <summary>A fraction that somebody chose, such as a target or a confidence level, with all its digits: 95 %, 99.25 %.</summary>
    public static string Level(double fraction) => $"{Number(100 * fraction, 12)} %";

    /// <summary>A count with thousands separators. A mean below 1,000 has four significant digits.</summary>
    public static string Count(double? count) => count >= 1000 ? Format(count.Value, "#,0.##") : Number(count);

    /// <summary>Returns "1 round" or "N rounds".</summary>
    internal static string FormatRounds(int rounds) => rounds == 1 ? "1 round" : $"{rounds} rounds";

    internal static string FormatClients(int clients, string noun = "client") => clients == 1 ? $"1 {noun}" : $"{clients} {noun}s";

    /// <summary>Bytes in decimal units: 999 B, 2.6 kB.</summary>
    public static string Bytes(double? bytes, int decimals = 1) => bytes is { } value && ScaleFor(Unit.Bytes, value) is var (size, name)
        ? $"{(size == 1 ? Number(value, 3) : Fixed(value / size, decimals))} {name}"
        : Missing;

    /// <summary>A duration in seconds, minutes, hours or days: 0.012 s, 0.5 s, 42 s, 2.5 h.</summary>
    public static string Duration(double? seconds, int digits = 2)
    {
        if (seconds is not { } value)
            return Missing;
        var (size, name) = ScaleFor(Unit.Seconds, value);
        return $"{(value < 0.1 ? Number(value, digits) : Fixed(value / size, digits - 1 - Exponent(Math.Max(1, value / size))))} {name}";
    }

    /// <summary>The label of a tick: 0.05, 1,500, 1e−6.</summary>
    public static string Tick(double value) =>
        Format(value, value != 0 && Math.Abs(value) is < 1e-4 or >= 1e7 ? "0.#########e0" : "#,0.##########").Replace('-', '−');

    public static string Fixed(double value, int decimals) => Format(value, $"F{Math.Clamp(decimals, 0, 16)}");

    /// <summary>Two significant digits with an exponent: 1.2e-7.</summary>
    public static string Scientific(double value) => Format(value, "0.0e0");

    /// <summary>The multiple of a unit in which a value is shown: its size in base units, and its name, which may be empty.</summary>
    public static (double Size, string Name) ScaleFor(Unit unit, double value) => unit switch
    {
        Unit.Share => (0.01, "%"),
        Unit.Bytes => _bytes.LastOrDefault(scale => scale.Size <= value, _bytes[0]),
        Unit.Seconds when value >= 48 * 3600 => (24 * 3600, "days"),
        Unit.Seconds when value >= 2 * 3600 => (3600, "h"),
        Unit.Seconds when value >= 120 => (60, "min"),
        Unit.Seconds => (1, "s"),
        _ => (1, ""),
    };

    private static int Exponent(double size) => (int)Math.Floor(PortableMath.Log10(size));

    private static string Format(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);

    private static string TrimZeros(string text) => text.Contains('.') ? text.TrimEnd('0').TrimEnd('.') : text;
}
