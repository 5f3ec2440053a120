using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Planning;

/// <summary>Estimates, in bytes, for this process's memory limit and the experiment's threads.</summary>
/// <param name="Peak">The peak of the heap, without the program itself, libtorch, Python workers and GPUs.</param>
/// <param name="Spilled">The states and messages that do not fit in memory.</param>
/// <param name="StatesPerRound">The states that change in a round, which a server writes unless it commits rounds in groups.</param>
internal sealed record ResourcePlan(long Peak, long Spilled, long StatesPerRound)
{
    /// <summary>The most that a checkpoint of <c>run</c> writes.</summary>
    public long CheckpointBytes { get; private init; }

    /// <summary>The time between checkpoints of that size, unless a round takes longer.</summary>
    public double CheckpointSeconds { get; private init; }

    /// <summary>Returns the bytes of the states of those simulated clients that can take part within the run's rounds.</summary>
    public static long EstimateClientStates(RunSetup setup, RunPlan plan)
    {
        var updates = Math.Round(CountParticipants(setup, plan) * setup.Experiment.Rounds, 6);
        return (long)Math.Min(setup.SimulatedClients, Math.Ceiling(updates)) * plan.Memory.ClientState;
    }

    /// <summary>Returns the bytes of the run's largest checkpoint.</summary>
    public static long EstimateCheckpoint(RunSetup setup, RunPlan plan) => plan.Memory.ServerState + EstimateClientStates(setup, plan);

    public static ResourcePlan Estimate(RunSetup setup, RunPlan plan)
    {
        var estimate = new MemoryEstimate(setup, plan.Memory.ServerState, plan.Memory.ClientState);
        var threads = estimate.LimitThreads(setup.Experiment.Parallelism ?? 1);
        var message = setup.IsGossip ? plan.Traffic.Max(traffic => traffic.MessageUp) / setup.Gossip.Phases : 0;
        var inbox = message * (plan.Topology?.MaxDegree ?? 0);
        var working = estimate.EstimateWorking(setup.Experiment.Parallelism ?? 1) + (threads * inbox);

        var participants = CountParticipants(setup, plan);
        var changed = (long)(participants * plan.Memory.ClientState);
        var cached = EstimateClientStates(setup, plan) + changed + (long)(participants * message);
        var room = setup.IsOnHost ? Math.Clamp(MemoryBudget.Target - working, 0, setup.CacheBytes) : setup.CacheBytes;
        var resident = Math.Min(cached, room);
        var checkpoint = EstimateCheckpoint(setup, plan);
        return new(working + (setup.IsOnHost ? resident : 0), cached - resident, plan.Memory.ServerState + changed)
        {
            CheckpointBytes = checkpoint,
            CheckpointSeconds = new CheckpointSchedule(setup, TimeProvider.System).EstimateInterval(checkpoint),
        };
    }

    public string DescribePeak()
    {
        if (Peak > MemoryBudget.Limit)
            return $"about {Bytes(Peak)} of memory, which exceeds the {Bytes(MemoryBudget.Limit)} that this process may use";
        var spilled = Spilled > 0 ? $"; up to {Bytes(Spilled)} of states are spilled to disk" : "";
        return $"about {Bytes(Peak)} of memory besides the program{spilled}";
    }

    public string DescribeCheckpoints(int rounds)
    {
        var each = $"writes checkpoints of up to {Bytes(CheckpointBytes)}";
        return CheckpointSeconds == 0
            ? $"{each} in every round, {Bytes((double)CheckpointBytes * rounds)} in total"
            : $"{each} every {Duration(CheckpointSeconds)}, {Bytes(3600.0 * CheckpointBytes / CheckpointSeconds)} per hour";
    }

    public string DescribeWrites(RunSetup setup) => new CommitPolicy().ChooseMode(setup) == CommitMode.Deferred
        ? $"{Bytes(StatesPerRound)} of states change per round; a commit of several rounds writes at most {Bytes(CheckpointBytes)}"
        : $"writes {Bytes(StatesPerRound)} of states per round";

    // The simulated participants of a round.
    private static double CountParticipants(RunSetup setup, RunPlan plan)
    {
        var selected = double.IsNaN(plan.Participants) ? setup.Clients : plan.Participants;
        return selected * setup.SimulatedClients / setup.Clients;
    }
}
