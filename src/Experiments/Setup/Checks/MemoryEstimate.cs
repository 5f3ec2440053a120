using Starling.Algorithms.Vectors;
using Starling.Training.Threads;

namespace Starling.Experiments.Setup.Checks;

/// <summary>
/// Estimates the heap that an experiment needs besides its cache of states, in bytes. Memory of libtorch, of Python workers and of GPUs is
/// not included. No result depends on these figures.
/// </summary>
/// <param name="Setup">The experiment.</param>
/// <param name="ServerState">The encoded size of the server's state.</param>
/// <param name="ClientState">The encoded size of one client's or node's state.</param>
internal sealed record MemoryEstimate(RunSetup Setup, long ServerState, long ClientState)
{
    // Model-sized vectors: the temporaries of a local step; the initial model, the broadcast, partial sums and the mean of the nodes.
    private const int VectorsPerThread = 6;
    private const int SharedVectors = 6;

    /// <summary>The bytes of uploads, sums or node models that may wait in memory outside the cache.</summary>
    public static long MaxWaitingBytes => MemoryBudget.Limit / 6;

    /// <summary>The bytes that the experiments of a process may use outside their caches.</summary>
    public static long MaxWorkingBytes => (long)(0.85 * MemoryBudget.Limit);

    /// <summary>The expected number of participants per round. A client whose probability is unknown counts as always present.</summary>
    public double Participants =>
        Enumerable.Range(0, Setup.Clients).Select(Setup.Participation.Probability).Sum(p => double.IsNaN(p) ? 1 : p);

    /// <summary>The size of the states that one round changes.</summary>
    public long ChangedPerRound => ServerState + (ClientState == 0 ? 0 : (long)(Math.Round(Participants, 6) * ClientState));

    /// <summary>What no run can do without: the data, the initial model, the server's state, and one client with its message.</summary>
    public long Minimum => Data + OnHost((2 * Model) + ServerState + (Setup.SimulatedClients > 0 ? Model + ClientState : 0));

    /// <summary>The network, vectors and states of a thread that trains a client.</summary>
    public long PerThread => Network + OnHost((VectorsPerThread * Model) + (2 * ClientState));

    // The most that the uploads of a round take while they wait for their turn in the sum.
    private long WaitingUploads => OnHost((long)Math.Min(Math.Max(0, Participants - 1) * Model, MaxWaitingBytes));

    private long Model => Setup.Problem.ModelBytes;

    private long Data => Setup.Data.Train.Bytes + (Setup.Data.Test?.Bytes ?? 0);

    private long Shared => Data + OnHost((SharedVectors * Model) + (2 * ServerState));

    private int MaxBatch => Setup.HasExternalClients ? int.MaxValue : Setup.Data.Train.Count;

    private long Network => Setup.Architecture.ActivationBytes?.Invoke(Math.Min(Setup.Local.BatchSize ?? 0, MaxBatch)) ?? 0;

    /// <summary>Estimates from the types of the states, without running the algorithm. Use it to plan, but not to reject.</summary>
    public static MemoryEstimate Of(RunSetup setup) => FindLowerBound(setup) with { ClientState = setup.Runtime.EstimateClientState() };

    /// <summary>Counts only the vectors that every state is certain to have.</summary>
    public static MemoryEstimate FindLowerBound(RunSetup setup)
    {
        var personal = sizeof(float) * (long)(setup.Problem.Parts?.Layout.Personal.Dim ?? 0);
        var sizes = setup.Runtime.LeastSizes;
        return setup.IsGossip ? new(setup, 0, sizes[0].Bytes + personal) : new(setup, sizes[0].Bytes, sizes[1].Bytes + personal);
    }

    /// <summary>Whether so many messages of the model's size may wait outside the cache, in the heap and on their GPU.</summary>
    public static bool CanWait(RunSetup setup, int messages) =>
        messages * setup.Problem.ModelBytes <= Math.Min(MaxWaitingBytes, setup.GpuCacheBytes / 2 ?? long.MaxValue);

    /// <summary>Returns how many of some threads can train at a time within the memory of this process and its GPU, at least 1.</summary>
    public int LimitThreads(int threads)
    {
        var most = Math.Min(threads, Setup.Architecture.Lanes?.Limit ?? threads);
        return (int)Math.Clamp((MaxWorkingBytes - Shared) / Math.Max(PerThread, 1), 1, most);
    }

    /// <summary>What the experiment holds on a silo even while the threads work for others.</summary>
    public long EstimateResident(int threads) => Shared + (2 * LimitThreads(threads) * Network);

    /// <summary>The peak if all states are on disk.</summary>
    public long EstimateWorking(int threads) => Shared + (LimitThreads(threads) * PerThread) + EstimateHelpers(threads);

    /// <summary>The peak on one thread, including the messages that cannot be spilled; at least 1.</summary>
    public long EstimateInStudy() => Math.Max(1, EstimateWorking(threads: 1) + Math.Max(WaitingUploads, MemoryCheck.CountHeldBytes(Setup)));

    private long EstimateHelpers(int threads) => StepThreads.CountHelpers(threads) * Math.Min(Network, StepThreads.BytesPerHelper);

    private long OnHost(long bytes) => Setup.IsOnHost ? bytes : 0;
}
