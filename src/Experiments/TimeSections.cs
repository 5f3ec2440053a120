namespace Starling.Experiments;

/// <summary>The <c>devices</c> section: the clients' computation times.</summary>
/// <param name="Kind">The kind, <c>log-normal</c> for example.</param>
/// <param name="Overhead">Fixed time added to the computation of every dispatch (one task given to one client).</param>
/// <param name="Jitter">Standard deviation of the logarithm of a random factor on each computation time.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record DevicesSection(string Kind, Duration Overhead, double Jitter, OptionValues Options);

/// <summary>The <c>network</c> section: bandwidth and latency.</summary>
/// <param name="Kind">The kind, <c>constant</c> for example.</param>
/// <param name="Jitter">Standard deviation of the logarithm of a random factor on the latency of each message.</param>
/// <param name="Server">The server's own link.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record NetworkSection(string Kind, double Jitter, ServerSection Server, OptionValues Options)
{
    /// <summary>The all-reduce pattern, such as <c>ring</c>, or null if a server aggregates the updates.</summary>
    public string? AllReduce { get; init; }

    /// <summary>The client that aggregates if <see cref="AllReduce"/> is <c>star</c>, 0-based. The default is 0.</summary>
    public int Root { get; init; }

    /// <summary>The clients' sites, or null for a single site. Messages between sites share each site's link.</summary>
    public ValueList<OptionValues>? Sites { get; init; }
}

/// <summary>The <c>network.server</c> section: the server's link, which all clients share.</summary>
/// <param name="Up">Bandwidth from the clients to the server, or null for unlimited.</param>
/// <param name="Down">Bandwidth from the server to the clients, or null for unlimited.</param>
/// <param name="Sharing"><c>fifo</c> sends one message at a time; <c>max_min</c> sends all at once with max-min fairness.</param>
public sealed record ServerSection(BitRate? Up, BitRate? Down, string Sharing);

/// <summary>The <c>availability</c> section: when clients are online.</summary>
/// <param name="Kind">The kind, <c>on-off</c> for example.</param>
/// <param name="OnLeave">What happens to the work of a client that goes offline: <c>drop</c> or <c>pause</c>.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record AvailabilitySection(string Kind, string OnLeave, OptionValues Options);

/// <summary>The <c>schedule</c> section: when updates are aggregated.</summary>
/// <param name="Kind">The kind, <c>buffered</c> for example.</param>
/// <param name="Staleness">How stale updates are down-weighted.</param>
/// <param name="DropOut">Probability that a client drops out while it works, so that its update is lost.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record ScheduleSection(string Kind, KindSection Staleness, double DropOut, OptionValues Options);
