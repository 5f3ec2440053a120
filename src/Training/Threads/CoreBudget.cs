namespace Starling.Training.Threads;

/// <summary>
/// Counts the busy cores of a run, a study or a silo. A thread that has work of its own always gets a core. Further threads, for clients or
/// for parts of a step, only borrow free cores, so nobody waits for one. Thread-safe.
/// </summary>
internal class CoreBudget
{
    /// <param name="cores">The number of threads that may compute at a time, at least 1.</param>
    public CoreBudget(int cores)
    {
        Cores = new(cores);
        StepCores = new(StepThreads.CountHelpers(cores), Cores);
    }

    /// <summary>The budget of the calling thread. Without one, clients get all the threads they ask for, and steps get none.</summary>
    [field: ThreadStatic]
    public static CoreBudget? Current { get; set; }

    /// <summary>The cores of runs and clients.</summary>
    public CoreCount Cores { get; }

    // The cores that help with steps. A client may take one of them, and then shares it until the layer ends.
    private CoreCount StepCores { get; }

    /// <summary>Makes this the calling thread's budget, and occupies a core until the result is disposed.</summary>
    public Scope Enter()
    {
        var outer = Current;
        Cores.Take();
        Current = this;
        return new(this, outer);
    }

    /// <inheritdoc cref="StepThreads.Count"/>
    public virtual int CountStepThreads(long operations)
    {
        // Splitting adds work, so it uses only real cores, and each client gets an even share of them.
        var cores = Math.Min(Cores.Limit, Environment.ProcessorCount);
        var free = Math.Min(cores - Cores.Busy - StepCores.Busy, StepCores.Free);
        if (free <= 0)
            return 1;
        var clients = Math.Max(1, Cores.Busy);
        var share = Math.Min(1 + free, (cores + clients - 1) / clients);
        return (int)Math.Clamp(operations / StepThreads.MinOperations, 1, Math.Min(share, StepThreads.Max));
    }

    /// <summary>Runs the parts of a layer on as many threads as are free. The work gets the thread's number and the part's.</summary>
    public virtual void RunParts(int parts, Action<int, int> work) => new SharedWork(StepCores, parts, parts, work).Run();

    /// <summary>The time during which a thread occupies a core.</summary>
    public readonly struct Scope(CoreBudget budget, CoreBudget? outer) : IDisposable
    {
        public void Dispose()
        {
            Current = outer;
            budget.Cores.Return();
        }
    }
}

/// <summary>A number of cores, and how many of them are busy. Thread-safe.</summary>
/// <param name="limit">The number of cores.</param>
/// <param name="whole">The cores of which these may only use the free ones.</param>
internal sealed class CoreCount(int limit, CoreCount? whole = null)
{
    private int _busy;

    public int Limit => limit;

    public int Busy => Volatile.Read(ref _busy);

    public int Free => Math.Max(0, limit - Busy);

    /// <summary>Takes a core even if none is free. The excess lasts until a borrowed one is returned.</summary>
    public void Take() => Interlocked.Increment(ref _busy);

    public bool TryBorrow()
    {
        if (Free == 0)
            return false;
        if (Interlocked.Increment(ref _busy) <= Math.Min(limit, whole?.Free ?? limit))
            return true;
        Return();
        return false;
    }

    public void Return() => Interlocked.Decrement(ref _busy);
}
