namespace Starling.Timing.Schedules;

/// <summary>What a schedule is made for.</summary>
/// <param name="Clients">The clients, and the number of rounds.</param>
/// <param name="Participation">Who takes part in a round.</param>
public sealed record ScheduleTask(Population Clients, IParticipation Participation)
{
    /// <summary>How long work and messages take; null where only a recorded schedule can tell.</summary>
    public ClientTimes? Times { get; init; }

    /// <summary>When clients are there.</summary>
    public required Availability Availability { get; init; }

    /// <summary>Whether a client that goes away works on when it is back; else its dispatch is lost.</summary>
    public bool Pauses { get; init; }

    /// <summary>Most updates that the algorithm adds up together. The default is any number.</summary>
    public int MostUpdates { get; init; } = int.MaxValue;

    /// <summary>Probability that a dispatch is lost while the client works.</summary>
    public double DropOut { get; init; }

    /// <summary>Bits per second of the server's link to the clients; null: any number.</summary>
    public long? ServerDown { get; init; }

    /// <summary>Bits per second of the server's link from the clients; null: any number.</summary>
    public long? ServerUp { get; init; }

    /// <summary>Whether messages share the server's links fairly; else they go one after another.</summary>
    public bool SharesLinks { get; init; }

    /// <summary>The secure sums, and the seconds that an exchange waits for a silent client; null: updates are sent as they are.</summary>
    internal (SecureRounds Rounds, double PhaseSeconds)? Secure { get; init; }

    internal DispatchRules Rules =>
        new(Times!, LinkOf(ServerDown), LinkOf(ServerUp), Availability, Pauses, DropOut, Clients.Key) { SendsKeys = Secure is not null };

    private ServerLink LinkOf(long? limit) => limit switch
    {
        null => new UnlimitedLink(),
        { } shared when SharesLinks => new SharedLink(shared),
        { } queued => new QueuedLink(queued),
    };
}

/// <summary>The kinds of section <c>schedule</c>.</summary>
public static class ScheduleKinds
{
    private static readonly Option Concurrency = Option.Count("concurrency", null, "Most clients at work at a time.") with
    {
        Required = false,
        DefaultText = "all",
    };

    private static readonly SectionSpec Tolerate = new(
    [
        Option.Positive("slowness", null, "μ: a client is a straggler after 1 + μ times the time of the fastest."),
        Option.Count("at_most", null, "Most stragglers of a round.", min: 0) with { Required = false },
        Option.Count("burst", null, "B: the rounds in which one client straggles lie within so many in a row.") with { Required = false },
        Option.Count("window", null, "W: that goes for any so many rounds in a row.") with { Required = false },
        Option.Count("distinct", null, "λ: most different stragglers in them.", min: 0) with { Required = false },
    ])
    {
        ExactlyOne = [["at_most"], ["burst", "window", "distinct"]],
    };

    /// <summary>The kinds; each makes a schedule at its beginning.</summary>
    public static IReadOnlyList<Kind<ISchedule, ScheduleTask>> All { get; } =
    [
        new(
            "rounds",
            "Clients are selected together, and their updates are added up together.",
            [
                Option.Count("wait_for", null, "A round closes with so many updates.") with { Required = false, DefaultText = "all" },
                Option.Time("grace", new Duration(0), "After these, a round takes further updates for so long.") with { IsLater = true },
                Option.Time("deadline", null, "A round closes after this time.") with
                {
                    Required = false, MinExclusive = true, DefaultText = "none",
                },
                new("tolerate", OptionKind.Section, "A round closes without a few stragglers.") { Nullable = true, Section = Tolerate },
                Option.Positive("over_selection", 1, "Factor on the clients drawn; the round waits for as many as without it.") with
                {
                    Min = 1, MinExclusive = false,
                },
                Option.Choice("late", "discard", "What becomes of an update that comes after the close of its round.", "discard", "use"),
            ],
            Rounds),
        new(
            "asynchronous",
            "Every update is added as it arrives, and its client begins anew.",
            [Concurrency],
            (o, task) => Refill(o, task, new(1, null, 0, RefillsAtOnce: true))),
        new(
            "buffered",
            "Updates are added up whenever so many have arrived (FedBuff).",
            [
                Option.Count("size", null, "Updates that are added up together."),
                Option.Choice(
                    "refill", "arrival", "When another client begins: as an update arrives, or after the aggregation.", "arrival",
                    "aggregation"),
                Concurrency,
            ],
            (o, task) => Refill(o, task, new(o.Integer("size"), null, 0, o.Text("refill") == "arrival"))),
        new(
            "periodic",
            "Updates are added up at equal intervals (FedFix).",
            [Option.Time("every", null, "The interval.") with { MinExclusive = true }, Concurrency],
            (o, task) => Refill(o, task, new(null, o.Nanoseconds("every"), 0, RefillsAtOnce: false))),
        new(
            "trace",
            "As the events of another run say.",
            [Option.File("path", "The events.npz of the run.", FileFormat.Events)],
            (o, task) => RecordedSchedule.Read(o.Text("path"), task.Clients.Clients, task.Clients.Rounds, task.MostUpdates)),
    ];

    private static EventSchedule Rounds(OptionValues options, ScheduleTask task)
    {
        var rules = task.Rules;
        var phases = task.Secure is var (rounds, seconds) ? SecurePhases.Of(rules, rounds, seconds) : null;
        return new(rules, server => new RoundsRule(server, task.Participation, Limits(options, task), phases));
    }

    private static RoundLimits Limits(OptionValues options, ScheduleTask task)
    {
        var overSelection = options.Number("over_selection");
        var (waitFor, tolerate) = (options.IntegerOrNull("wait_for"), options.Section("tolerate"));
        if (waitFor is null && tolerate is null && overSelection > 1)
            waitFor = task.Participation.Participants(1).Length;
        if (tolerate?.IntegerOrNull("burst") > tolerate?.IntegerOrNull("window"))
        {
            throw new InputException(
                $"schedule.tolerate.window: {tolerate!["window"]} rounds cannot hold a burst of {tolerate["burst"]}; use as many or more.");
        }

        return new(
            waitFor,
            options.Nanoseconds("grace"),
            options.NanosecondsOrNull("deadline"),
            tolerate is null ? null : new Tolerance(
                (decimal)tolerate.Number("slowness"), tolerate.IntegerOrNull("at_most"), tolerate.IntegerOrNull("burst") ?? 0,
                tolerate.IntegerOrNull("window") ?? 0, tolerate.IntegerOrNull("distinct") ?? 0),
            options.Text("late") == "use",
            overSelection);
    }

    private static EventSchedule Refill(OptionValues options, ScheduleTask task, RefillLimits limits)
    {
        var concurrency = options.IntegerOrNull("concurrency") ?? task.Clients.Clients;
        if (concurrency > task.Clients.Clients)
        {
            throw new InputException(
                $"schedule.concurrency: {concurrency} of {task.Clients.Clients} clients cannot work at a time; "
                + $"use at most {task.Clients.Clients}.");
        }

        if (limits.Size is { } size && size > (limits.RefillsAtOnce ? task.Clients.Clients : concurrency))
        {
            throw new InputException(limits.RefillsAtOnce
                ? $"schedule.size: {size} updates never arrive from {task.Clients.Clients} clients; use at most {task.Clients.Clients}."
                : $"schedule.size: it is {size}, but only {concurrency} clients work at a time and none is replaced before the "
                    + "aggregation; lower it, or raise concurrency.");
        }

        return new(task.Rules, server => new RefillRule(server, limits with { Concurrency = concurrency }, task.Clients.Key));
    }
}
