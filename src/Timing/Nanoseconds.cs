namespace Starling.Timing;

/// <summary>
/// Makes simulated times. Each is rounded once, here, to whole nanoseconds; from then on whole numbers are added and compared, and nothing
/// else, so that the order of events is the same on every computer.
/// </summary>
internal static class Nanoseconds
{
    public const long PerSecond = 1_000_000_000;

    private const ulong WorkPerByte = 8 * (ulong)PerSecond;
    private const long MostInOneWord = (long)(ulong.MaxValue / WorkPerByte);

    /// <summary>To the nearest whole number, half to even.</summary>
    /// <exception cref="OverflowException">It is beyond 292 years.</exception>
    public static long Round(double nanoseconds) => (long)Math.Round(nanoseconds, MidpointRounding.ToEven);

    /// <inheritdoc cref="Round"/>
    public static long FromSeconds(double seconds) => Round(seconds * PerSecond);

    /// <summary>The time that a message takes over a link without latency, ⌈8·10⁹·bytes / rate⌉.</summary>
    /// <param name="bytes">Length of the message.</param>
    /// <param name="rate">Bits per second, at least 1; null for an unlimited link.</param>
    public static long OfTransfer(long bytes, long? rate) => rate switch
    {
        null => 0,
        { } limit when bytes < MostInOneWord => (long)Ceiling((ulong)bytes * WorkPerByte, (ulong)limit),
        { } limit => (long)((((UInt128)bytes * WorkPerByte) + (ulong)limit - 1) / (ulong)limit),
    };

    /// <summary>Runs a step that advances simulated time, and reports an overflow as an error with a remedy.</summary>
    /// <exception cref="StarlingException">Simulated time exceeds 292 years.</exception>
    public static T Guard<T>(Func<T> advance)
    {
        try
        {
            return advance();
        }
        catch (OverflowException e)
        {
            throw new StarlingException(
                "Simulated time exceeds the limit of 292 years; make clients or links faster, or use fewer rounds.", e);
        }
    }

    private static ulong Ceiling(ulong work, ulong rate)
    {
        var whole = work / rate;
        return whole * rate == work ? whole : whole + 1;
    }
}
