namespace Starling.Timing.Presence;

/// <summary>Clients come and go, each for spans of random length: exponential, and as if they had done so for ever.</summary>
/// <param name="key">Random address of the experiment.</param>
/// <param name="clients">Number of clients N.</param>
/// <param name="on">Mean length of a presence, nanoseconds.</param>
/// <param name="off">Mean length of an absence, nanoseconds.</param>
internal sealed class OnOffAvailability(RandomKey key, int clients, long on, long off) : Availability
{
    public static Kind<Availability, Population> Kind { get; } = new(
        "on-off",
        "Each client alternates between online and offline intervals of random length.",
        [
            Option.Time("on", null, "Mean length of an online interval.") with { MinExclusive = true },
            Option.Time("off", null, "Mean length of an offline interval.") with { MinExclusive = true },
        ],
        (o, population) => new OnOffAvailability(population.Key, population.Clients, o.Nanoseconds("on"), o.Nanoseconds("off")));

    // Where the last question about each client ended; a function of its number, so that it need not be kept in a checkpoint.
    private readonly Stay[] _stays = new Stay[clients];

    public override (bool IsThere, long Until) At(int client, long time)
    {
        ref var stay = ref _stays[client];
        if (stay.To == 0 || time < stay.From)
            stay = First(client);
        while (time >= stay.To)
            stay = After(client, stay);
        return (stay.IsThere, stay.To);
    }

    private Stay First(int client)
    {
        var draws = key.ForClient(client).Stream(Purpose.Availability);
        var isThere = draws.NextDouble() < (double)on / ((double)on + off);
        return new(0, 0, Length(draws, isThere), isThere);
    }

    private Stay After(int client, Stay stay)
    {
        var number = stay.Number + 1;
        var length = Length(key.AtRound(number).ForClient(client).Stream(Purpose.Availability), !stay.IsThere);
        return new(number, stay.To, stay.To + length, !stay.IsThere);
    }

    private long Length(RandomStream draws, bool isThere) =>
        Math.Max(1, Nanoseconds.Round(-(isThere ? on : off) * PortableMath.Log(1 - draws.NextDouble())));

    private readonly record struct Stay(int Number, long From, long To, bool IsThere);
}
