namespace Starling.Timing.Clients;

/// <summary>A kind of machine, in round figures of our own: nobody measured them.</summary>
/// <param name="Name">Its name in <c>shares</c>.</param>
/// <param name="Slowness">How many times longer a sample takes than on <c>server</c>.</param>
/// <param name="Down">Bits per second from the server.</param>
/// <param name="Up">Bits per second to the server.</param>
/// <param name="Latency">Of a message, nanoseconds.</param>
internal sealed record Profile(string Name, double Slowness, long Down, long Up, long Latency)
{
    private const long Mbit = 1_000_000, Millisecond = 1_000_000;
    private const double Tolerance = 1e-9;

    public static IReadOnlyList<Profile> All { get; } =
    [
        new("server", 1, 1000 * Mbit, 1000 * Mbit, 1 * Millisecond),
        new("laptop", 4, 100 * Mbit, 20 * Mbit, 10 * Millisecond),
        new("phone", 16, 50 * Mbit, 10 * Mbit, 40 * Millisecond),
        new("raspberry-pi", 32, 50 * Mbit, 10 * Mbit, 20 * Millisecond),
    ];

    /// <summary>Option <c>shares</c>: which part of the clients has which profile.</summary>
    public static Option Shares { get; } =
        new("shares", OptionKind.Section, "Fraction of the clients with each hardware profile. The fractions must sum to 1.")
        {
            Section = new(
            [
                .. All.Select(profile => Option.Fraction(profile.Name, 0, $"Fraction of the clients with the {profile.Name} profile.")),
            ]),
        };

    /// <summary>Deals profiles to the clients, each by its own draw.</summary>
    /// <param name="shares">By name.</param>
    /// <param name="key">The section, for messages.</param>
    /// <exception cref="InputException">The shares do not add up to 1.</exception>
    public static Profile[] Deal(OptionValues shares, Population clients, Purpose purpose, string key)
    {
        var ends = new double[All.Count];
        for (var (i, sum) = (0, 0.0); i < ends.Length; i++)
            ends[i] = sum += shares.Number(All[i].Name);
        if (Math.Abs(ends[^1] - 1) > Tolerance)
            throw new InputException($"{key}.shares: the shares sum to {ends[^1]}, not 1; change one of them.");
        return [.. Enumerable.Range(0, clients.Clients).Select(client => Of(clients.Key.ForClient(client).Stream(purpose).NextDouble()))];

        // Rounding may leave the last end below 1.
        Profile Of(double draw) =>
            All[Array.FindIndex(ends, end => draw < end) is >= 0 and var found ? found : Array.IndexOf(ends, ends[^1])];
    }
}
