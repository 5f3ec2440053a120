namespace Starling.Experiments.Reading;

/// <summary>What must hold between the sections of simulated time and the rest of the file.</summary>
internal sealed class TimeRules(SectionValues file, AlgorithmEntry algorithm, FaultList faults)
{
    private const string Rounds = "rounds";
    private const string WholeDispatches =
        "devices.kind: durations gives the total time of a dispatch, so nothing can be added; remove this key";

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
                $"{algorithm.Name} aggregates one update at a time; "
                + $"use schedule: {{ kind: asynchronous }} or {{ kind: buffered, size: 1 }}");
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
                    Fault(key, "schedule.kind: trace replays recorded times; remove this key");
            }

            return;
        }

        if (file.HasValue("devices"))
        {
            if (algorithm.ExchangeRate is not null)
                Fault("devices", $"{algorithm.Name} is defined with its own Poisson clocks; remove this section");
            if (algorithm.HasUnevenWork && file.Get<string>("devices.kind") != "durations")
                Fault("devices", $"the computation time of {algorithm.Name} per round cannot be predicted; use kind: durations");
            return;
        }

        foreach (var key in (string[])["network", "availability", "evaluation.stop_at_seconds"])
        {
            // Nodes that do not wait have clocks without devices, too.
            if (file.HasValue(key) && !(algorithm.IsAsynchronous && key == "evaluation.stop_at_seconds"))
                Fault(key, "needs a devices section, which sets the clients' computation times");
        }

        if (Schedule != Rounds)
            Fault("schedule.kind", $"{Schedule} needs a devices section, which sets the clients' computation times");
        foreach (var key in SharedQuestions.Incomplete.Where(key => key != "availability" && file.IsSet(key)))
            Fault(key, "needs a devices section, which sets the clients' computation times");
    }

    private void CheckRealTime()
    {
        foreach (var key in (string[])["devices", "network", "availability", "schedule.drop_out", "evaluation.stop_at_seconds"])
        {
            if (file.IsSet(key))
                Fault(key, "external clients run in real time, not simulated time; remove this key, or remove data.external_clients");
        }

        if (Schedule == Rounds)
        {
            foreach (var key in SharedQuestions.Incomplete.Except(["availability", "schedule.drop_out"]).Where(file.IsSet))
            {
                Fault(
                    key,
                    "with external clients, federation.round_deadline_seconds and min_clients decide when a round ends; remove this key");
            }

            return;
        }

        if (Schedule == "trace")
            Fault("schedule.kind", "external clients run in real time and cannot replay a trace; use another kind");
        if (file.Get<long?>("federation.min_clients") > 1)
            Fault("federation.min_clients", $"applies only to schedule.kind: rounds, not to {Schedule}; remove it");
        if (file.Get<string>("algorithm.weighting") == "inverse_probability")
            Fault("algorithm.weighting", "the participation rates of external clients are not known in advance; use another weighting");
    }

    private void CheckNetwork()
    {
        var durations = file.Get<string>("devices.kind") == "durations";
        if (durations && file.HasValue("network"))
            Fault("network", "devices.kind: durations already includes the time for messages; remove this section");
        if (durations && file.Get<Duration>("devices.overhead").Nanoseconds > 0)
            Fault("devices.overhead", WholeDispatches);
        if (durations && file.Get<double>("devices.jitter") > 0)
            Fault("devices.jitter", WholeDispatches);

        if (file.HasValue("network.sites") && !file.HasValue("network.all_reduce"))
        {
            Fault(
                "network.sites",
                "applies only to all_reduce, because messages to a server share the server's link; remove it, or add all_reduce");
        }

        if (file.HasValue("network.sites") && file.Get<string>("network.kind") == "edges")
            Fault("network.sites", "kind edges already defines the links between sites; remove this key, or use another kind");
        var isStar = file.Get<string>("network.all_reduce") == "star";
        if (isStar && file.HasValue("network.sites"))
            Fault("network.sites", "with all_reduce: star, all messages share the root's link; remove this key, or use another pattern");
        if (!isStar && file.Get<long>("network.root") > 0)
            Fault("network.root", "applies only to all_reduce: star; remove it, or use that pattern");
        if (file.Get<string>("network.all_reduce") is { } pattern)
            CheckAllReduce(pattern);
        else if (HasServer && file.Get<string>("network.kind") == "edges")
            Fault("network.kind", $"edges is for decentralised algorithms, but {algorithm.Name} uses a server; use another kind");
        if (!HasServer && (file.HasValue("network.server.up") || file.HasValue("network.server.down")))
            Fault("network.server", $"{algorithm.Name} has no server; remove it");
    }

    private void CheckAllReduce(string pattern)
    {
        const string Key = "network.all_reduce";
        if (!HasServer)
        {
            Fault(Key, $"{algorithm.Name} communicates with neighbours and does not use all-reduce; remove this key");
            return;
        }

        if (!algorithm.AddsOneVector)
        {
            var allowed = AlgorithmCatalogue.All.Where(entry => entry.AddsOneVector).Select(entry => entry.Name);
            Fault(Key, $"all-reduce sums a single vector, which is not enough for {algorithm.Name}; allowed: {string.Join(", ", allowed)}");
        }

        if (Schedule != Rounds || file.Get<string>("participation.kind") is not (null or "full")
            || SharedQuestions.Incomplete.Any(file.IsSet))
        {
            faults.Add(
                file.PlaceOf(Key), "",
                $"{Key} needs every client in every round; use full participation without schedule or availability, or use a server");
        }

        if (file.HasValue("network.server.up") || file.HasValue("network.server.down"))
            Fault("network.server", "with all_reduce there is no server; remove it");
        if (file.HasValue("aggregation"))
            Fault("aggregation", "with all_reduce there is no server; remove it");
        if (file.Get<string>("compression.down.kind") is not (null or "none"))
            Fault("compression.down", "with all_reduce there is no server; remove it");
        if (pattern != "ring" && file.Get<string>("compression.up.kind") is not (null or "none"))
            Fault(Key, "this pattern sums updates in transit, which is not possible for compressed updates; use ring");
    }

    private void CheckWithoutServer()
    {
        foreach (var key in (string[])["schedule", "availability"])
        {
            if (file.HasValue(key))
                Fault(key, $"applies only to algorithms with a server, but {algorithm.Name} is decentralised; remove it");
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
            Fault("schedule.over_selection", "needs participation: { kind: uniform }, which samples a fixed number of clients");
        if (file.HasValue("schedule.tolerate") && (file.HasValue("schedule.wait_for") || file.HasValue("schedule.deadline")))
            Fault("schedule.tolerate", "cannot be combined with wait_for or deadline, because it decides when a round ends; remove them");
        if (file.Get<Duration>("schedule.grace").Nanoseconds > 0 && !file.HasValue("schedule.wait_for"))
            faults.Add(file.PlaceOf("schedule.grace"), "", "schedule.grace starts when wait_for updates have arrived; set wait_for");
        if (Schedule == Rounds)
            return;
        if (algorithm.NeedsRounds)
            Fault("schedule.kind", $"{algorithm.Name} needs synchronous rounds; use kind: rounds");
        if (file.Get<string>("compression.down.kind") is not (null or "none"))
        {
            Fault(
                "compression.down",
                "needs schedule.kind: rounds, because a client that missed model versions cannot decode a compressed difference");
        }

        if (file.Get<string>("participation.kind") is not (null or "full"))
            Fault("participation", "applies only to schedule.kind: rounds; use schedule.concurrency instead");
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
