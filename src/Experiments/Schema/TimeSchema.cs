namespace Starling.Experiments.Schema;

/// <summary>The keys and checks that all kinds of the simulated time sections share.</summary>
internal static class TimeSchema
{
    private const string NoServer = "with all_reduce there is no server; remove it";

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
            Words = AllReduce.Words, IsLater = true, DefaultText = "updates go through the server", Validate = CheckAllReduce,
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
            DefaultText = "constant if the schedule is asynchronous or buffered and no server_learning_rate is set, except for fedasync, "
                + "dual_averaging, fedau and inverse_probability; otherwise none",
        },
        Option.Decay("drop_out", 0, "Probability that a client drops out while it works, so that its update is lost.") with
        {
            Traits = [Trait.SimulatedTime.Needed, Trait.CompleteRounds.RuledOut("makes clients drop out")],
        }) with
    { DefaultKind = "rounds" };

    public static void CheckDevices(Validation v) =>
        v.Declare(Trait.SimulatedTime.Needed, Trait.SimulatedTime.Provided, Trait.Clock.Provided, Trait.ArrivalTimes.Provided);

    public static void CheckAvailability(Validation v)
    {
        v.Declare(Trait.SimulatedTime.Needed, Trait.CompleteRounds.RuledOut("takes clients offline"));
        if (v.Algorithm is not { Kind: AlgorithmKind.Gossip } nodes)
            return;
        v.Forbid("a node always completes a round that it has started, so there is nothing to pause; remove it", "availability.on_leave");
        if (nodes.NeedsFullParticipation || nodes.IsAsynchronous)
            v.Reject("availability", $"{nodes.Name} needs every node at all times; remove this section, or use dfedavg or sgp");
    }

    public static void CheckSchedule(Validation v)
    {
        if (!v.IsSet("schedule.kind"))
            return;
        var kind = $"the {v.Get<string>("schedule.kind")} schedule";
        v.Declare(
            Trait.ArrivalTimes.Needed.At("schedule.kind").By(kind),
            Trait.SynchronousRounds.RuledOut("has none").At("schedule.kind").By(kind).WithRemedy("use rounds"));
        if (!v.HasExternalClients)
            return;
        v.Forbid($"applies only to schedule.kind: rounds, not to {kind}; remove it", "federation.min_clients");
        if (v.Get<string>("algorithm.weighting") == "inverse_probability")
            v.Reject("algorithm.weighting", "the participation rates of external clients are not known in advance; use another weighting");
    }

    public static void CheckNetwork(Validation v)
    {
        v.Declare(Trait.SimulatedTime.Needed, Trait.MessageTimes.Needed);
        var pattern = v.Get<string>("network.all_reduce");
        if (pattern is null && !v.IsSet("hierarchy") && v.Algorithm?.ExchangeOf is null)
            v.Forbid("messages to a server share the server's link; remove this key, or add all_reduce or hierarchy", "network.sites");
        if (pattern == "star")
            v.Forbid("with all_reduce: star, all messages share the root's link; remove this key, or use another pattern", "network.sites");
        else
            v.Forbid("applies only to all_reduce: star; remove it, or use that pattern", "network.root");
        if (!v.IsSet("network.server.up") && !v.IsSet("network.server.down"))
            return;
        v.Declare(Trait.Server.Needed.At("network.server").By("this setting"));
        if (pattern is not null)
            v.Reject("network.server", NoServer);
    }

    private static void CheckAllReduce(Validation v)
    {
        v.Declare(Trait.Server.Needed.By("replacing the server with all-reduce"));
        if (!v.HasServer)
            return;
        v.Declare([Trait.SingleVector.Needed, .. Trait.EveryUpdate]);
        v.Forbid(NoServer, "aggregation", "compression.down");
        if (v.Get<string>("network.all_reduce") != "ring" && v.IsSet("compression.up"))
            v.Reject("network.all_reduce", "this pattern sums updates in transit, which is not possible for compressed updates; use ring");
    }

    private static Option Jitter(string what) =>
        Option.NonNegative("jitter", 0, $"Standard deviation of the logarithm of a random factor that multiplies {what}.") with { Max = 3 };
}
