namespace Starling.Experiments.Reading;

/// <summary>What must hold between the sections of simulated time and the rest of the file.</summary>
internal sealed class TimeRules(SectionValues file, AlgorithmEntry algorithm, FaultList faults)
{
    private const string Rounds = "rounds";
    private const string WholeDispatches = "durations are those of whole dispatches, to which nothing is added; remove it";

    private bool HasServer => algorithm.Kind != AlgorithmKind.Gossip;

    private string Schedule => file.Get<string>("schedule.kind") ?? Rounds;

    public void Check()
    {
        CheckSources();
        CheckNetwork();
        if (HasServer)
            CheckSchedule();
        else
            CheckWithoutServer();
        if (algorithm.NeedsSingleUploads && Schedule != "trace" && !IsOneByOne)
        {
            Fault(
                file.HasValue("schedule") ? "schedule" : "algorithm.name",
                $"{algorithm.Name} aggregates one upload at a time: "
                + "use schedule: { kind: asynchronous } or { kind: buffered, size: 1 }");
        }
    }

    private bool IsOneByOne => Schedule == "asynchronous" || (Schedule == "buffered" && file.Get<long?>("schedule.size") == 1);

    // Where times come from.
    private void CheckSources()
    {
        if (file.External() > 0)
        {
            CheckRealTime();
            return;
        }

        if (Schedule == "trace")
        {
            foreach (var key in (string[])["devices", "network", "availability", "schedule.drop_out"])
            {
                if (file.IsSet(key))
                    Fault(key, "schedule.kind: trace has its own times; remove it");
            }

            return;
        }

        if (file.HasValue("devices"))
        {
            if (algorithm.ExchangeRate is not null)
                Fault("devices", $"{algorithm.Name} is defined on Poisson clocks; remove it");
            if (algorithm.HasUnevenWork && file.Get<string>("devices.kind") != "durations")
                Fault("devices", $"simulated time does not know how much {algorithm.Name} computes in a round; use kind: durations");
            return;
        }

        foreach (var key in (string[])["network", "availability", "evaluation.stop_at_seconds"])
        {
            // Nodes that do not wait have clocks without devices, too.
            if (file.HasValue(key) && !(algorithm.IsAsynchronous && key == "evaluation.stop_at_seconds"))
                Fault(key, "it needs section devices, which says how long clients compute");
        }

        if (Schedule != Rounds)
            Fault("schedule.kind", $"{Schedule} needs section devices, to know how long clients take");
        foreach (var key in SharedQuestions.Incomplete.Where(key => key != "availability" && file.IsSet(key)))
            Fault(key, "it needs section devices, to know how long clients take");
    }

    private void CheckRealTime()
    {
        foreach (var key in (string[])["devices", "network", "availability", "schedule.drop_out", "evaluation.stop_at_seconds"])
        {
            if (file.IsSet(key))
                Fault(key, "external clients work in real time; remove it, or data.external_clients");
        }

        if (Schedule == Rounds)
        {
            foreach (var key in SharedQuestions.Incomplete.Except(["availability", "schedule.drop_out"]).Where(file.IsSet))
                Fault(key, "with external clients, federation.round_deadline_seconds and min_clients say when a round ends; remove it");
            return;
        }

        if (Schedule == "trace")
            Fault("schedule.kind", "external clients work in real time; use another kind");
        if (file.Get<long?>("federation.min_clients") > 1)
            Fault("federation.min_clients", $"it belongs to schedule.kind: rounds, and this is {Schedule}; remove it");
        if (file.Get<string>("algorithm.weighting") == "inverse_probability")
            Fault("algorithm.weighting", "nobody knows beforehand how often external clients will take part; use another weighting");
    }

