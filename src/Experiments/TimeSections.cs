namespace Starling.Experiments;

/// <summary><c>devices:</c>, how long clients compute.</summary>
/// <param name="Kind">The kind, <c>log-normal</c> for example.</param>
/// <param name="Overhead">Added to the work of every dispatch.</param>
/// <param name="Jitter">Standard deviation of the logarithm of a factor on the work of each dispatch.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record DevicesSection(string Kind, Duration Overhead, double Jitter, OptionValues Options);

/// <summary><c>network:</c>, how long messages take.</summary>
/// <param name="Kind">The kind, <c>constant</c> for example.</param>
/// <param name="Jitter">Standard deviation of the logarithm of a factor on the latency of each message.</param>
/// <param name="Server">The server's own link.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record NetworkSection(string Kind, double Jitter, ServerSection Server, OptionValues Options)
{
    /// <summary>How clients add up their updates without a server, <c>ring</c> for example; null: there is a server.</summary>
    public string? AllReduce { get; init; }

    /// <summary>The client that adds up where <see cref="AllReduce"/> is <c>star</c>, 0-based. The default is 0.</summary>
    public int Root { get; init; }

    /// <summary>Places of the clients, whose lines messages between them share; null: all are in one place.</summary>
    public ValueList<OptionValues>? Sites { get; init; }
}

/// <summary><c>network.server:</c>, the link through which the messages of all clients go. Directions are the clients'.</summary>
/// <param name="Up">Speed from the clients, or null: any.</param>
/// <param name="Down">Speed to the clients, or null: any.</param>
/// <param name="Sharing"><c>fifo</c>: one message after another; <c>max_min</c>: all at once, with fair parts.</param>
public sealed record ServerSection(BitRate? Up, BitRate? Down, string Sharing);

/// <summary><c>availability:</c>, when clients are there.</summary>
/// <param name="Kind">The kind, <c>on-off</c> for example.</param>
/// <param name="OnLeave">What becomes of the work of a client that goes away: <c>drop</c> or <c>pause</c>.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record AvailabilitySection(string Kind, string OnLeave, OptionValues Options);

/// <summary><c>schedule:</c>, when updates are added up.</summary>
/// <param name="Kind">The kind, <c>buffered</c> for example.</param>
/// <param name="Staleness">How much less late updates count.</param>
/// <param name="DropOut">Probability that a dispatch is lost while the client works.</param>
/// <param name="Options">The options of the kind, defaults filled in.</param>
public sealed record ScheduleSection(string Kind, KindSection Staleness, double DropOut, OptionValues Options);
