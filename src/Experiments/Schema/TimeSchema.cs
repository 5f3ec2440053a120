namespace Starling.Experiments.Schema;

/// <summary>Keys of the sections of simulated time, beside those of their kinds.</summary>
internal static class TimeSchema
{
    public static Option[] DeviceKeys { get; } =
    [
        Option.Time("overhead", new Duration(0), "Added to the work of every dispatch."),
        Jitter("the work of each dispatch"),
    ];

    public static Option[] NetworkKeys { get; } =
    [
        Jitter("the latency of each message"),
        new("all_reduce", OptionKind.Word, "How clients add up their updates among themselves, without a server.")
        {
            Words = AllReduce.Words, IsLater = true, DefaultText = "through the server",
        },
        Option.Count("root", 0, "The client that adds up in a star.", min: 0) with { IsLater = true },
        Site.Key,
        new("server", OptionKind.Section, "The server's own link; up is from clients to the server.")
        {
            Section = new(
            [
                Option.Speed("up", "Speed from the clients, per second.") with { Required = false, DefaultText = "any" },
                Option.Speed("down", "Speed to the clients, per second.") with { Required = false, DefaultText = "any" },
                Option.Choice("sharing", "fifo", "One message after another, or all at once with fair parts.", "fifo", "max_min"),
            ]),
        },
    ];

    public static Option OnLeave { get; } =
        Option.Choice("on_leave", "drop", "What becomes of the work of a client that goes away.", "drop", "pause");

    public static SectionSpec Schedule(Catalogue catalogue) => ExperimentSchema.Kinds(
        catalogue.Schedules,
        "kind",
        new("staleness", OptionKind.Section, "How much less updates count that are s aggregations late.")
        {
            Section = ExperimentSchema.Kinds(catalogue.Staleness) with { DefaultKind = "none" },
        },
        Option.Decay("drop_out", 0, "Probability that a dispatch is lost while the client works.")) with
    { DefaultKind = "rounds" };

    private static Option Jitter(string what) =>
        Option.NonNegative("jitter", 0, $"Standard deviation of the logarithm of a random factor on {what}.") with { Max = 3 };
}
