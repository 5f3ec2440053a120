namespace Starling.Algorithms.Vectors;

/// <summary>
/// The one memory budget of the process. Caches may use what datasets, networks and temporary vectors leave of three quarters of
/// <see cref="Limit"/>. When the heap is about to grow beyond that, the largest caches move entries to disk. Thread-safe.
/// </summary>
internal static class MemoryBudget
{
    /// <summary>The smallest allocation, in bytes, that is worth a call of <see cref="MakeRoom"/>.</summary>
    public const int CheckedBytes = 256 << 10;

    // Large blocks leave this much to the small objects with which a process reports the failure and serves other experiments.
    private const long ReservedBytes = 16 << 20;

    private const int LargeVector = 1 << 22;

    private static readonly ConditionalWeakTable<IEvictable, object?> _caches = [];
    private static readonly Lock _gate = new();
    private static long _nextCheck;

    [ThreadStatic]
    private static bool _isEvicting;

    /// <summary>The bytes that the heap may take: its configured limit, 75 % of a container's memory, or the machine's memory.</summary>
    public static long Limit { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>The size of the heap, in bytes, at which caches shrink. The rest is for allocations that are not announced.</summary>
    public static long Target => Limit / 4 * 3;

    /// <summary>Explains an <see cref="OutOfMemoryException"/> to the user.</summary>
    public static string Exhausted =>
        $"The experiment does not fit in the {Limit / 1e9:0.##} GB of memory that this process may use. {Remedy}";

    /// <summary>What the user can do about an experiment that does not fit.</summary>
    public static string Remedy =>
        "Give the process more memory (the container's limit, or DOTNET_GCHeapHardLimit), train fewer clients at a time (parallelism, or "
        + "DOTNET_PROCESSOR_COUNT on a server), or use a smaller model, batch or dataset. `starling plan` estimates the peak.";

    // Each check collects garbage, so it makes room for more than one allocation.
    private static long Step => Limit / 32;

    /// <summary>Includes a cache in the budget for as long as it is alive.</summary>
    public static void Register(IEvictable cache) => _caches.Add(cache, null);

    /// <summary>Whether an exception, or one that it wraps, reports that the heap is full.</summary>
    public static bool IsExhausted(Exception e) => e is OutOfMemoryException || e.GetBaseException() is OutOfMemoryException;

    /// <summary>Prepares for an allocation.</summary>
    /// <returns>Whether entries were evicted, whose memory is then in <see cref="FloatPool"/>.</returns>
    /// <exception cref="IOException">A cache cannot write its file.</exception>
    public static bool MakeRoom(long bytes)
    {
        if (_isEvicting || HasRoom(bytes))
            return false;
        lock (_gate)
        {
            if (HasRoom(bytes))
                return false;
            var needed = CollectGarbage() + bytes + Step;
            var freed = Evict(needed - Target);

            // If the caches are empty and the heap is still too large, do not collect again for every allocation. Evicted memory stays
            // in the pool, so counting it would let the heap grow with every check.
            _nextCheck = Math.Min(needed - freed - (Step / 2), Limit - Step);
            return freed > 0;
        }
    }

    /// <summary>Runs an action that allocates much memory. If the heap is full, empties the caches and runs it once more.</summary>
    /// <exception cref="OutOfMemoryException">That did not help.</exception>
    public static T RetryIfExhausted<T>(Func<T> allocate)
    {
        try
        {
            return allocate();
        }
        catch (OutOfMemoryException)
        {
            ReleaseAll();
            return allocate();
        }
    }

    /// <summary>Returns garbage and pooled vectors to the operating system, if the vectors are long enough to be worth it.</summary>
    public static void ReleaseUnused(int vectorLength)
    {
        if (vectorLength < LargeVector)
            return;
        FloatPool.Trim();
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }

    /// <summary>Allocates an uninitialised array that the garbage collector does not move.</summary>
    /// <exception cref="OutOfMemoryException">It does not fit, even with empty caches.</exception>
    public static float[] AllocatePinned(int length)
    {
        var bytes = (long)sizeof(float) * length;
        if (bytes < CheckedBytes)
            return GC.AllocateUninitializedArray<float>(length, pinned: true);
        MakeRoom(bytes);

        // A state is encoded before it is spilled, and nothing could be freed if that buffer were denied.
        var available = _isEvicting ? Limit : Limit - ReservedBytes;
        return RetryIfExhausted(() =>
        {
            // Without a configured limit, the allocation would succeed and the operating system would kill the process later.
            if (GC.GetTotalMemory(forceFullCollection: false) + bytes > available)
                throw new InsufficientMemoryException(Exhausted);
            return GC.AllocateUninitializedArray<float>(length, pinned: true);
        });
    }

    private static bool HasRoom(long bytes) =>
        GC.GetTotalMemory(forceFullCollection: false) + bytes <= Math.Max(Target, Volatile.Read(ref _nextCheck));

    private static void ReleaseAll()
    {
        lock (_gate)
        {
            if (!_isEvicting)
                Evict(long.MaxValue);
            FloatPool.Trim();
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            _nextCheck = 0;
        }
    }

    // Returns the bytes that are still in use.
    private static long CollectGarbage()
    {
        FloatPool.Trim();
        GC.Collect();
        return GC.GetTotalMemory(forceFullCollection: false);
    }

    // Returns the bytes that the caches have given up.
    private static long Evict(long bytes)
    {
        // Eviction itself allocates a buffer.
        _isEvicting = true;
        try
        {
            long freed = 0;
            foreach (var cache in _caches.Select(entry => entry.Key).OrderByDescending(cache => cache.ResidentBytes))
                freed += cache.Evict(bytes - freed);
            return freed;
        }
        finally
        {
            _isEvicting = false;
        }
    }
}

/// <summary>A cache in host memory that <see cref="MemoryBudget"/> can shrink from any thread.</summary>
internal interface IEvictable
{
    long ResidentBytes { get; }

    /// <summary>Removes at least so many bytes from memory, or all that it can, and returns their number.</summary>
    long Evict(long bytes);
}
