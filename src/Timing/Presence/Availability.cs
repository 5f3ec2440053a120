namespace Starling.Timing.Presence;

/// <summary>When clients are there: what a kind of section <c>availability</c> makes. Not thread-safe.</summary>
public abstract class Availability
{
    /// <summary>The kinds of section <c>availability</c>.</summary>
    public static IReadOnlyList<Kind<Availability, Population>> Kinds { get; } =
    [
        new("always", "Every client is always online.", [], (_, _) => new AlwaysThere()), OnOffAvailability.Kind, DiurnalAvailability.Kind,
        ListedAvailability.Kind,
    ];

    /// <summary>Whether all clients are always there.</summary>
    public virtual bool IsAlways => false;

    /// <summary>Whether a client is there at an instant, and until when that stays so.</summary>
    /// <param name="client">Client, 0-based.</param>
    /// <param name="time">The instant, nanoseconds from 0 on.</param>
    /// <returns>The first instant at which it is different, or the largest number for never.</returns>
    public abstract (bool IsThere, long Until) At(int client, long time);

    /// <summary>The instant at which a client has worked for some time while it was there; the largest number for never.</summary>
    /// <param name="client">Client, 0-based.</param>
    /// <param name="start">When it begins.</param>
    /// <param name="work">Nanoseconds of work.</param>
    public long EndOfWork(int client, long start, long work)
    {
        while (true)
        {
            var (isThere, until) = At(client, start);
            if (isThere && (until == long.MaxValue || until - start >= work))
                return start + work;
            if (until == long.MaxValue)
                return until;
            work -= isThere ? until - start : 0;
            start = until;
        }
    }
}

/// <summary>Every client is always there.</summary>
internal sealed class AlwaysThere : Availability
{
    public override bool IsAlways => true;

    public override (bool IsThere, long Until) At(int client, long time) => (true, long.MaxValue);
}
