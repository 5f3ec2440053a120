namespace Starling.Timing.Presence;

/// <summary>Clients are there once a day, or in another period, each at its own hour.</summary>
/// <param name="on">Length of the presence in each period, nanoseconds.</param>
/// <param name="period">Nanoseconds, more than <paramref name="on"/>.</param>
/// <param name="shifts">How long each client's period has been running at the start, nanoseconds, shape (N).</param>
internal sealed class DiurnalAvailability(long on, long period, long[] shifts) : Availability
{
    public static Kind<Availability, Population> Kind { get; } = new(
        "diurnal",
        "Each client is online once per period (by default a day), at its own time.",
        [
            Option.Time("on", null, "How long a client is online in each period.") with { MinExclusive = true },
            Option.Time("period", new Duration(24 * 3600 * Nanoseconds.PerSecond), "Length of the period."),
            Option.Time("spread", null, "The times at which clients come online are spread over this interval.") with
            {
                Required = false, DefaultText = "the period",
            },
        ],
        From);

    public override (bool IsThere, long Until) At(int client, long time)
    {
        var hour = (time + shifts[client]) % period;
        return hour < on ? (true, time + on - hour) : (false, time + period - hour);
    }

    private static string Text(long nanoseconds) => $"{new Duration(nanoseconds)}";

    private static DiurnalAvailability From(OptionValues options, Population clients)
    {
        var (on, period) = (options.Nanoseconds("on"), options.Nanoseconds("period"));
        var spread = options.NanosecondsOrNull("spread") ?? period;
        string[] faults =
        [
            .. period > on
                ? []
                : (string[])[$"availability.period: {Text(period)} must be longer than availability.on ({Text(on)}); "
                    + "increase it, or use kind: always."],
            .. spread <= period
                ? []
                : (string[])[$"availability.spread: {Text(spread)} is longer than the period ({Text(period)}); shorten it."],
        ];
        if (faults.Length > 0)
            throw new InputException(faults);
        return new(on, period, [.. Enumerable.Range(0, clients.Clients).Select(Shift)]);

        long Shift(int client) => (long)(clients.Key.ForClient(client).Stream(Purpose.Availability).NextDouble() * spread);
    }
}
