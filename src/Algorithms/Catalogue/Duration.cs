using System.Buffers;
using System.Globalization;

namespace Starling.Algorithms.Catalogue;

/// <summary>A duration, written as a number and one of the units ns, us, ms, s, min and h, such as <c>5ms</c>.</summary>
/// <param name="Nanoseconds">The duration in nanoseconds.</param>
public readonly record struct Duration(long Nanoseconds)
{
    private static readonly NumberWithUnit _form = new(
        ("h", 3_600_000_000_000), ("min", 60_000_000_000), ("s", 1_000_000_000), ("ms", 1_000_000), ("us", 1_000), ("ns", 1));

    /// <summary>
    /// Parses a duration and rounds it to nanoseconds, half to even. Returns null if the text is invalid. 0 needs no unit.
    /// </summary>
    public static Duration? Parse(string text) => text == "0" ? default(Duration) : _form.Parse(text) is { } value ? new(value) : null;

    /// <summary>Formats the value for <see cref="Parse"/>, in the largest unit that gives an integer.</summary>
    public override string ToString() => Nanoseconds == 0 ? "0s" : _form.Write(Nanoseconds);
}

/// <summary>A bit rate, written as a number and one of the units bit, kbit, Mbit and Gbit, each meaning per second.</summary>
/// <param name="BitsPerSecond">The rate in bits per second, at least 1.</param>
public readonly record struct BitRate(long BitsPerSecond)
{
    private static readonly NumberWithUnit _form = new(("Gbit", 1_000_000_000), ("Mbit", 1_000_000), ("kbit", 1_000), ("bit", 1));

    /// <summary>Parses a bit rate and rounds it to bits per second, half to even. Returns null if the text is invalid.</summary>
    public static BitRate? Parse(string text) => _form.Parse(text) is { } value ? new(value) : null;

    /// <summary>Formats the value for <see cref="Parse"/>, in the largest unit that gives an integer.</summary>
    public override string ToString() => _form.Write(BitsPerSecond);
}

/// <summary>Reads and writes whole multiples of a smallest unit.</summary>
/// <param name="units">Names and sizes, largest first; the last size is 1.</param>
internal sealed class NumberWithUnit(params (string Name, long Size)[] units)
{
    private const int MaxDigits = 28;
    private static readonly SearchValues<char> _digits = SearchValues.Create("0123456789.");

    public long? Parse(string text)
    {
        var digits = text.AsSpan().IndexOfAnyExcept(_digits);
        if (digits is <= 0 or > MaxDigits || !char.IsAsciiDigit(text[0]) || !char.IsAsciiDigit(text[digits - 1]))
            return null;
        var size = Array.Find(units, unit => text.AsSpan(digits).TrimStart(' ').SequenceEqual(unit.Name)).Size;
        const NumberStyles style = NumberStyles.AllowDecimalPoint;
        if (size == 0 || !decimal.TryParse(text.AsSpan(0, digits), style, CultureInfo.InvariantCulture, out var number))
            return null;
        return number <= (decimal)long.MaxValue / size ? (long)Math.Round(number * size, MidpointRounding.ToEven) : null;
    }

    public string Write(long value)
    {
        var (name, size) = Array.Find(units, unit => value % unit.Size == 0);
        return string.Create(CultureInfo.InvariantCulture, $"{value / size}{name}");
    }
}
