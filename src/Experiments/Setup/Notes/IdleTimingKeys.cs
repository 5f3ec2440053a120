namespace Starling.Experiments.Setup.Notes;

/// <summary>Finds the keys of simulated time that have no effect without another key.</summary>
internal static class IdleTimingKeys
{
    public static IEnumerable<IdleKey> List(RunFacts run)
    {
        var experiment = run.Experiment;
        if (experiment.Availability is { Kind: "always", OnLeave: "pause" })
            yield return new("availability.on_leave", "clients are always online; set availability.kind");
        if (experiment.Network is { Jitter: > 0, Sites: null } network && network.Options["latency"] is Duration { Nanoseconds: 0 })
            yield return new("network.jitter", "it varies the latency, which is 0; set network.latency");
        if (experiment.Schedule is not { Options: var options } schedule)
            yield break;
        if (schedule.Staleness.Kind != "none" && run.ExplainFreshUpdates() is { } cause)
            yield return new("schedule.staleness", cause);
        if (schedule.Kind != "rounds")
            yield break;
        if (options.IntegerOrNull("wait_for") is { } wanted && RoundSizes.MostUpdates(run.Setup) is var updates && wanted > updates)
            yield return new("schedule.wait_for", $"{updates} clients cannot send {wanted} updates; lower it");
        if (options["late"] is "use" && !run.EndsRoundsEarly && !run.Setup.HasExternalClients)
            yield return new("schedule.late", "rounds wait for all their clients; set wait_for or deadline");
    }
}