    private void CheckNetwork()
    {
        var durations = file.Get<string>("devices.kind") == "durations";
        if (durations && file.HasValue("network"))
            Fault("network", "the durations of devices are those of whole dispatches, messages included; remove it");
        if (durations && file.Get<Duration>("devices.overhead").Nanoseconds > 0)
            Fault("devices.overhead", WholeDispatches);
        if (durations && file.Get<double>("devices.jitter") > 0)
            Fault("devices.jitter", WholeDispatches);

        if (file.HasValue("network.sites") && !file.HasValue("network.all_reduce"))
            Fault("network.sites", "messages to a server share its own link; remove it, or add all_reduce");
        if (file.HasValue("network.sites") && file.Get<string>("network.kind") == "edges")
            Fault("network.sites", "edges has the links between places; remove it, or use another kind");
        var isStar = file.Get<string>("network.all_reduce") == "star";
        if (isStar && file.HasValue("network.sites"))
            Fault("network.sites", "messages of a star share the link of its root; remove it, or use another pattern");
        if (!isStar && file.Get<long>("network.root") > 0)
            Fault("network.root", "it is the client that adds up in a star; remove it, or use all_reduce: star");
        if (file.Get<string>("network.all_reduce") is { } pattern)
            CheckAllReduce(pattern);
        else if (HasServer && file.Get<string>("network.kind") == "edges")
            Fault("network.kind", $"edges is for decentralised algorithms, and {algorithm.Name} has a server; use another kind");
        if (!HasServer && (file.HasValue("network.server.up") || file.HasValue("network.server.down")))
            Fault("network.server", $"{algorithm.Name} has no server; remove it");
    }

    private void CheckAllReduce(string pattern)
    {
        const string Key = "network.all_reduce";
        if (!HasServer)
        {
            Fault(Key, $"{algorithm.Name} has neighbours; leave it away");
            return;
        }

        if (!algorithm.AddsOneVector)
        {
            var allowed = AlgorithmCatalogue.All.Where(entry => entry.AddsOneVector).Select(entry => entry.Name);
            Fault(Key, $"{algorithm.Name} does more than add one vector; allowed: {string.Join(", ", allowed)}");
        }

        if (Schedule != Rounds || file.Get<string>("participation.kind") is not (null or "full")
            || SharedQuestions.Incomplete.Any(file.IsSet))
        {
            faults.Add(file.PlaceOf(Key), "", $"{Key} needs every client in every round; leave schedule away, or use a server");
        }

        if (file.HasValue("network.server.up") || file.HasValue("network.server.down"))
            Fault("network.server", "with all_reduce there is none; remove it");
        if (file.HasValue("aggregation"))
            Fault("aggregation", "with all_reduce there is no server; remove it");
        if (file.Get<string>("compression.down.kind") is not (null or "none"))
            Fault("compression.down", "with all_reduce there is no server; remove it");
        if (pattern != "ring" && file.Get<string>("compression.up.kind") is not (null or "none"))
            Fault(Key, "compressed updates cannot be added on the way; use ring");
    }

    private void CheckWithoutServer()
    {
        foreach (var key in (string[])["schedule", "availability"])
        {
            if (file.HasValue(key))
                Fault(key, $"it belongs to algorithms with a server, and {algorithm.Name} has none; remove it");
        }
    }

    private void CheckSchedule()
    {
        if (algorithm.NeedsFullParticipation)
        {
            foreach (var key in SharedQuestions.Incomplete.Where(file.IsSet))
                Fault(key, $"{algorithm.Name} needs every client in every round; remove it");
        }

        if (file.Get<double>("schedule.over_selection") > 1 && file.Get<string>("participation.kind") != "uniform")
            Fault("schedule.over_selection", "it needs participation: { kind: uniform }, which draws a fixed number");
        if (file.HasValue("schedule.tolerate") && (file.HasValue("schedule.wait_for") || file.HasValue("schedule.deadline")))
            Fault("schedule.tolerate", "it decides alone when a round closes; remove wait_for and deadline");
        if (file.Get<Duration>("schedule.grace").Nanoseconds > 0 && !file.HasValue("schedule.wait_for"))
            faults.Add(file.PlaceOf("schedule.grace"), "", "schedule.grace begins when wait_for uploads are there; give wait_for");
        if (Schedule == Rounds)
            return;
        if (algorithm.NeedsRounds)
            Fault("schedule.kind", $"{algorithm.Name} works in rounds; use kind: rounds");
        if (file.Get<string>("compression.down.kind") is not (null or "none"))
            Fault("compression.down", "it needs schedule.kind: rounds: a client that missed versions cannot open a difference");
        if (file.Get<string>("participation.kind") is not (null or "full"))
            Fault("participation", "it belongs to schedule.kind: rounds; use schedule.concurrency");
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
