namespace Starling.Experiments.Setup.Checks;

/// <summary>Bounds on the number of vectors in one aggregation: the updates of a round, or the models that a node mixes.</summary>
/// <param name="Least">No aggregation has fewer, except for rounds without participants.</param>
/// <param name="Most">No aggregation has more.</param>
internal readonly record struct RoundSizes(int Least, int Most)
{
    /// <summary>Computes the bounds before round 1.</summary>
    public static RoundSizes Predict(RunSetup setup)
    {
        if (setup.Mixing is { } mixing)
            return CountNeighbourhoods(setup, mixing);
        var schedule = setup.Experiment.Schedule;
        return schedule?.Kind switch
        {
            null or "rounds" => CountUpdates(setup),
            "asynchronous" => new(1, 1),
            "buffered" => new(schedule.Options.Integer("size"), schedule.Options.Integer("size")),
            _ => new(1, schedule.Options.IntegerOrNull("concurrency") ?? setup.Clients),
        };
    }

    /// <summary>Whether an update can be stale, which also depends on the number of clients.</summary>
    public static bool HasStaleUpdates(RunSetup setup)
    {
        if (!BookkeepingSetup.CanBeStale(setup.Experiment))
            return false;
        var (kind, _, _, options) = setup.Experiment.Schedule!;
        if (kind == "rounds")
            return setup.HasExternalClients || !setup.Time!.TakesAll;
        var size = options.IntegerOrNull("size") ?? 1;
        var concurrency = options.IntegerOrNull("concurrency") ?? setup.Clients;
        return size < setup.Clients && concurrency > 1 && !(options["refill"] is "aggregation" && concurrency == size);
    }

    /// <summary>Returns what is aggregated and where, such as "updates" and "round".</summary>
    public static (string Inputs, string Receiver) NameParts(RunSetup setup) => setup.IsGossip ? ("models", "node") : ("updates", "round");

    /// <summary>Returns the section that leaves nodes out of some rounds, or null if all take part in every round.</summary>
    public static string? FindCauseOfAbsence(RunSetup setup)
    {
        if (CanBeOffline(setup))
            return "availability";

        // The probabilities also cover the rounds that `resume --rounds` may add.
        var isSampled = Enumerable.Range(0, setup.Clients).Any(node => setup.Participation.Probability(node) < 1);
        return isSampled || CountSelected(setup).Any(count => count < setup.Clients) ? "participation" : null;
    }

    /// <summary>The most updates that a round can have: how many clients toss a coin for it is not known beforehand.</summary>
    /// <param name="setup">The experiment, loaded.</param>
    public static int MostUpdates(RunSetup setup) => setup is { Experiment.BuiltIn.Participation: "uniform" }
        or { Participation: Oort, Time.TakesAll: false }
        ? (setup.Secure?.Drawn ?? setup.Participation).Participants(
            1, [.. Enumerable.Range(0, setup.Clients)], setup.Experiment.Schedule?.Options.NumberOrNull("over_selection") ?? 1).Length
        : setup.Clients;

    private static bool CanBeOffline(RunSetup setup) => setup.Experiment.Availability is { Kind: not "always" };

    private static RoundSizes CountNeighbourhoods(RunSetup setup, MixingSchedule mixing)
    {
        var sizes = mixing.Period.SelectMany(w => Enumerable.Range(0, w.Nodes).Select(node => w.Row(node).Count)).ToArray();
        var least = FindCauseOfAbsence(setup) is null ? sizes.Min() : 1;
        return new(least, Math.Min(sizes.Max(), MostUpdates(setup)));
    }

    private static RoundSizes CountUpdates(RunSetup setup)
    {
        var counts = CountSelected(setup).Where(count => count > 0).DefaultIfEmpty(setup.Clients).ToArray();
        if (setup.Time is null or { TakesAll: true })
            return new(setup.HasExternalClients ? 1 : counts.Min(), counts.Max());

        var options = setup.Experiment.Schedule?.Options ?? OptionValues.None;
        var most = options["late"] is "use" ? setup.Clients : MostUpdates(setup);
        var waitFor = options.IntegerOrNull("wait_for") ?? setup.Clients;
        if (options.NanosecondsOrNull("grace") is null or 0)
            most = Math.Min(most, waitFor);
        var canLoseUpdates = CanBeOffline(setup) || setup.Experiment.Schedule?.DropOut > 0
            || options["deadline"] is not null || options["tolerate"] is not null;
        return new(canLoseUpdates ? 1 : Math.Min(counts.Min(), waitFor), most);
    }

    // Of a very long run, only the first rounds are drawn, so that loading it takes no longer than loading a short one.
    private static IEnumerable<int> CountSelected(RunSetup setup)
    {
        const int MaxDraws = 10_000_000, MinRounds = 1000, MaxRounds = 100_000;
        var drawn = Math.Min(setup.Experiment.Rounds, Math.Clamp(MaxDraws / setup.Clients, MinRounds, MaxRounds));
        var rounds = setup.Experiment.BuiltIn.Participation is "full" or "uniform" ? 1 : drawn;
        return Enumerable.Range(1, rounds).Select(round => setup.Participation.Participants(round).Length);
    }
}
