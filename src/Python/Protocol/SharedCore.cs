using System.Runtime.InteropServices;

namespace Starling.Python.Protocol;

/// <summary>
/// Lets a thread wait for a worker's step on the worker's core. The two take turns, but Linux would wake each on an idle core of its own.
/// Both cores would then sleep in every step, and the parameters would move between their caches. Neither side is bound while it
/// computes, so the system can still move the worker, and the thread follows.
/// </summary>
internal sealed partial class SharedCore
{
    public const int NoCore = -1;

    // The size of the C library's cpu_set_t.
    private const int MaskBytes = 128;

    private readonly byte[] _allowed = new byte[MaskBytes];
    private int _core = NoCore;
    private int _thread;

    /// <summary>Records the core on which the worker waits for the calling thread's next call (shared_core.py).</summary>
    public void Record(int core) => (_core, _thread) = (core, Environment.CurrentManagedThreadId);

    /// <summary>Binds the calling thread to that core. If it returns true, call <see cref="Leave"/> before doing other work.</summary>
    public bool TryJoin()
    {
        // Threads that share a worker compute at the same time. New threads take the affinity of the main thread.
        if (_core is < 0 or >= 8 * MaskBytes || _thread != Environment.CurrentManagedThreadId || !Thread.CurrentThread.IsBackground)
            return false;
        var (index, bit) = (_core / 8, (byte)(1 << (_core % 8)));
        if (GetAffinity(0, MaskBytes, _allowed) != 0 || (_allowed[index] & bit) == 0)
            return false;
        Span<byte> single = stackalloc byte[MaskBytes];
        single.Clear();
        single[index] = bit;
        return SetAffinity(0, MaskBytes, single) == 0;
    }

    /// <summary>Gives the thread its cores back. That fails only if its container now has other cores, which the thread then has.</summary>
    public void Leave() => _ = SetAffinity(0, MaskBytes, _allowed);

    [LibraryImport("libc", EntryPoint = "sched_getaffinity")]
    private static partial int GetAffinity(int thread, nuint size, Span<byte> mask);

    [LibraryImport("libc", EntryPoint = "sched_setaffinity")]
    private static partial int SetAffinity(int thread, nuint size, ReadOnlySpan<byte> mask);
}
