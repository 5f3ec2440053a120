namespace Starling.Experiments.Schema;

/// <summary>Keys of the sections of simulated time, beside those of their kinds.</summary>
internal static class TimeSchema
{
    public static Option[] DeviceKeys { get; } =
    [
        Option.Time("overhead", new Duration(0), "Fixed time added to the computation of every dispatch (one task given to one client)."),
        Jitter("the computation time of each dispatch"),
    ];

    public static Option[] NetworkKeys { get; } =
    [
        Jitter("the latency of each message"),
        new(
            "all_reduce", OptionKind.Word,
            "The all-reduce pattern with which clients aggregate their updates among themselves, without a server.")
        {
            Words = AllReduce.Words, IsLater = true, DefaultText = "updates go through the server",
        },
        Option.Count("root", 0, "The client that aggregates the updates with `all_reduce: star`.", min: 0) with { IsLater = true },
        Site.Key,
        new(
            "server", OptionKind.Section,
            "The server's network link, which all clients share. `up` is the direction from the clients to the server.")
        {
            Section = new(
            [
                Option.Speed("up", "Bandwidth from the clients to the server.") with { Required = false, DefaultText = "unlimited" },
                Option.Speed("down", "Bandwidth from the server to the clients.") with { Required = false, DefaultText = "unlimited" },
                Option.Choice(
                    "sharing", "fifo",
                    "How messages share the link: one at a time, or all at once with max-min fairness.",
                    "fifo", "max_min"),
            ]),
        },
    ];

    public static Option OnLeave { get; } =
        Option.Choice("on_leave", "drop", "Whether the work of a client that goes offline is dropped or paused.", "drop", "pause");

    public static SectionSpec Schedule(Catalogue catalogue) => ExperimentSchema.Kinds(
        catalogue.Schedules,
        "kind",
        new(
            "staleness", OptionKind.Section,
            "How stale updates are down-weighted. The staleness s is the number of aggregations since the dispatch.")
        {
            Section = ExperimentSchema.Kinds(catalogue.Staleness) with { DefaultKind = "none" },
        },
        Option.Decay("drop_out", 0, "Probability that a client drops out while it works, so that its update is lost.")) with
    { DefaultKind = "rounds" };

    private static Option Jitter(string what) =>
        Option.NonNegative("jitter", 0, $"Standard deviation of the logarithm of a random factor that multiplies {what}.") with { Max = 3 };
}
