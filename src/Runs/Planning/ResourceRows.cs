using Starling.Algorithms.Vectors;
using static Starling.Runs.Formatting.NumberFormat;

namespace Starling.Runs.Planning;

/// <summary>The rows of a plan about peak memory and about a server's storage.</summary>
internal static class ResourceRows
{
    /// <summary>Describes the estimated peak of the heap, for this process's memory limit and the experiment's threads.</summary>
    public static string DescribePeak(RunSetup setup, RunPlan plan)
    {
        var estimate = new MemoryEstimate(setup, plan.Memory.ServerState, plan.Memory.ClientState);
        var threads = estimate.LimitThreads(setup.Experiment.Parallelism ?? 1);
        var message = setup.IsGossip ? plan.Traffic.Max(traffic => traffic.MessageUp) / setup.Gossip.Phases : 0;
        var inbox = message * (plan.Topology?.MaxDegree ?? 0);
        var working = estimate.EstimateWorking(threads) + (threads * inbox);
        if (working > MemoryBudget.Limit)
            return $"about {Bytes(working)}, which exceeds the {Bytes(MemoryBudget.Limit)} that this process may use";
        if (!setup.IsOnHost)
            return $"about {Bytes(working)} on the host; states take at most {Bytes(setup.CacheBytes)} on the device";

        var participants = double.IsNaN(plan.Participants) ? setup.Clients : plan.Participants;
        var owners = Math.Min(setup.SimulatedClients, participants * setup.Experiment.Rounds);
        var inFlight = Math.Min(participants, setup.SimulatedClients) * (plan.Memory.ClientState + message);
        var states = (long)((owners * plan.Memory.ClientState) + inFlight);
        var room = Math.Clamp(MemoryBudget.Target - working, 0, setup.CacheBytes);
        if (states <= room)
            return $"about {Bytes(working + states)} besides the program";
        return $"about {Bytes(working + room)} besides the program; up to {Bytes(states - room)} of states are spilled to disk";
    }

    /// <summary>Describes the states that a server writes to its storage.</summary>
    public static string DescribeWrites(RunSetup setup, RunPlan plan)
    {
        var participants = double.IsNaN(plan.Participants) ? setup.Clients : plan.Participants;
        var simulated = participants * setup.SimulatedClients / setup.Clients;
        var perRound = plan.Memory.ServerState + (long)(simulated * plan.Memory.ClientState);
        if (!CommitPolicy.DefersCommits(setup))
            return $"writes {Bytes(perRound)} of states per round";
        return $"{Bytes(perRound)} of states change per round; a commit of several rounds writes at most {Bytes(plan.Disk.States)}";
    }
}
